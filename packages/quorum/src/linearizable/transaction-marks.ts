// What transactions leave in the state of a linearizable key, and how it is stored. `transactions/steps.ts` has the
// rules by which it changes.
import { STATE_FORM } from "@coterie/caspaxos";
import {
  type ByteReader,
  type ByteWriter,
  fromHex,
  type RowKey,
  readList,
  toHex,
} from "@coterie/core";

/** Orders the attempts that have the same first key. Clocks only make it likely that a later one is higher. */
export interface Ticket {
  /** The attempt can commit in no later epoch of the ring. */
  readonly epoch: number;
  /** In microseconds since the Unix epoch. */
  readonly atUs: number;
}

/** One attempt at a transaction. */
export interface Attempt {
  /** 32 hexadecimal digits, new for each attempt. */
  readonly id: string;
  /** The key in which it is decided. Undefined for a *hold*, which only keeps writers away from a reader. */
  readonly firstRow: RowKey | undefined;
  readonly ticket: Ticket;
  /** When the first attempt began, in whole milliseconds since the Unix epoch. The older of two transactions wins. */
  readonly begunAtMs: number;
}

/** A transaction that has committed, and whose other keys may still have their intents. */
export interface ListedCommit {
  /** That of the attempt. */
  readonly id: string;
  readonly operationId: string;
  /** The version that all its written keys get. */
  readonly version: number;
  /** That of its ticket. */
  readonly atUs: number;
  /** The other written keys. */
  readonly rows: readonly RowKey[];
}

/** A transaction that was refused for a reason which may pass, such as a key that was to be absent. */
export interface NotedRefusal {
  readonly operationId: string;
  /** The place of the key at fault among the keys of the transaction. */
  readonly place: number;
  /** The version that this key had. 0: its old and its new value were too large together. */
  readonly version: number;
}

export function compareTickets(a: Ticket, b: Ticket): number {
  return a.epoch - b.epoch || a.atUs - b.atUs;
}

const NO_ROW = new Uint8Array(0);

export function writeAttempt(writer: ByteWriter, attempt: Attempt): ByteWriter {
  const { id, firstRow = NO_ROW, ticket, begunAtMs } = attempt;
  writer.raw(fromHex(id)!).block(firstRow);
  return writer.varint(ticket.epoch).varint(ticket.atUs).varint(begunAtMs);
}

export function readAttempt(reader: ByteReader): Attempt {
  const id = readId(reader);
  const firstRow = reader.block();
  return {
    id,
    firstRow: firstRow.length === 0 ? undefined : firstRow,
    ticket: { epoch: reader.varint(), atUs: reader.varint() },
    begunAtMs: reader.varint(),
  };
}

export function writeCommits(writer: ByteWriter, commits: readonly ListedCommit[]): void {
  writer.varint(commits.length);
  for (const { id, operationId, version, atUs, rows } of commits) {
    writer.raw(fromHex(id)!).raw(fromHex(operationId)!).varint(version).varint(atUs);
    writer.varint(rows.length);
    for (const rowKey of rows) writer.block(rowKey);
  }
}

export function readCommits(reader: ByteReader): ListedCommit[] {
  return readList(reader, () => ({
    id: readId(reader),
    operationId: readId(reader),
    version: reader.varint(),
    atUs: reader.varint(),
    rows: readList(reader, () => reader.block()),
  }));
}

export function writeRefusals(writer: ByteWriter, refusals: readonly NotedRefusal[]): void {
  writer.varint(refusals.length);
  for (const { operationId, place, version } of refusals)
    writer.raw(fromHex(operationId)!).varint(place).varint(version);
}

export function readRefusals(reader: ByteReader): NotedRefusal[] {
  return readList(reader, () => ({
    operationId: readId(reader),
    place: reader.varint(),
    version: reader.varint(),
  }));
}

function readId(reader: ByteReader): string {
  return toHex(reader.raw(STATE_FORM.ID_BYTES));
}
