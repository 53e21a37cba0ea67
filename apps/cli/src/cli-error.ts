/** Exit codes. They are stable and documented in `coterie --help`. */
export const ExitCode = {
  done: 0,
  /** `simulate` or `chaos` found a violation. */
  violation: 1,
  /** Wrong usage or input. The same command can never succeed. */
  usage: 2,
  notFound: 3,
  /** Nothing was done. */
  failed: 4,
  /** A write may or may not have been carried out. */
  inDoubt: 5,
  /** The cluster refuses a node. To start it again in the same way does not help. */
  refused: 6,
} as const;

export type ErrorCode =
  | "usage"
  | "invalid"
  | "not_found"
  | "unavailable"
  | "in_doubt"
  | "overloaded"
  | "bucket_exists"
  | "bucket_unknown"
  | "version_mismatch"
  | "behind"
  | "fenced"
  | "out_of_range"
  | "cursor_expired"
  | "locked"
  | "siblings"
  | "handler_failed"
  | "deleted"
  | "changed_again"
  | "not_ready"
  | "wrong_cluster"
  | "forbidden"
  | "start_failed"
  | "storage"
  | "violation"
  | "internal";

const exits: Readonly<Record<ErrorCode, number>> = {
  usage: ExitCode.usage,
  invalid: ExitCode.usage,
  bucket_exists: ExitCode.usage,
  cursor_expired: ExitCode.usage,
  not_found: ExitCode.notFound,
  bucket_unknown: ExitCode.notFound,
  in_doubt: ExitCode.inDoubt,
  behind: ExitCode.failed,
  unavailable: ExitCode.failed,
  overloaded: ExitCode.failed,
  version_mismatch: ExitCode.failed,
  fenced: ExitCode.failed,
  out_of_range: ExitCode.failed,
  locked: ExitCode.failed,
  siblings: ExitCode.failed,
  handler_failed: ExitCode.failed,
  deleted: ExitCode.failed,
  changed_again: ExitCode.failed,
  not_ready: ExitCode.failed,
  wrong_cluster: ExitCode.failed,
  forbidden: ExitCode.failed,
  start_failed: ExitCode.failed,
  storage: ExitCode.failed,
  violation: ExitCode.violation,
  internal: ExitCode.failed,
};

/** An error that ends a command early, with a sentence for people and a code for programs. */
export class CliError extends Error {
  override readonly name = "CliError";
  readonly code: ErrorCode;
  /** Further fields of the JSON form, beside `code` and `message`. `refused`: the cluster refuses this node.
   * `exitCode`: another one than that of `code`. */
  readonly facts: Readonly<Record<string, unknown>>;
  /** The message has line ends of its own. Otherwise they belong to a name that it quotes, and are shown as escapes. */
  readonly hasLines: boolean;

  constructor(
    code: ErrorCode,
    message: string,
    facts: Readonly<Record<string, unknown>> = {},
    options?: ErrorOptions & { readonly hasLines?: boolean },
  ) {
    super(message, options);
    this.code = code;
    this.facts = facts;
    this.hasLines = options?.hasLines === true;
  }

  get exitCode(): number {
    const { exitCode } = this.facts;
    if (typeof exitCode === "number") return exitCode;
    return this.facts["refused"] === true ? ExitCode.refused : exits[this.code];
  }
}

/** Ends `coterie` with the exit code of a program that it has run, or of a verdict. Nothing more is printed. */
export class CommandExit extends Error {
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`the command has ended with exit code ${exitCode}`);
    this.exitCode = exitCode;
  }
}
