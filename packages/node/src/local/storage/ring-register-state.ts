import {
  type AcceptorSets,
  decodeAcceptorState,
  encodeAcceptorState,
  type Membership,
  NO_BALLOT,
} from "@coterie/caspaxos";
import {
  ByteReader,
  ByteWriter,
  CodecError,
  decodeUtf8,
  encodeUtf8,
  isNodeId,
  type NodeId,
} from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { decodeRingRecord, encodeRingRecord } from "@coterie/hash-ring/internal";

const FORMAT = 1;

/** The value of the ring register: the ring record, and a version that each write raises. */
export interface RingRegisterValue {
  /** 1 in a new cluster. */
  readonly version: number;
  readonly record: RingRecord;
  /**
   * The acceptors that decide: one for each owner, old or new, as far as it is known. An owner that was never met has
   * none, and does not decide yet.
   */
  readonly acceptors: ReadonlyMap<NodeId, string>;
  /**
   * Drawn when the register is forced, and kept afterwards. It tells two registers apart that were forced at the same
   * time. Absent if the register was never forced.
   */
  readonly origin?: string | undefined;
}

/** The newest state of the register that a node knows. */
export interface RingRegisterState {
  /** Begins at 1. Each forced ring raises it (`ring force`). */
  readonly generation: number;
  readonly value: RingRegisterValue;
  /** Known to be chosen, so a proposer may begin with it. */
  readonly membership: Membership;
}

/** Whether `a` is newer than `b`. Of two registers that were forced at the same time, neither is. */
export function isNewerState(a: RingRegisterState, b: RingRegisterState): boolean {
  if (a.generation === b.generation && a.value.origin !== b.value.origin) return false;
  if (a.generation !== b.generation) return a.generation > b.generation;
  return a.value.version > b.value.version;
}

/** Majorities are needed of the old owners *and* of the new ones, as far as they have acceptors. */
export function acceptorSetsOf({ record, acceptors }: RingRegisterValue): AcceptorSets {
  return [record.owners, record.next]
    .map((owners) => owners.flatMap(({ id }) => acceptors.get(id) ?? []))
    .filter((set) => set.length > 0);
}

/**
 * Owners that an operator has given up with `ring force`. One that comes back gets an acceptor again, and is none of
 * them any more. In the first ring, owners without an acceptor have not been started yet.
 */
export function givenUpOwners({ record, acceptors }: RingRegisterValue): Set<NodeId> {
  const owners = record.epoch === 1 ? [] : [...record.owners, ...record.next];
  return new Set(owners.map(({ id }) => id).filter((id) => !acceptors.has(id)));
}

/** Canonical: equal values have equal encodings. */
export function encodeRingRegisterValue(value: RingRegisterValue): Uint8Array {
  const { version, record, acceptors, origin } = value;
  const writer = new ByteWriter(256).uint8(FORMAT).varint(version);
  writer.block(encodeRingRecord(record)).varint(acceptors.size);
  for (const owner of [...acceptors.keys()].sort()) {
    writer.block(encodeUtf8(owner)).block(encodeUtf8(acceptors.get(owner)!));
  }
  if (origin !== undefined) writer.block(encodeUtf8(origin));
  return writer.finish();
}

/** Throws `CodecError` if the bytes are not a value. */
export function decodeRingRegisterValue(bytes: Uint8Array): RingRegisterValue {
  const { record, ...value } = decodeWithoutRecord(bytes);
  return { ...value, record: decodeRingRecord(record) };
}

/**
 * Decodes a value, but leaves its ring record encoded. An acceptor also accepts records that this version cannot read:
 * those of a higher feature level, if a release that knows it ran on the same directory before.
 */
export function decodeWithoutRecord(
  bytes: Uint8Array,
): Omit<RingRegisterValue, "record"> & { readonly record: Uint8Array } {
  const reader = new ByteReader(bytes);
  const format = reader.uint8();
  if (format !== FORMAT) throw new CodecError(`a ring register of format ${format}`);
  const version = reader.varint();
  const record = reader.block();
  const acceptors = new Map<NodeId, string>();
  for (let left = reader.varint(); left > 0; left--) {
    const owner = decodeUtf8(reader.block());
    const acceptor = decodeUtf8(reader.block());
    if (!isNodeId(owner) || !isNodeId(acceptor)) throw new CodecError("a malformed acceptor");
    acceptors.set(owner, acceptor);
  }
  const origin = reader.remaining > 0 ? decodeUtf8(reader.block()) : undefined;
  reader.end();
  return { version, record, acceptors, origin };
}

/** The encoding is that of an acceptor that has accepted the chosen value. */
export function encodeRingRegisterState({
  generation,
  value,
  membership,
}: RingRegisterState): Uint8Array {
  const chosen = { ballot: NO_BALLOT, base: membership, membership };
  const accepted = { ...chosen, value: encodeRingRegisterValue(value) };
  const state = encodeAcceptorState({ promised: NO_BALLOT, accepted });
  return new ByteWriter(state.length + 8).varint(generation).raw(state).finish();
}

/** Throws `CodecError` if the bytes are not a state. */
export function decodeRingRegisterState(bytes: Uint8Array): RingRegisterState {
  const reader = new ByteReader(bytes);
  const generation = reader.varint();
  const { accepted } = decodeAcceptorState(reader.raw(reader.remaining));
  if (accepted?.value === undefined) throw new CodecError("a ring register without a value");
  return {
    generation,
    value: decodeRingRegisterValue(accepted.value),
    membership: accepted.membership,
  };
}
