import type { Bucket } from "@coterie/wire";
import { lacksCall, lacksIndexes } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";

/** Explains the error that nodes of earlier releases cause, because they lack the call. */
export async function onNewNodes<T>(work: () => Promise<T>, what: string): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof CliError && (lacksCall(error) || lacksIndexes(error)))) {
      throw error;
    }
    throw tooOld(what);
  }
}

/** For a bucket that was asked to have indexes. An older node ignores that part of a request. */
export function checkHasIndexes({ name, indexes }: Bucket): void {
  if (indexes.length === 0) throw tooOld(`keep an index, so bucket "${name}" has none`);
}

function tooOld(what: string): CliError {
  const advice = "upgrade all nodes first";
  return new CliError(
    "unavailable",
    `a node runs an older version, which cannot ${what}: ${advice}`,
  );
}
