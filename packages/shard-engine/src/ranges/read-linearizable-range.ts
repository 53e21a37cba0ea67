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
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { LOOKED_AT_MAX, storedIn } from "./read-range.ts";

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
 * Lists what this replica has accepted for the keys at the start of a range. Deleted keys are listed too: a delete that
 * only a minority has accepted may never be chosen.
 */
export function readLinearizableRange(
  transaction: OrderedTransaction,
  question: LinearizableRange,
  store: Pick<LinearizableStore, "read">,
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
  for (const { key, value } of storedIn(transaction, question, "linearizableKeys")) {
    if (live >= limit || lookedAt >= LOOKED_AT_MAX || bytes >= PAGE_BYTES_MAX) {
      bound = new Uint8Array(last!);
      following = new Uint8Array(key.subarray(keyAt));
      break;
    }
    last = key.subarray(keyAt);
    lookedAt++;
    const held = decodeLinearizableRow(key, value);
    if (held === undefined) return refused("storage", "a stored key is damaged");
    if (held.accepted === undefined) continue;
    const { ballot, state } = held.accepted;
    const summary = summaryOf(state);
    const isGone = summary?.isDeleted === true && !summary.isUnfinished;
    const hasPromised = !LINEARIZABLE_RULES.isDormant(held.promised, epoch);
    const flags = (hasPromised ? PROMISED : 0) | (isGone ? GONE : 0);
    // Two blocks for each key, as in the index of ordinary rows, so that one cache can cut both.
    index.block(last).block(writeBallot(new ByteWriter(), ballot).uint8(flags).finish());
    states?.block(isGone || state.length > PAGE_BYTES_MAX ? NO_BYTES : state);
    if (!summary?.isDeleted) live++;
    bytes += key.length + (isGone ? 0 : state.length);
  }
  const listed = { index: index.finish(), states: states?.finish() ?? NO_BYTES };
  const isLasting = live === lookedAt && bytes < PAGE_BYTES_MAX;
  const lasting = isLasting ? { untilMs: Infinity, following } : undefined;
  return { type: "listedKeys", epoch, bound, lookedAt, lasting, ...listed };
}

/** Keys and states are views of the bytes. */
export function decodeListedKeys(index: Uint8Array, states: Uint8Array): ListedKey[] {
  const [keys, stored] = [new ByteReader(index), new ByteReader(states)];
  const listed: ListedKey[] = [];
  while (keys.remaining > 0) {
    const key = keys.block();
    keys.varint(); // Skips the length of the block that holds the ballot and the flags.
    const ballot = readBallot(keys);
    const flags = keys.uint8();
    const state = stored.remaining > 0 ? stored.block() : NO_BYTES;
    listed.push({
      key,
      ballot,
      hasPromised: !!(flags & PROMISED),
      isGone: !!(flags & GONE),
      state,
    });
  }
  return listed;
}
