// Compares the result of a read with what its watcher has.

import { ByteWriter, bytesEqual, xxh64 } from "@coterie/core";
import { EMPTY_VERSIONS, readContextToken } from "@coterie/versions";
import type { GetRangeResponse, GetResponse, Sibling, Wait } from "@coterie/wire";
import { checksumOf } from "../../local/wire/tokens.ts";
import { firstExpiryOf } from "../data-types/typed-answer.ts";

export type WatchedResult = GetResponse | GetRangeResponse;

const WAIT_MS_MAX = 50_000;
const DIGEST_BYTES = 8;
const NOTHING = new Uint8Array(0);

export function whyInvalidWait({ waitMs, digest, context, version }: Wait): string | undefined {
  if (waitMs > WAIT_MS_MAX)
    return `wait_ms is ${waitMs}, and a read waits ${WAIT_MS_MAX} at most: ask again after each wait`;
  if (digest.length > 0 && digest.length !== DIGEST_BYTES)
    return `the digest has ${digest.length} bytes, not ${DIGEST_BYTES}: pass that of the last answer, or none`;
  if (version !== undefined && !(Number.isSafeInteger(version) && version >= 0))
    return `the wait's version ${version} is no version of a key`;
  if (context.length > 0 && readContextToken(context) === undefined)
    return "the wait's context is damaged: pass that of the last answer, or none";
  return undefined;
}

/**
 * A hash of what the caller sees. Clocks would not do: an expiry changes values without a new dot, and garbage
 * collection changes clocks without a new value.
 */
export function digestOf(result: WatchedResult): Uint8Array {
  const writer = new ByteWriter(64);
  const add = (name: Uint8Array, siblings: readonly Sibling[]): void => {
    writer.varint(name.length).raw(name).varint(siblings.length);
    for (const { value, encoding, writtenAtMs, expiresAtMs } of siblings) {
      const { high, low } = xxh64(value);
      writer
        .uint32(high)
        .uint32(low)
        .varint(encoding)
        .uint32(writtenAtMs >>> 0)
        .varint(expiresAtMs);
    }
  };
  if ("entries" in result) {
    for (const { key, siblings, version } of result.entries) {
      add(key, siblings);
      if (version !== undefined) writer.varint(version);
    }
    writer.varint(Math.sign(result.next.length));
  } else {
    // If the siblings need several answers, `next` has a hash of them all.
    add(result.next, result.siblings);
    writer.varint(result.version ?? 0);
  }
  return checksumOf(writer.finish());
}

/** `older`: the caller has seen all writes of the result, and more. */
export function compare(
  result: WatchedResult,
  digest: Uint8Array,
  wait: Wait,
): "same" | "older" | "changed" {
  if (bytesEqual(digest, wait.digest)) return "same";
  if ("entries" in result || result.next.length > 0) return "changed";
  if (result.version !== undefined) return result.version === wait.version ? "same" : "changed";
  // A reader of a linearizable key may have come before its bucket.
  if (wait.version === 0 && result.siblings.length === 0) return "same";
  const seen = readContextToken(wait.context)?.context;
  if (seen === undefined || wait.digest.length === 0) return "changed";
  const { context } = readContextToken(result.context) ?? EMPTY_VERSIONS;
  return seen.descends(context) && !context.descends(seen) ? "older" : "changed";
}

/** When the result changes without a write, in wall time. Infinite: never. */
export function nextExpiryOf(result: WatchedResult): number {
  const values =
    "entries" in result ? result.entries.flatMap(({ siblings }) => siblings) : result.siblings;
  return values.reduce(
    (first, each) => Math.min(first, firstExpiryOf(each)),
    Number.POSITIVE_INFINITY,
  );
}

/** The answer for a caller that has this result already. */
export function asUnchanged(result: WatchedResult, digest: Uint8Array): WatchedResult {
  const nothing = { digest, next: NOTHING, unchanged: true };
  return "entries" in result
    ? { ...result, ...nothing, entries: [] }
    : { ...result, ...nothing, siblings: [], context: NOTHING };
}
