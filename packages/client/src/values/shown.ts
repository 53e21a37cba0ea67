import { CoterieError } from "../coterie-error.ts";
import { type FullKey, type LiveKey, showKey } from "./key.ts";
import type { RawRead } from "./raw-value.ts";

/** Decodes a read with `show`. All reads pass here, so that the error of a bad value always says where it is. */
export function shown<R>(
  show: (read: RawRead) => R | Promise<R>,
  read: RawRead,
  bucket: string,
  key: FullKey,
): R | Promise<R> {
  try {
    const result = show(read);
    return result instanceof Promise ? result.catch((error) => fail(error, bucket, key)) : result;
  } catch (error) {
    return fail(error, bucket, key);
  }
}

/** The option of all calls that decode many values. */
export interface ListOptions {
  /**
   * Gets each key whose value does not match the schema or the encoding. The call then leaves that key out, and goes
   * on. Default: the call fails with the error.
   */
  readonly onUnreadable?: ((error: CoterieError, key: LiveKey) => void) | undefined;
}

/** Calls `shown` for one of many keys. Undefined if the key is left out. */
export function shownInList<R>(
  show: () => R | Promise<R>,
  names: LiveKey,
  { onUnreadable }: ListOptions,
): R | undefined | Promise<R | undefined> {
  const skip = (error: unknown): undefined => {
    if (!(error instanceof CoterieError)) throw error;
    if (onUnreadable === undefined) {
      const message = `${error.message}. To go on without such keys, pass { onUnreadable: (error, key) => … }`;
      throw new CoterieError(error.code, message, { cause: error.cause });
    }
    onUnreadable(error, names);
    return undefined;
  };
  try {
    const result = show();
    return result instanceof Promise ? result.catch(skip) : result;
  } catch (error) {
    return skip(error);
  }
}

/** Goes on with a result at once, unless it is a promise. */
export function andThen<A, B>(result: A | Promise<A>, next: (result: A) => Promise<B>): Promise<B>;
export function andThen<A, B>(
  result: A | Promise<A>,
  next: (result: A) => B | Promise<B>,
): B | Promise<B>;
export function andThen<A, B>(result: A | Promise<A>, next: (result: A) => B): B | Promise<B> {
  return result instanceof Promise ? result.then(next) : next(result);
}

function fail(error: unknown, bucket: string, key: FullKey): never {
  if (!(error instanceof CoterieError)) throw error;
  const where = `key ${showKey(key, Number.POSITIVE_INFINITY)} in bucket "${bucket}"`;
  const advice = `You can replace or delete the key. store.rawBucket("${bucket}") reads it as it is, also as the basis of that write`;
  throw new CoterieError(error.code, `cannot read ${where}: ${error.message}. ${advice}`, {
    cause: error.cause,
  });
}
