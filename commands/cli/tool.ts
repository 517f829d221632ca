/** Handles options, `--help` and the exit status for the command-line tools. */
import { describe } from "../../analysis/finding.ts";
import { errorText } from "../../analysis/support/text.ts";
import { ConnectError } from "../../cluster/connect.ts";
import { Interrupted } from "../../cluster/interrupt.ts";

/**
 * @param help   printed for `--help`, and after a usage error
 * @param parse  throws for invalid options
 * @param main   returns the exit status; errors are printed without a stack trace
 * @returns the exit status: 1 when `main` throws, 2 when `parse` does
 */
export async function runTool<Values extends { readonly help: boolean }>(
  help: string,
  parse: () => Values,
  main: (values: Values) => Promise<number>,
): Promise<number> {
  let values: Values;
  try {
    values = parse();
  } catch (error) {
    process.stderr.write(`${errorText(error)}\n\n${help}`);
    return 2;
  }
  if (values.help) {
    process.stdout.write(help);
    return 0;
  }
  try {
    return await main(values);
  } catch (error) {
    process.stderr.write(`${explain(error)}\n`);
    return 1;
  }
}

function explain(error: unknown): string {
  if (error instanceof Interrupted) return "stopped: nothing is lost, run it again";
  return error instanceof ConnectError ? describe(error.finding) : errorText(error);
}
