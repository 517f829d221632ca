/** The policy levels and exceptions in the stack's config. */
import { nameInUrn } from "../analysis/support/urn.ts";
import { PolicySettings, type PolicyException } from "../config/policies.ts";

/** If an exception is needed for longer than this, the rule or the program has to change. */
const MAX_DAYS = 180;
const DAY_MS = 86_400_000;

const KEY = "policies";

export class Settings {
  readonly levels: Readonly<Record<string, "advisory" | "mandatory">>;
  readonly exceptions: readonly PolicyException[];
  /** Why the settings cannot be read. If this is set, all of them are ignored. */
  readonly unreadable: string | null;
  readonly #today: string;
  readonly #latest: string;

  constructor(settings: PolicySettings, now: Date, unreadable: string | null = null) {
    this.levels = settings.levels ?? {};
    this.exceptions = settings.exceptions ?? [];
    this.unreadable = unreadable;
    this.#today = day(now);
    this.#latest = day(new Date(now.getTime() + MAX_DAYS * DAY_MS));
  }

  /** The exception that exempts this resource from this rule today, if any. */
  exceptionFor(rule: string, urn: string): PolicyException | null {
    return this.exceptions.find((one) => this.problemOf(one) === null && covers(one, rule, urn)) ?? null;
  }

  /** Why an exception is invalid; null if it is valid. */
  problemOf({ until }: PolicyException): string | null {
    if (until < this.#today) return `expired on ${until}`;
    if (until > this.#latest) return `expires on ${until}, more than ${MAX_DAYS} days from now`;
    return null;
  }
}

/** The engine passes the stack's config to every pack in the environment. */
export function settingsFrom(env: Readonly<Record<string, string | undefined>>, now: Date): Settings {
  try {
    const config = JSON.parse(env["PULUMI_CONFIG"] ?? "{}") as Readonly<Record<string, string>>;
    const text = config[`${env["PULUMI_NODEJS_PROJECT"] ?? ""}:${KEY}`];
    const parsed = PolicySettings.safeParse(text === undefined ? {} : JSON.parse(text));
    if (parsed.success) return new Settings(parsed.data, now);
    const issues = parsed.error.issues.map(({ path, message }) => `${[KEY, ...path].join(".")}: ${message}`);
    return new Settings({}, now, issues.join("; "));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return new Settings({}, now, `${KEY}: not a group of settings`);
  }
}

function covers({ rule, resource }: PolicyException, violated: string, urn: string): boolean {
  return rule === violated && (resource === urn || resource === nameInUrn(urn));
}

const day = (at: Date): string => at.toISOString().slice(0, 10);
