import { type Ballot, compareBallots, majorityOf } from "@coterie/caspaxos";
import { bytesEqual, compareBytes, inLanes, type NodeId } from "@coterie/core";
import type {
  Failed,
  LinearizableKey,
  LinearizablePlacement,
  LinearizableReplicas,
  LinearizableState,
  Receipt,
} from "@coterie/quorum";
import {
  type Intents,
  inAskingOrder,
  isExpired,
  mayHaveExpired,
  nodesOf,
  readableLinearizableState,
  readVerdict,
} from "@coterie/quorum/internal";
import {
  coversMajorities,
  decodeListedKeys,
  LINEARIZABLE_RULES,
  type ListedKey,
  PAGE_BYTES_MAX,
  refused,
  rowInGroup,
} from "@coterie/shard-engine";
import {
  create,
  type GetRangeRequest,
  type GetRangeResponse,
  type RangeEntry,
  type ReadLinearizableRange,
  type ReadLinearizableRangeResult,
  ReadLinearizableRangeResultSchema,
  ReadLinearizableRangeSchema,
} from "@coterie/wire";
import { bucketOfRow } from "../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../cluster/core/core.ts";
import { askInEpoch } from "../cluster/ring/installed/ask-in-epoch.ts";
import { withinTime } from "../local/background/within-time.ts";
import { expiryUnsure, type Failure } from "../local/wire/failure.ts";
import { counted, PAGE_ENTRIES, rangeOf } from "../local/wire/range.ts";
import { refusalToWire } from "../local/wire/refusal.ts";
import { receiptToWire } from "../local/wire/write-response.ts";
import type { LinearizableBuckets } from "./linearizable-buckets.ts";
import { entryOf, failureOf } from "./linearizable-messages.ts";
import { type OpenKeyReader, PageReads } from "./page-reads.ts";

export interface LinearizableRangesParts
  extends CoreWith<"peers" | "ringGossip" | "store" | "clockCheck"> {
  readonly linearizableBuckets: Pick<LinearizableBuckets, "get">;
  readonly linearizableReplicas: LinearizableReplicas;
  readonly intents: Intents;
}

/** A key of a page that may have a value. */
interface PageKey {
  readonly key: Uint8Array;
  /** Undefined as long as it is not known. */
  state: LinearizableState | undefined;
  /** Its ballot is of an older epoch, so the answers of all primaries may save it a round. */
  readonly isOld?: boolean;
}

interface Page {
  readonly keys: readonly PageKey[];
  /** The last key that all answers cover. Undefined: the range ends here. */
  readonly bound: Uint8Array | undefined;
  readonly lookedAt: number;
  readonly receipt: Receipt;
}

const NOTHING = new Uint8Array(0);
/** Keys that are read by themselves at a time. Their rounds share frames and commits. */
const LANES = 64;
/** When further primaries are asked, at the earliest, and how long the last one is waited for. */
const HEDGE_MS = 10;
const LAST_MS = 250;
/** How often a page is asked for, if the ring changes again and again. */
const RINGS_MAX = 8;

/**
 * Reads pages of a group's linearizable keys. Each key stays a register of its own, so a page is no snapshot: each
 * entry is a state that its key had during the call. A majority lists its ballots, and one replica also its states. A
 * key that rule 7 does not find readable in these lists is read like any other.
 */
export class LinearizableRanges {
  readonly #parts: LinearizableRangesParts;
  readonly #reads: PageReads;

  constructor(parts: LinearizableRangesParts) {
    this.#parts = parts;
    this.#reads = new PageReads(parts.intents);
  }

  /** `first` is the lowest key of the group. Any node can read. */
  async read(
    request: GetRangeRequest,
    first: LinearizableKey,
    deadlineMs: number,
  ): Promise<GetRangeResponse | Failure> {
    const { clock } = this.#parts;
    const reader = this.#reads.begin(deadlineMs);
    let page = await this.#list(request, first, deadlineMs);
    for (let rings = 1; "isOtherRing" in page; rings++) {
      const hasTime = clock.monotonicMs() < deadlineMs && rings < RINGS_MAX;
      if (!page.isOtherRing || !hasTime) return failureOf(page);
      page = await this.#list(request, first, deadlineMs);
    }
    return this.#fill(page, request, first, reader, deadlineMs).finally(reader.end);
  }

  /** Lists the keys of this replica for the node that reads. */
  async answer(asked: ReadLinearizableRange): Promise<ReadLinearizableRangeResult> {
    const { store, linearizableBuckets } = this.#parts;
    const { epoch, rowKey, from, to, reverse, limit, withStates } = asked;
    const n = bucketOfRow(linearizableBuckets, rowKey)?.n;
    // The definition is part of the ring. So the two nodes have different rings.
    const listed = await (n === undefined
      ? refused("epoch", "no such linearizable bucket is known here")
      : store.readLinearizableRange({ epoch, rowKey, n, from, to, reverse, limit, withStates }));
    const fields = listed.type === "refused" ? refusalToWire(listed) : listed;
    return create(ReadLinearizableRangeResultSchema, fields);
  }

  /** Asks a majority, and the other primaries only if those are slow, fail, or have ballots of an older epoch. */
  async #list(
    request: GetRangeRequest,
    first: LinearizableKey,
    deadlineMs: number,
  ): Promise<Page | (Failed & { readonly isOtherRing: boolean })> {
    const { self, clock, timers, peers, linearizableReplicas: replicas } = this.#parts;
    const placement = replicas.placement(first);
    const { epoch, writeGroups } = placement;
    const { rowKey, n } = first;
    const all = nodesOf(writeGroups);
    const unasked = inAskingOrder(replicas, all);
    const limit = request.limit ?? PAGE_ENTRIES.usual;
    const answers = new Map<NodeId, ReadLinearizableRangeResult>();
    const open = new Map<NodeId, Promise<void>>();
    const reasons: string[] = [];
    let isOtherRing = false;
    const ask = async (node: NodeId, withStates: boolean): Promise<void> => {
      const fields = { epoch, rowKey, limit, withStates, ...rangeOf(request) };
      const question = create(ReadLinearizableRangeSchema, fields);
      const leftMs = Math.max(1, deadlineMs - clock.monotonicMs());
      const asked = await askInEpoch(this.#parts, node, "linearizableRange", question, leftMs);
      open.delete(node);
      if (asked.type === "answer") answers.set(node, asked.value);
      else reasons.push(`${node}: ${asked.reason}`);
      isOtherRing ||= "otherRing" in asked;
    };
    const untilAnswered = (withinMs: number): Promise<unknown> => {
      const prompt = Array.from(open, ([node, asked]) => peers.lateness.unlessLate(node, asked));
      return withinTime(timers, withinMs, prompt);
    };
    const teller = unasked[0]!;
    let hedgeMs = HEDGE_MS;
    while (unasked.length > 0 && !coversMajorities(writeGroups, open, n)) {
      const node = unasked.shift()!;
      open.set(node, ask(node, node === teller));
      hedgeMs = Math.max(hedgeMs, 2 * replicas.expectedLatencyMs(node));
    }
    const isArriving = (): boolean =>
      open.has(teller) && peers.lateness.isMoving(teller) && !peers.lateness.isLate(teller);
    do await untilAnswered(hedgeMs);
    while (isArriving());
    const isEnough = (): boolean => coversMajorities(writeGroups, answers, n);
    let keys = isEnough() ? mergeLists(answers, placement, n, request.reverse) : undefined;
    if (keys === undefined || keys.some(({ isOld }) => isOld)) {
      for (const node of unasked) open.set(node, ask(node, !answers.has(teller)));
      // Under the new ring, the prompt replicas are enough.
      const isVain = (): boolean =>
        isOtherRing && [...open.keys()].every((node) => peers.lateness.isLate(node));
      while (!isEnough() && open.size > 0 && !isVain())
        await peers.lateness.unless(isVain, Promise.race(open.values()));
      keys = isEnough() ? mergeLists(answers, placement, n, request.reverse) : undefined;
    }
    if (open.size > 0 && keys?.some(({ isOld }) => isOld)) {
      const leftMs = deadlineMs - clock.monotonicMs();
      const lastMs = Math.min(LAST_MS + peers.longestRoundTripMs, leftMs / 4);
      await untilAnswered(lastMs);
      keys = mergeLists(answers, placement, n, request.reverse);
    }
    const required = majorityOf(writeGroups[0]!, n);
    const { size } = answers;
    if (keys === undefined) {
      const detail = `too few replicas can answer: ${reasons.join("; ")}`;
      return {
        type: "failed",
        reason: "unreachable",
        required,
        received: size,
        detail,
        isOtherRing,
      };
    }
    const acknowledged = [...answers.keys()];
    return {
      keys,
      bound: nearestBound(answers, request.reverse),
      lookedAt: Math.max(...acknowledged.map((node) => answers.get(node)!.lookedAt)),
      receipt: {
        epoch,
        acknowledged,
        primaries: size,
        required,
        intersects: true,
        coordinator: self,
      },
    };
  }

  /** Reads the keys that the lists have left open, and looks through intents. */
  async #fill(
    { keys, bound, lookedAt, receipt }: Page,
    { limit = PAGE_ENTRIES.usual, keysOnly, countOnly }: GetRangeRequest,
    { rowKey: first, n }: LinearizableKey,
    reader: OpenKeyReader,
    deadlineMs: number,
  ): Promise<GetRangeResponse | Failure> {
    const { intents, clockCheck } = this.#parts;
    const nowMs = clockCheck.clusterMs;
    let failed: Failed | undefined;
    let isUnsettled = false;
    const open = keys.filter(
      ({ state }) => state === undefined || state.intent !== undefined || isExpired(state, nowMs),
    );
    await inLanes(open, LANES, async (each) => {
      if (failed !== undefined) return;
      const key = { rowKey: rowInGroup(first, each.key), n };
      const { state } = each;
      const read = await (state?.intent === undefined
        ? reader.read(key)
        : intents.lookThrough(key, { type: "ok", state, receipt }, { deadlineMs, isHasty: true }));
      if (read.type === "failed") failed = read;
      else each.state = read.state;
      isUnsettled ||= read.isUnsettled === true;
    });
    if (failed !== undefined) return failureOf(failed);
    const entries: RangeEntry[] = [];
    let bytes = 0;
    let next = bound;
    for (const { key, state } of keys) {
      if (state?.content === undefined) continue;
      if (entries.length === limit || bytes >= PAGE_BYTES_MAX) {
        next = entries.at(-1)!.key;
        break;
      }
      if (mayHaveExpired(state, clockCheck)) return expiryUnsure();
      entries.push(entryOf(key, state, keysOnly));
      bytes += key.length + (keysOnly ? 0 : state.content.value.length);
    }
    return {
      $typeName: "coterie.v1.GetRangeResponse",
      ...(countOnly ? counted(entries) : { entries }),
      next: next ?? NOTHING,
      lookedAt,
      receipt: receiptToWire(receipt),
      digest: NOTHING,
      linearizable: true,
      unsettled: isUnsettled || undefined,
    };
  }
}

type Answers = ReadonlyMap<NodeId, ReadLinearizableRangeResult>;

function nearestBound(answers: Answers, reverse: boolean): Uint8Array | undefined {
  const bounds = [...answers.values()].flatMap(({ bound }) => (bound ? [bound] : []));
  return bounds.sort(compareBytes).at(reverse ? -1 : 0);
}

/** The keys up to the nearest bound, without those that are certainly deleted. The answers are of a majority. */
function mergeLists(
  answers: Answers,
  placement: LinearizablePlacement,
  n: number,
  reverse: boolean,
): PageKey[] {
  const agreed = agreedKeys(answers, placement, n);
  if (agreed !== undefined) return agreed;
  const order = (a: Uint8Array, b: Uint8Array) =>
    reverse ? compareBytes(b, a) : compareBytes(a, b);
  const bound = nearestBound(answers, reverse);
  const lists = [...answers].map(([node, { index, states }]) => {
    return { node, keys: decodeListedKeys(index, states), at: 0 };
  });
  const merged: PageKey[] = [];
  for (;;) {
    let key: Uint8Array | undefined;
    for (const { keys, at } of lists) {
      const next = keys[at]?.key;
      if (next !== undefined && (key === undefined || order(next, key) < 0)) key = next;
    }
    if (key === undefined || (bound !== undefined && order(key, bound) > 0)) return merged;
    const held = new Map<NodeId, ListedKey | undefined>();
    for (const list of lists) {
      const next = list.keys[list.at];
      const isIt = next !== undefined && bytesEqual(next.key, key);
      held.set(list.node, isIt ? list.keys[list.at++] : undefined);
    }
    const judged = judge(key, held, placement, n);
    if (judged !== undefined) merged.push(judged);
  }
}

/** The usual case: all lists are equal, so they need no merge. Undefined if they differ, or rule 7 refuses a key. */
function agreedKeys(
  answers: Answers,
  { writeGroups, epoch }: LinearizablePlacement,
  n: number,
): PageKey[] | undefined {
  const lists = [...answers.values()];
  const { index, states } = lists.find((each) => each.states.length > 0) ?? lists[0]!;
  if (!lists.every((each) => bytesEqual(each.index, index))) return undefined;
  const keys = decodeListedKeys(index, states);
  const isReadable = ({ ballot }: ListedKey): boolean =>
    LINEARIZABLE_RULES.isReadable(writeGroups, answers, n, ballot, epoch);
  if (!keys.every(isReadable)) return undefined;
  return keys
    .filter(({ isGone }) => !isGone)
    .map(({ key, state }) => ({
      key,
      state: state.length > 0 ? readableLinearizableState(state) : undefined,
    }));
}

/** Undefined if the key is deleted. */
function judge(
  key: Uint8Array,
  held: ReadonlyMap<NodeId, ListedKey | undefined>,
  placement: LinearizablePlacement,
  n: number,
): PageKey | undefined {
  const chosen = chosenAmong(held, placement, n);
  if (typeof chosen === "string") return { key, state: undefined, isOld: chosen === "old" };
  if (chosen.isGone) return undefined;
  return {
    key,
    state: chosen.state.length > 0 ? readableLinearizableState(chosen.state) : undefined,
  };
}

/**
 * Applies rule 7 to a key that at least one of the replicas has listed. Returns a copy of the chosen state, with its
 * bytes if any has them. `old`: the ballot is of an older epoch, so the answers of all primaries may show more.
 */
export function chosenAmong(
  held: ReadonlyMap<NodeId, ListedKey | undefined>,
  placement: Pick<LinearizablePlacement, "epoch" | "writeGroups">,
  n: number,
): ListedKey | "old" | "open" {
  const ballots = new Map<NodeId, Ballot | undefined>();
  for (const [node, listed] of held) ballots.set(node, listed?.ballot);
  const dormant = { has: (node: NodeId) => held.get(node)?.hasPromised === false };
  const verdict = readVerdict(placement, n, ballots, dormant);
  if (verdict === undefined) return "open";
  const { isReadable: isChosen, ballot, needsAll: isOld } = verdict;
  const hasIt = (listed: ListedKey | undefined): listed is ListedKey =>
    listed !== undefined && compareBallots(listed.ballot, ballot!) === 0;
  if (!isChosen) return isOld ? "old" : "open";
  const copies = [...held.values()].filter(hasIt);
  return copies.find(({ state }) => state.length > 0) ?? copies[0]!;
}
