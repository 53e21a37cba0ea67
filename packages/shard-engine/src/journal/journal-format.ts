// A journal in the space `journal`. Each value is sealed with the hash of its key:
//
//   id(8) | 0(8)              → the head
//   id(8) | last position(8)  → a block: entries of one transaction
//
// With blocks, a batch of writes costs two puts however large it is. Each block names the end of the one before it, and
// the head names the last. So a block that the disk has lost is noticed.
import { ByteReader, ByteWriter, xxh64 } from "@coterie/core";
import type { JournalRun } from "../commands/journal-commands.ts";
import { CHECKSUM_BYTES, isSealed, seal } from "../row-format/seal.ts";
import { readUint32, writeUint32 } from "../row-format/uint32.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { AnySpace, Entry, OrderedTransaction } from "../store/ordered-store.ts";

export type Transaction = OrderedTransaction<AnySpace>;

export interface Head {
  /** The position of the last entry that was trimmed. */
  floor: number;
  /** The position of the last entry. */
  end: number;
  /** The position of the next entry. No cursor has it, or a higher one. */
  next: number;
  bytes: number;
  ticks: number;
  /** The key from which rows must still be entered. Undefined if the journal is complete. */
  refillFrom: Uint8Array | undefined;
}

export interface Block extends JournalRun {
  /** The last position of the block before. */
  readonly previous: number;
  readonly ticks: number;
}

const HIGH = 2 ** 32;
const NO_CHECKSUM = new Uint8Array(CHECKSUM_BYTES);

export function journalKey(id: number, position: number): Uint8Array {
  const key = new Uint8Array(16);
  writeUint32(key, 0, Math.floor(id / HIGH));
  writeUint32(key, 4, id % HIGH);
  writeUint32(key, 8, Math.floor(position / HIGH));
  writeUint32(key, 12, position % HIGH);
  return key;
}

export function lastPositionOf({ key }: Entry): number {
  return readUint32(key, 8) * HIGH + readUint32(key, 12);
}

export function putHead(transaction: Transaction, id: number, head: Head): void {
  const writer = new ByteWriter(64).raw(NO_CHECKSUM);
  writer
    .varint(head.floor)
    .varint(head.end)
    .varint(head.next)
    .varint(head.bytes)
    .varint(head.ticks);
  if (head.refillFrom !== undefined) writer.block(head.refillFrom);
  putSealed(transaction, journalKey(id, 0), writer.finish());
}

/** Undefined if it is missing or damaged. */
export function getHead(transaction: Transaction, id: number): Head | undefined {
  const key = journalKey(id, 0);
  const value = transaction.get("journal", key);
  const reader = value && unseal({ key, value });
  if (reader === undefined) return undefined;
  return {
    floor: reader.varint(),
    end: reader.varint(),
    next: reader.varint(),
    bytes: reader.varint(),
    ticks: reader.varint(),
    refillFrom: reader.remaining > 0 ? Uint8Array.from(reader.block()) : undefined,
  };
}

/** Returns the bytes that it has stored. */
export function putBlock(transaction: Transaction, id: number, last: number, block: Block): number {
  const writer = new ByteWriter(48 + block.rows.length).raw(NO_CHECKSUM);
  writer.varint(block.previous).varint(block.first).varint(block.ticks).varint(block.writtenAtMs);
  writer.varint(block.meanRowBytes).raw(block.rows);
  return putSealed(transaction, journalKey(id, last), writer.finish());
}

/** Undefined if it is damaged. */
export function decodeBlock(stored: Entry): Block | undefined {
  const reader = unseal(stored);
  if (reader === undefined) return undefined;
  return {
    previous: reader.varint(),
    first: reader.varint(),
    ticks: reader.varint(),
    writtenAtMs: reader.varint(),
    meanRowBytes: reader.varint(),
    rows: reader.raw(reader.remaining),
  };
}

/** The stored blocks that have entries after a position. */
export function blocksAfter(
  transaction: Transaction,
  id: number,
  position: number,
): Iterable<Entry> {
  return entriesOf(transaction, "journal", journalKey(id, position + 1), journalKey(id + 1, 0));
}

function putSealed(transaction: Transaction, key: Uint8Array, value: Uint8Array): number {
  seal(value, xxh64(key));
  transaction.put("journal", key, value);
  return key.length + value.length;
}

function unseal({ key, value }: Entry): ByteReader | undefined {
  return isSealed(value, xxh64(key)) ? new ByteReader(value.subarray(CHECKSUM_BYTES)) : undefined;
}
