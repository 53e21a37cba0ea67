import type { Ballot } from "@coterie/caspaxos";
import { LINEARIZABLE_RULES, summaryOf } from "@coterie/caspaxos";
import { ByteReader, ByteWriter } from "@coterie/core";
import { FIRST_KEY, PAGE_BYTES_MAX } from "@coterie/versions";
import type { LinearizableRange, ListedKeys } from "../commands/linearizable-commands.ts";
import { type Refused, refused } from "../commands/refusal.ts";
import {
  decodeLinearizableRow,
  readBallot,
  writeBallot,
} from "../linearizable/linearizable-row-codec.ts";
import type { LinearizableStore } from "../linearizable/linearizable-store.ts";
import type { LinearizableRow } from "../linearizable/votes.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { type KeyOrder, LOOKED_AT_MAX, storedIn } from "./read-range.ts";

/** One key of `ListedKeys`. */
export interface ListedKey {
  readonly key: Uint8Array;
  readonly ballot: Ballot;
  /** The replica has promised a round of the present epoch, or has accepted one. */
  readonly hasPromised: boolean;
  /** The key is deleted, and has no intent that could bring it a value. */
  readonly isGone: boolean;
  /** Empty if it was not asked for, is not needed, or is larger than a page. */
  readonly state: Uint8Array;
}

const [PROMISED, GONE] = [1, 2];
const NO_BYTES = new Uint8Array(0);

/**
 * Lists what this replica has accepted for the keys at the start of a range. A delete that only a minority has accepted
 * may never be chosen. So deleted keys are listed too, except long runs of those that are settled.
 */
export function readLinearizableRange(
  transaction: OrderedTransaction,
  question: LinearizableRange,
  store: Pick<LinearizableStore, "read">,
  order: KeyOrder,
): ListedKeys | Refused {
  const { epoch, rowKey, n, limit, withStates } = question;
  // All keys of a group have the same primaries, so this replica may tell of all or of none.
  const mayTell = store.read(transaction, { epoch, rowKey, n, want: "ballot" });
  if (mayTell.type === "refused") return mayTell;
  const keyAt = rowKey.length - FIRST_KEY.length;
  const index = new ByteWriter(4_096);
  const states = withStates ? new ByteWriter(16_384) : undefined;
  let [live, lookedAt, bytes] = [0, 0, 0];
  let last: Uint8Array | undefined;
  let bound: Uint8Array | undefined;
  let following: Uint8Array | undefined;
  const skipping = { order, kept: () => live };
  for (const { key, value } of storedIn(transaction, question, "linearizableKeys", skipping)) {
    if (live >= limit || lookedAt >= LOOKED_AT_MAX || bytes >= PAGE_BYTES_MAX) {
      bound = new Uint8Array(last!);
      following = new Uint8Array(key.subarray(keyAt));
      break;
    }
    last = key.subarray(keyAt);
    lookedAt++;
    const held = decodeLinearizableRow(key, value);
    if (held === undefined) return refused("storage", "a stored key is damaged");
    const listed = listedOf(held, epoch);
    if (listed === undefined) continue;
    const { mark, state, isDeleted, isGone } = listed;
    // Two blocks for each key, as in the index of ordinary rows, so that one cache can cut both.
    index.block(last).block(mark);
    states?.block(isGone || state.length > PAGE_BYTES_MAX ? NO_BYTES : state);
    if (!isDeleted) live++;
    bytes += key.length + (isGone ? 0 : state.length);
  }
  const listed = { index: index.finish(), states: states?.finish() ?? NO_BYTES };
  const isLasting = live === lookedAt && bytes < PAGE_BYTES_MAX;
  const lasting = isLasting ? { untilMs: Infinity, following } : undefined;
  return { type: "listedKeys", epoch, bound, lookedAt, lasting, ...listed };
}

/** What a replica tells of a key. The mark has the ballot and the flags. Undefined if it has accepted nothing. */
export function listedOf(
  { accepted, promised }: LinearizableRow,
  epoch: number,
): { mark: Uint8Array; state: Uint8Array; isDeleted: boolean; isGone: boolean } | undefined {
  if (accepted === undefined) return undefined;
  const { ballot, state } = accepted;
  const summary = summaryOf(state);
  const isDeleted = summary?.isDeleted === true;
  const isGone = isDeleted && !summary.isUnfinished;
  const hasPromised = !LINEARIZABLE_RULES.isDormant(promised, epoch);
  const flags = (hasPromised ? PROMISED : 0) | (isGone ? GONE : 0);
  return {
    mark: writeBallot(new ByteWriter(), ballot).uint8(flags).finish(),
    state,
    isDeleted,
    isGone,
  };
}

/** Keys and states are views of the bytes. */
export function decodeListedKeys(index: Uint8Array, states: Uint8Array): ListedKey[] {
  const [keys, stored] = [new ByteReader(index), new ByteReader(states)];
  const listed: ListedKey[] = [];
  while (keys.remaining > 0) {
    const [key, mark] = [keys.block(), keys.block()];
    listed.push(decodeListedKey(key, mark, stored.remaining > 0 ? stored.block() : NO_BYTES));
  }
  return listed;
}

export function decodeListedKey(key: Uint8Array, mark: Uint8Array, state: Uint8Array): ListedKey {
  const reader = new ByteReader(mark);
  const ballot = readBallot(reader);
  const flags = reader.uint8();
  return { key, ballot, hasPromised: !!(flags & PROMISED), isGone: !!(flags & GONE), state };
}
