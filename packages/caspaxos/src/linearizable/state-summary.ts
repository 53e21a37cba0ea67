import { ByteReader } from "@coterie/core";

// Coordinators encode the state of a linearizable key. A shard reads its beginning to count deleted keys, and its
// values to index them.
//
// The stored form: format u8 | knownAbove | fence | number of changes u8 | their ids (16 bytes), each with the distance
// of its version to the one before | distance to the version of the key | flags u8 | [written at | expires at | value].
// Numbers without a size are varints. Versions that follow each other are close, so most distances take one byte.
//
// No change has the version `knownAbove`. An entry with this version comes first, and its 16 bytes say what the key
// knows of unlisted operations. Releases before 0.9.0 take it for the oldest change. So they drop it before they forget
// any operation, and never leave one that has become false.
//
// A key that transactions have used has the format `WITH_MARKS`, from feature level 5 on. After its first byte come:
// marks u8 | epoch of the closed ticket, or 0. Before its value stand: [time of that ticket] | [intent] | [commits] |
// [refusals] | [results]. The last two exist from feature level 10 on. A key that lists an increment has this format
// too. Its results are their count u8, and for each change: flags below 128 | size of the number.
export const STATE_FORM = {
  FORMAT: 1,
  WITH_MARKS: 2,
  INTENT: 1,
  COMMITS: 2,
  REFUSALS: 4,
  RESULTS: 8,
  DELETED: 3,
  EXPIRES: 4,
  ID_BYTES: 16,
} as const;
const { FORMAT, WITH_MARKS, INTENT, COMMITS, REFUSALS, RESULTS } = STATE_FORM;
const { DELETED, EXPIRES, ID_BYTES } = STATE_FORM;
/** The encoding in the flags of a JSON value. */
const JSON_VALUE = 2;
/** What an intent does to its key, if it does more than to write it. */
const [CHECKS, FENCED] = [0, 2];

/** What is told of a state without its value. */
export interface LinearizableSummary {
  readonly version: number;
  readonly fence: number;
  readonly isDeleted: boolean;
  /** In milliseconds since the Unix epoch. */
  readonly expiresAtMs: number | undefined;
  /** Only if transactions or increments have used the key: whether it has an intent or lists a commit. */
  readonly isUnfinished?: boolean;
  /** Only then: attempts that it has closed could still commit in this epoch, if the key were dropped. */
  readonly closedIn?: number;
}

/**
 * Reads the beginning of a state, `STATE_HEAD_BYTES` at least if it is longer. Undefined if this version cannot read
 * it.
 */
export function summaryOf(head: Uint8Array): LinearizableSummary | undefined {
  const reader = new ByteReader(head.subarray(1));
  if (head[0] === FORMAT) return readSummary(reader);
  if (head[0] !== WITH_MARKS) return undefined;
  const isUnfinished = (reader.uint8() & (INTENT | COMMITS)) !== 0;
  return { isUnfinished, closedIn: reader.varint(), ...readSummary(reader) };
}

function readSummary(reader: ByteReader): LinearizableSummary {
  const { version, fence } = readVersion(reader);
  const flags = reader.uint8();
  const isDeleted = flags === DELETED;
  if (isDeleted || (flags & EXPIRES) === 0) {
    return { version, fence, isDeleted, expiresAtMs: undefined };
  }
  reader.varint(); // written at
  return { version, fence, isDeleted, expiresAtMs: reader.varint() };
}

/**
 * The JSON values that a key has, or gets if its intent commits. They are views of the state, and may have expired.
 * Throws `CodecError` if the bytes are no state.
 */
export function jsonValuesOfState(state: Uint8Array): Uint8Array[] {
  const reader = new ByteReader(state);
  const hasMarks = reader.uint8() === WITH_MARKS;
  const marks = hasMarks ? reader.uint8() : 0;
  const isClosed = hasMarks && reader.varint() > 0;
  readVersion(reader);
  const flags = readContentFlags(reader);
  if (isClosed) reader.varint();
  const values = marks & INTENT ? readJsonOfIntent(reader) : [];
  if (marks & COMMITS) skipCommits(reader);
  if (marks & REFUSALS) skipRefusals(reader);
  if (marks & RESULTS) for (let left = 2 * reader.uint8(); left > 0; left--) reader.varint();
  if ((flags & ~EXPIRES) === JSON_VALUE) values.push(reader.raw(reader.remaining));
  return values;
}

function readVersion(reader: ByteReader): { version: number; fence: number } {
  let version = reader.varint();
  const fence = reader.varint();
  for (let left = reader.uint8(); left > 0; left--) {
    reader.skip(ID_BYTES);
    version += reader.varint();
  }
  return { version: version + reader.varint(), fence };
}

/** Goes past the times that follow the flags. */
function readContentFlags(reader: ByteReader): number {
  const flags = reader.uint8();
  if (flags !== DELETED) reader.varint();
  if (flags & EXPIRES) reader.varint();
  return flags;
}

function readJsonOfIntent(reader: ByteReader): Uint8Array[] {
  reader.skip(ID_BYTES);
  reader.block(); // the first key
  for (let i = 0; i < 3; i++) reader.varint(); // the ticket, and when the transaction began
  const kind = reader.uint8();
  if (kind === CHECKS) return [];
  if (kind === FENCED) reader.varint();
  const flags = readContentFlags(reader);
  if (flags === DELETED) return [];
  const value = reader.block();
  return (flags & ~EXPIRES) === JSON_VALUE ? [value] : [];
}

function skipRefusals(reader: ByteReader): void {
  for (let refusals = reader.varint(); refusals > 0; refusals--) {
    reader.skip(ID_BYTES);
    for (let i = 0; i < 2; i++) reader.varint(); // the place of a key, and its version
  }
}

function skipCommits(reader: ByteReader): void {
  for (let commits = reader.varint(); commits > 0; commits--) {
    reader.skip(2 * ID_BYTES);
    for (let i = 0; i < 2; i++) reader.varint(); // the version and the ticket
    for (let rows = reader.varint(); rows > 0; rows--) reader.block();
  }
}
