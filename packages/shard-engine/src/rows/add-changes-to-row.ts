import { CodecError } from "@coterie/core";
import {
  applyToEncoded,
  type Change,
  decodeChanges,
  isNote,
  type KindClash,
} from "@coterie/data-types";
import type { HlcStamp } from "@coterie/hybrid-clock";
import { claimsFuture, type Version } from "@coterie/versions";
import { type Refused, refused } from "../commands/refusal.ts";
import type { MintCommand } from "../commands/shard-commands.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import type { MintTools, RowUpdate } from "./add-write-to-row.ts";
import { mintStamp, supersedingVersion, tooFarAhead } from "./mint-stamp.ts";
import { decodeContext, encodeContext } from "./request-context.ts";

/**
 * Applies the changes of a client to a key with data types. They are the value of the command (`encodeChanges`). All
 * are written as one row. `stored` is undefined if the row is absent or damaged.
 */
export function addChangesToRow(
  command: MintCommand,
  stored: StoredRow | undefined,
  { minter, hybridClock, limits: { valueBytesMax } }: MintTools,
): RowUpdate | Refused {
  const seen = decodeContext(command.context);
  const changes = decodeOrUndefined(command.value);
  if (seen === undefined || changes === undefined) {
    return refused("invalid", "the changes or their context cannot be decoded");
  }
  const isTimeOver = (each: Change): boolean =>
    each.type === "write" && each.untilMs !== undefined && hybridClock.hasReached(each.untilMs);
  if (changes.some(isTimeOver)) return refused("invalid", "the time for this change is over");
  const contexts = [
    seen,
    ...changes.flatMap((each) => (each.type === "remove" ? [each.removed.context] : [])),
  ];
  if (contexts.some((context) => claimsFuture(context, minter.actor, minter.last))) {
    return refused("contextFromFuture", "a change covers writes of this node that were never made");
  }
  let drift: Refused | undefined;
  /** A register gets its stamp as a key of an `lww` bucket does. */
  const asLww: MintCommand = { ...command, bucket: { ...command.bucket, mode: "lww" } };
  const stampAbove = (registers: readonly Version[] | undefined): HlcStamp | undefined => {
    if (registers === undefined) return hybridClock.nearWallTime();
    const setsOfOne = registers.map((each) => ({ context: seen, siblings: [each] }));
    if (setsOfOne.some((set) => supersedingVersion(asLww, set, hybridClock) !== undefined))
      return undefined;
    const stamp = mintStamp(asLww, { context: seen, siblings: registers }, hybridClock);
    if (!("aheadMs" in stamp)) return stamp;
    drift = tooFarAhead(stamp);
    return undefined;
  };
  const row = stored && {
    versions: stored.versions,
    lastOwnCounter: minter.lastOwnCounter(stored),
  };
  const changed = applyToEncoded(row, {
    changes,
    seen: { context: seen, follows: command.follows },
    operationId: command.operationId,
    repeated: command.retry,
    nextDot: () => minter.next(),
    stampAbove,
  });
  if (drift !== undefined) return drift;
  if (changed.type === "clash") return refused("invalid", clashInWords(changed));
  const { set, versions, seen: told, last, superseded } = changed;
  const outcome = {
    context: encodeContext(told.context),
    follows: told.follows,
    ...(superseded && { superseded }),
  };
  if (last === undefined) {
    const [first] = set.siblings;
    // Every change was known or has lost, so the row has that version or the one that has won.
    return {
      type: "unchanged",
      versions,
      ...outcome,
      stamp: first!.stamp,
      dot: first!.dot,
    };
  }
  // What a removal notes of counters can be longer than what it takes. It must be possible all the same.
  const adds = changes.some((each) => each.type === "write" && !isNote(each.entry));
  if (adds && versions.length > valueBytesMax && versions.length > (stored?.versions.length ?? 0)) {
    return refused(
      "valueLimit",
      `the key would have ${versions.length} bytes; the limit is ${valueBytesMax}. Spread what it holds over several keys`,
    );
  }
  return { type: "versionAdded", versions, ...outcome, stamp: last.stamp, dot: last.dot };
}

function decodeOrUndefined(value: Uint8Array): readonly Change[] | undefined {
  try {
    return decodeChanges(value);
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

const KINDS = {
  counter: "a counter",
  set: "a set",
  register: "a register",
  flag: "a flag",
  map: "a map",
};

function clashInWords({ entry: { kind, path }, is }: KindClash): string {
  const [what, advice] =
    path.length === 0
      ? ["the key", "Use another key, or another bucket"]
      : [`the field ${path.join(".")}`, "Use another name, or remove the field first"];
  return `${what} is ${KINDS[is]}, not ${KINDS[kind]}. Nothing was changed. ${advice}`;
}
