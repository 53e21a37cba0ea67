import { ByteReader, ByteWriter, CodecError, fromHex, toHex } from "@coterie/core";
import { IntervalClock } from "@coterie/vector-clock";
import type { Seen } from "@coterie/versions";
import { placeOf } from "./entry.ts";

/**
 * Entries of a key: those that a client has seen, those that a change replaces, or those that a removal removes, which
 * `FoundEntries` finds.
 */
export type CoveredEntries = Seen;

/**
 * One change of a key.
 * - `write` adds an element to a set, writes a tally of a counter, enables a flag or sets a register.
 * - `remove` removes entries. It names their dots. So it does not matter which node carries it out, when, or how often.
 */
export type Change =
  | {
      readonly type: "write";
      /** `encodeEntry` */
      readonly entry: Uint8Array;
      /** Not carried out after this wall time, in whole milliseconds. */
      readonly untilMs?: number;
      /** Undefined: the entry never expires. */
      readonly expiresAtMs?: number | undefined;
    }
  | { readonly type: "remove"; readonly removed: CoveredEntries };

const WRITE = 0;
const REMOVE = 1;
const WRITE_WITH_TIMES = 2;

/** Encodes the changes of one request, and `ChangesRequest.nowMs`. A shard gets them as the value to write. */
export function encodeChanges(changes: readonly Change[], nowMs = 0): Uint8Array {
  const writer = new ByteWriter(64 * changes.length + 16).varint(nowMs).varint(changes.length);
  for (const change of changes) {
    if (change.type === "write") {
      const { entry, untilMs, expiresAtMs } = change;
      if (untilMs === undefined && expiresAtMs === undefined) writer.uint8(WRITE);
      else
        writer
          .uint8(WRITE_WITH_TIMES)
          .varint(untilMs ?? 0)
          .varint(expiresAtMs ?? 0);
      writer.block(entry);
    } else {
      const { context, follows } = change.removed;
      context.encode(writer.uint8(REMOVE));
      writer.varint(follows.length);
      for (const operation of follows) writer.block(fromHex(operation)!);
    }
  }
  return writer.finish();
}

/** The inverse of `encodeChanges`. Throws `CodecError` for anything else. */
export function decodeChanges(bytes: Uint8Array): readonly Change[] {
  return decodeUpdate(bytes).changes;
}

/** Like `decodeChanges`, with the time. */
export function decodeUpdate(bytes: Uint8Array): { changes: readonly Change[]; nowMs: number } {
  const reader = new ByteReader(bytes);
  const nowMs = reader.varint();
  const changes = Array.from({ length: reader.varint() }, () => decodeChange(reader));
  reader.end();
  return { changes, nowMs };
}

/** Whether one of these encoded changes sets a register, so that its timestamp decides what readers see. */
export function setsRegister(encoded: Uint8Array): boolean {
  return decodeChanges(encoded).some(
    (change) => change.type === "write" && placeOf(change.entry).kind === "register",
  );
}

function decodeChange(reader: ByteReader): Change {
  const type = reader.uint8();
  if (type === WRITE) return { type: "write", entry: reader.block() };
  if (type === WRITE_WITH_TIMES) {
    const untilMs = reader.varint();
    const expiresAtMs = reader.varint() || undefined;
    return { type: "write", entry: reader.block(), expiresAtMs, ...(untilMs > 0 && { untilMs }) };
  }
  if (type !== REMOVE) throw new CodecError(`a change of type ${type}`);
  const context = IntervalClock.decode(reader);
  const follows = Array.from({ length: reader.varint() }, () => toHex(reader.block()));
  return { type: "remove", removed: { context, follows } };
}

/** The most changes that one request may have. */
export const CHANGES_MAX = 1_000;
