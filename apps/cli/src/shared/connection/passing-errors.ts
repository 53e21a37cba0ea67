import { CliError, type ErrorCode } from "../../cli-error.ts";

/**
 * Whether an error passes by waiting.
 * - `soon`: nodes start, stop or have too much to do. Every command that waits at all waits for this.
 * - `perhaps`: somebody may have to repair or upgrade a node. Only a continuous backup waits that long.
 * - `never`: the command itself must change.
 */
type Passing = "soon" | "perhaps" | "never";

const PASSING: Readonly<Partial<Record<ErrorCode, Passing>>> = {
  unavailable: "soon",
  not_ready: "soon",
  overloaded: "soon",
  usage: "never",
  invalid: "never",
  forbidden: "never",
  wrong_cluster: "never",
};

export function passes({ code }: CliError): Passing {
  return PASSING[code] ?? "perhaps";
}

/** For a question that a command can do without. Undefined if the cluster refuses it or does not answer. */
export async function ifAnswered<T>(asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (error instanceof CliError) return undefined;
    throw error;
  }
}
