/** The frame of what people run by hand: options, `--help`, exit status. */
import { describe } from "../../analysis/finding.ts";
import { ConnectError } from "../../cluster/connect.ts";
import { Interrupted } from "../../cluster/interrupt.ts";

/**
 * @param help   printed for `--help`, and after what is wrong with the options
 * @param parse  throws for options that cannot be carried out
 * @param main   returns the exit status; what it throws is told in a line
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
    process.stderr.write(`${(error as Error).message}\n\n${help}`);
    return 2;
  }
  if (values.help) {
    process.stdout.write(help);
    return 0;
  }
  try {
    return await main(values);
  } catch (error) {
    process.stderr.write(`${told(error)}\n`);
    return 1;
  }
}

function told(error: unknown): string {
  if (error instanceof Interrupted) return "stopped: nothing is lost, run it again";
  return error instanceof ConnectError ? describe(error.finding) : (error as Error).message;
}
