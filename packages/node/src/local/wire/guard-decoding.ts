import { CodecError } from "@coterie/core";

/**
 * Does something with data of another node. If it cannot be decoded, the result is what `failed` makes of the reason.
 * So damage at one node fails one comparison, copy or delivery, and never the process of this node. Any other error is
 * a bug and is thrown.
 */
export async function guardDecoding<T>(
  work: () => Promise<T>,
  failed: (reason: string) => T,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    return failed(`it has sent data that cannot be decoded (${error.message})`);
  }
}
