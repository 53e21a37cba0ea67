// The stored form of a linearizable key's state. `STATE_FORM` describes it.
import { STATE_FORM } from "@coterie/caspaxos";
import { ByteReader, ByteWriter, CodecError, fromHex, toHex } from "@coterie/core";
import { readResult, writeResult } from "./increment.ts";
import type {
  Intent,
  LinearizableContent,
  LinearizableState,
  Unlisted,
} from "./linearizable-state.ts";
import {
  readAttempt,
  readCommits,
  readRefusals,
  writeAttempt,
  writeCommits,
  writeRefusals,
} from "./transaction-marks.ts";

const { FORMAT, WITH_MARKS, INTENT, COMMITS, REFUSALS, RESULTS } = STATE_FORM;
const { DELETED, EXPIRES, ID_BYTES } = STATE_FORM;
const ENCODINGS = ["bytes", "utf8", "json"] as const;
/** In place of an id that is none. Such an id is refused long before. */
const NOT_HEX = new Uint8Array(ID_BYTES);
/** What an intent does to its key. */
const [CHECKS, WRITES, FENCED] = [0, 1, 2];
const NO_VALUE = new Uint8Array(0);
const UNLISTED = [
  ["latestMs", 0, 6],
  ["fromEpoch", 6, 9],
  ["voidBelow", 9, 16],
] as const;

export function encodeState(state: LinearizableState): Uint8Array {
  const { content, version, fence, changes, knownAbove, unlisted, intent, closed, commits } = state;
  const { refusals } = state;
  const writer = new ByteWriter(208 + (content?.value.length ?? 0));
  // The row of a deleted key must not keep its numbers.
  const hasResults = content !== undefined && changes.some(({ result }) => result);
  const marks =
    (intent ? INTENT : 0) |
    (commits ? COMMITS : 0) |
    (refusals ? REFUSALS : 0) |
    (hasResults ? RESULTS : 0);
  if (marks === 0 && closed === undefined) writer.uint8(FORMAT);
  else
    writer
      .uint8(WITH_MARKS)
      .uint8(marks)
      .varint(closed?.epoch ?? 0);
  writer.varint(knownAbove).varint(fence);
  if (unlisted === undefined) writer.uint8(changes.length);
  else writeUnlisted(writer.uint8(changes.length + 1), unlisted);
  let before = knownAbove;
  for (const change of changes) {
    writer.raw(fromHex(change.operationId) ?? NOT_HEX).varint(change.version - before);
    before = change.version;
  }
  writeContentHead(writer.varint(version - before), content);
  if (closed !== undefined) writer.varint(closed.atUs);
  if (intent !== undefined) writeIntent(writer, intent);
  if (commits !== undefined) writeCommits(writer, commits);
  if (refusals !== undefined) writeRefusals(writer, refusals);
  if (hasResults) {
    writer.uint8(changes.length);
    for (const { result } of changes) writeResult(writer, result, content.expiresAtMs);
  }
  return writer.raw(content?.value ?? NO_VALUE).finish();
}

/** Undefined if this version cannot read the state. */
export function readableState(bytes: Uint8Array): LinearizableState | undefined {
  try {
    return decodeState(bytes);
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

/** Throws `CodecError` if the bytes are no state. Values and rows are views of them. */
export function decodeState(bytes: Uint8Array): LinearizableState {
  const reader = new ByteReader(bytes);
  const format = reader.uint8();
  if (format !== FORMAT && format !== WITH_MARKS)
    throw new CodecError(`format ${format} of a linearizable key`);
  const marks = format === FORMAT ? 0 : reader.uint8();
  if (marks > INTENT + COMMITS + REFUSALS + RESULTS)
    throw new CodecError("a linearizable key with unknown marks");
  const epoch = format === FORMAT ? 0 : reader.varint();
  const knownAbove = reader.varint();
  const fence = reader.varint();
  const changes: LinearizableState["changes"][number][] = [];
  let version = knownAbove;
  let unlisted: Unlisted | undefined;
  for (let left = reader.uint8(); left > 0; left--) {
    const id = reader.raw(ID_BYTES);
    version += reader.varint();
    if (version === knownAbove) unlisted = unlistedIn(id);
    else changes.push({ operationId: toHex(id), version });
  }
  version += reader.varint();
  const content = readContentHead(reader);
  const state: Writable<LinearizableState> = {
    content,
    version,
    fence,
    changes,
    knownAbove,
    unlisted,
  };
  if (epoch > 0) state.closed = { epoch, atUs: reader.varint() };
  if (marks & INTENT) state.intent = readIntent(reader);
  if (marks & COMMITS) state.commits = readCommits(reader);
  if (marks & REFUSALS) state.refusals = readRefusals(reader);
  for (let i = 0, count = marks & RESULTS ? reader.uint8() : 0; i < count; i++) {
    const result = readResult(reader, content?.expiresAtMs);
    if (i >= changes.length) throw new CodecError("a linearizable key with too many results");
    if (result !== undefined) changes[i] = { ...changes[i]!, result };
  }
  if (content === undefined) reader.end();
  else content.value = reader.raw(reader.remaining);
  return state;
}

/** Three numbers in the bytes of an id, each with its lowest byte first. */
function writeUnlisted(writer: ByteWriter, unlisted: Unlisted): void {
  for (const [field, start, end] of UNLISTED)
    for (let i = start, rest = unlisted[field]; i < end; i++, rest = Math.floor(rest / 256))
      writer.uint8(rest % 256);
  writer.varint(0);
}

function unlistedIn(id: Uint8Array): Unlisted {
  const unlisted = { latestMs: 0, fromEpoch: 0, voidBelow: 0 };
  for (const [field, start, end] of UNLISTED)
    for (let i = end - 1; i >= start; i--) unlisted[field] = 256 * unlisted[field] + id[i]!;
  return unlisted;
}

type Writable<T> = { -readonly [Field in keyof T]: T[Field] };

export function encodeIntent(intent: Intent): Uint8Array {
  const writer = new ByteWriter(128 + (intent.write?.content?.value.length ?? 0));
  writeIntent(writer, intent);
  return writer.finish();
}

/** Throws `CodecError`. */
export function decodeIntent(bytes: Uint8Array): Intent {
  return readIntent(new ByteReader(bytes));
}

function writeIntent(writer: ByteWriter, { attempt, write }: Intent): void {
  writeAttempt(writer, attempt);
  writer.uint8(write === undefined ? CHECKS : write.fence === undefined ? WRITES : FENCED);
  if (write === undefined) return;
  if (write.fence !== undefined) writer.varint(write.fence);
  writeContentHead(writer, write.content);
  if (write.content !== undefined) writer.block(write.content.value);
}

function readIntent(reader: ByteReader): Intent {
  const attempt = readAttempt(reader);
  const kind = reader.uint8();
  if (kind === CHECKS) return { attempt, write: undefined };
  const fence = kind === FENCED ? reader.varint() : undefined;
  const content = readContentHead(reader);
  if (content !== undefined) content.value = reader.block();
  return { attempt, write: { content, fence } };
}

/** All of a content but its value. */
function writeContentHead(writer: ByteWriter, content: LinearizableContent | undefined): void {
  if (content === undefined) {
    writer.uint8(DELETED);
    return;
  }
  const { expiresAtMs } = content;
  writer.uint8(ENCODINGS.indexOf(content.encoding) + (expiresAtMs === undefined ? 0 : EXPIRES));
  writer.varint(Math.max(0, Math.floor(content.writtenAtMs)));
  if (expiresAtMs !== undefined) writer.varint(expiresAtMs);
}

function readContentHead(reader: ByteReader): Writable<LinearizableContent> | undefined {
  const flags = reader.uint8();
  if (flags === DELETED) return undefined;
  const encoding = ENCODINGS[flags & 3];
  if (encoding === undefined || flags > EXPIRES + 2)
    throw new CodecError("a linearizable key with unknown flags");
  const writtenAtMs = reader.varint();
  const expiresAtMs = (flags & EXPIRES) === 0 ? undefined : reader.varint();
  return { value: NO_VALUE, encoding, writtenAtMs, expiresAtMs };
}
