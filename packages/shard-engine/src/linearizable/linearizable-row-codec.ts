import { type Ballot, ballotAfter, compareBallots, NO_BALLOT, summaryOf } from "@coterie/caspaxos";
import {
  ByteReader,
  ByteWriter,
  CodecError,
  decodeUtf8,
  encodeUtf8,
  type RowKey,
} from "@coterie/core";
import type { LinearizableProposal } from "../commands/linearizable-commands.ts";
import { decodeFoundRow, encodeRow, type StoredRow } from "../row-format/row-codec.ts";
import type { LinearizableRow } from "./votes.ts";

// The stored value of a linearizable key is that of a row (`encodeRow`: checksum and N), with this in place of the
// version set: flags u8 | [promised ballot] | [accepted ballot | state]. A ballot is: counter varint | proposer block.

/** A promise is stored only if it is higher than the one that the accepted ballot implies. */
const PROMISED = 1;
const ACCEPTED = 2;
const NOTHING = new Uint8Array(0);

/** The result is valid until the next row is encoded. */
export function encodeLinearizableRow(
  rowKey: RowKey,
  n: number,
  held: LinearizableRow,
): Uint8Array {
  return encodeRow(rowKey, n, undefined, storedRowOf(n, held).versions);
}

export function storedRowOf(n: number, { promised, accepted }: LinearizableRow): StoredRow {
  const implied = accepted === undefined ? NO_BALLOT : ballotAfter(accepted.ballot);
  const isPromised = compareBallots(promised, implied) > 0;
  const writer = new ByteWriter(96 + (accepted?.state.length ?? 0));
  writer.uint8((isPromised ? PROMISED : 0) + (accepted === undefined ? 0 : ACCEPTED));
  if (isPromised) writeBallot(writer, promised);
  if (accepted !== undefined) writeProposal(writer, accepted);
  return { n, ownDot: undefined, versions: writer.finish(), causality: undefined };
}

/** Undefined if the checksum does not match. `state` is a view of the stored value. */
export function decodeLinearizableRow(
  rowKey: RowKey,
  value: Uint8Array,
): (LinearizableRow & { readonly n: number }) | undefined {
  const stored = decodeFoundRow(rowKey, value);
  return stored && linearizableRowOf(stored);
}

export function linearizableRowOf(stored: StoredRow): LinearizableRow & { readonly n: number } {
  const reader = new ByteReader(stored.versions);
  const flags = reader.uint8();
  const promised = (flags & PROMISED) === 0 ? undefined : readBallot(reader);
  const accepted = (flags & ACCEPTED) === 0 ? undefined : readProposal(reader);
  return {
    n: stored.n,
    promised: promised ?? (accepted === undefined ? NO_BALLOT : ballotAfter(accepted.ballot)),
    accepted,
  };
}

/** False if the key is deleted, or the row holds only a promise. The value may have expired. */
export function hasLinearizableValue(encoded: Uint8Array): boolean {
  const reader = new ByteReader(encoded);
  const flags = reader.uint8();
  if ((flags & ACCEPTED) === 0) return false;
  for (let ballots = (flags & PROMISED) === 0 ? 1 : 2; ballots > 0; ballots--) {
    reader.varint();
    reader.skip(reader.varint());
  }
  try {
    return summaryOf(reader.raw(reader.remaining))?.isDeleted === false;
  } catch (error) {
    // A shard accepts any bytes as a state.
    if (error instanceof CodecError) return false;
    throw error;
  }
}

export function encodeProposal(proposal: LinearizableProposal): Uint8Array {
  return writeProposal(new ByteWriter(64 + proposal.state.length), proposal).finish();
}

/** The inverse of `encodeProposal`. `state` is a view of the bytes. */
export function decodeProposal(bytes: Uint8Array): LinearizableProposal {
  return readProposal(new ByteReader(bytes));
}

/** An encoded proposal without its state, as a view of the bytes. */
export function ballotOfProposal(bytes: Uint8Array): Uint8Array {
  const reader = new ByteReader(bytes);
  reader.varint();
  reader.block();
  return bytes.subarray(0, reader.offset);
}

function writeProposal(writer: ByteWriter, { ballot, state }: LinearizableProposal): ByteWriter {
  return writeBallot(writer, ballot).raw(state);
}

function readProposal(reader: ByteReader): LinearizableProposal {
  const ballot = readBallot(reader);
  return { ballot, state: reader.remaining === 0 ? NOTHING : reader.raw(reader.remaining) };
}

export function writeBallot(writer: ByteWriter, { counter, proposer }: Ballot): ByteWriter {
  return writer.varint(counter).block(encodeUtf8(proposer));
}

export function readBallot(reader: ByteReader): Ballot {
  return { counter: reader.varint(), proposer: decodeUtf8(reader.block()) };
}
