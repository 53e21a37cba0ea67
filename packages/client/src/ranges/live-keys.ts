import { Backoff, type NodeId, sleep } from "@coterie/core";
import { BucketMode, type Bucket as WireBucket } from "@coterie/wire";
import { type CallQueue, READ } from "../attempts/call-queue.ts";
import { CoterieError } from "../coterie-error.ts";
import type { Topology } from "../links/topology.ts";
import { CONCURRENCY, mapConcurrently } from "../map-concurrently.ts";
import type { KvClient } from "../messages/kv-client.ts";
import type { ReadOptions } from "../options/call-options.ts";
import { checkBound, checkCallOptions } from "../options/option-checks.ts";
import { waitInTime } from "../time/call-time.ts";
import { type LiveKey, textOfKey } from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";
import { groupEntries, refuseOrder, type ScanParts } from "./group-range.ts";
import {
  compareListed,
  type EntriesOptions,
  type KeysOptions,
  type Listed,
  listedOf,
  RangeOfKeys,
} from "./key-range.ts";

export type { LiveKey };

/** Keys are listed in runs of partitions. This many runs are listed at the same time, ahead of the reader. */
const RUNS_AHEAD = 16;
/** Runs that are listed at the same time while they are long, or while their length is not known yet. */
const RUNS_AHEAD_MIN = 2;
/** A run should have about this many keys. In a large bucket a run is one partition, which limits the memory. */
const RUN_KEYS = 1024;
/**
 * The highest number of partitions in a run. So the runs that are listed at the same time share the work: a node also
 * looks at the rows of other buckets, which may be large.
 */
const RUN_PARTITIONS_MAX = 64;
/** Number of rows that a node looks at for one page. Nodes allow no more. */
const PAGE_ROWS = 1024;
/** If nodes and client know different rings, a run is listed again after this time. It doubles with each attempt. */
const RING_WAIT_MS = { first: 10, max: 500 };
/** How often a listing looks whether new connections have opened. */
const CONNECT_WAIT_MS = 10;

/**
 * Lists the live keys of a bucket with their reads. The keys of a partition are the union of what R of its primaries
 * list. So a key with W acknowledged copies is among them if R + W > N. Each key is then read like any other, with its
 * quorum, its context and its read repair. A key that is written or deleted meanwhile may be included or not. No key
 * comes twice. Nodes list a group only by its name, and its keys are read as a range.
 */
export async function* liveEntries(
  parts: ScanParts,
  options: EntriesOptions & { readonly keysOnly?: true },
  queue: CallQueue = parts.newQueue(options),
): AsyncGenerator<LiveKey & { readonly read: RawRead }, void, undefined> {
  const { bucket, group, kvClient, view, ready } = parts;
  const { concurrency = CONCURRENCY, signal } = options;
  checkCallOptions(options);
  checkBound("concurrency", concurrency, 1);
  if (group !== undefined && options.afterGroup !== undefined) {
    throw new CoterieError(
      "INVALID",
      "afterGroup is for a whole bucket: within a group, pass only `after`",
    );
  }
  if (group !== undefined) return yield* groupEntries(parts, group, options, queue);
  refuseOrder(options);
  const range = new RangeOfKeys(bucket, options);
  // N and R of the bucket say which nodes to ask. No node would notice if they were out of date, and keys were missed.
  // If no answer comes in time, the requests that follow say why.
  const limits = kvClient.sender.timeLeft(options)();
  await waitInTime(view.refreshWithin(limits.timeoutMs), limits, kvClient.sender, "").catch(
    () => {},
  );
  await ready(options, async () => {});
  const { r = 0 } = options;
  const n = view.topology.buckets.get(bucket)?.n ?? 3;
  if (r > n)
    throw new CoterieError(
      "INVALID",
      `r=${r} can never be met: bucket "${bucket}" keeps ${n} replicas of a key. Use 1 to ${n}`,
    );
  const { partitions } = view.topology;
  const runs = new Runs(range.firstPartition(partitions), partitions);
  const lists = mapConcurrently(
    runs,
    () => runs.ahead,
    async (run) => {
      const keys = await queue.run(() => keysInRun(parts, run, options));
      runs.learn(run.length, keys.length);
      return keys;
    },
  );
  // The first page of a group is read ahead like a key, so that many small groups do not wait for one another.
  const begin = async (listed: Listed) => {
    const { name, isGroup } = listed;
    if (!isGroup)
      return { name, read: await queue.run(() => kvClient.get(bucket, name, options), READ) };
    const rest = groupEntries(parts, name, { ...options, after: range.afterIn(listed) }, queue);
    return { name, first: await rest.next(), rest };
  };
  const begun = mapConcurrently(range.among(flatten(lists)), concurrency, begin, () => queue.end());
  for await (const { name, read, first, rest } of begun) {
    kvClient.sender.throwIfEnded(signal);
    const text = textOfKey(name);
    if (read !== undefined) {
      if (read.siblings.length > 0) yield { key: text, keyBytes: name, read };
      continue;
    }
    for (let next = first; !next.done; next = await rest.next()) {
      yield { group: text, groupBytes: name, ...next.value };
    }
  }
}

async function* flatten<T>(lists: AsyncIterable<readonly T[]>): AsyncGenerator<T> {
  for await (const list of lists) yield* list;
}

/** The partitions from `first` on, in order. The fewer keys the partitions have, the more of them are in a run. */
class Runs implements Iterable<readonly number[]> {
  readonly #first: number;
  readonly #partitions: number;
  #listed = 0;
  #keys = 0;

  constructor(first: number, partitions: number) {
    this.#first = first;
    this.#partitions = partitions;
  }

  /** Called when this many partitions were listed, with the number of their keys. */
  learn(partitions: number, keys: number): void {
    this.#listed += partitions;
    this.#keys += keys;
  }

  /**
   * The number of runs to list ahead: together they have the keys of `RUNS_AHEAD` full runs. So the memory does not
   * grow with the bucket.
   */
  get ahead(): number {
    if (this.#listed === 0) return RUNS_AHEAD_MIN;
    const runKeys = Math.max(RUN_KEYS, this.#keys / this.#listed);
    return Math.max(RUNS_AHEAD_MIN, Math.floor((RUNS_AHEAD * RUN_KEYS) / runKeys));
  }

  *[Symbol.iterator](): Generator<readonly number[]> {
    for (let first = this.#first; first < this.#partitions;) {
      const length = Math.min(this.#length(), this.#partitions - first);
      yield Array.from({ length }, (_, i) => first + i);
      first += length;
    }
  }

  #length(): number {
    if (this.#listed === 0) return 1;
    const fitting = Math.floor((RUN_KEYS * this.#listed) / Math.max(1, this.#keys));
    return Math.max(1, Math.min(fitting, RUN_PARTITIONS_MAX));
  }
}

/** A partition whose keys are listed by several of its primaries. */
interface Listing {
  readonly partition: number;
  readonly primaries: readonly NodeId[];
  /** How many of them must list it. */
  readonly required: number;
  /** Primaries that were not asked yet, the best first. */
  waiting: NodeId[];
  /** Primaries that have failed once while others were waiting. If they are asked again, they get the whole timeout. */
  readonly passedOver: NodeId[];
  readonly faults: string[];
  received: number;
  /** Whether one of them served under another ring than the one by which it was chosen. */
  isMoving: boolean;
  /** Set if one of the faults was only a lack of room. */
  overload?: CoterieError;
}

/**
 * Returns all keys that R primaries of each partition list. If nodes and client know different rings, the run begins
 * again. If it has lacked room, it fails as `OVERLOADED`, so that its queue starts it again.
 */
async function keysInRun(
  parts: ScanParts,
  run: readonly number[],
  options: ReadOptions,
): Promise<Listed[]> {
  const { kvClient, view } = parts;
  const left = kvClient.sender.timeLeft(options);
  const backoff = new Backoff(RING_WAIT_MS);
  for (;;) {
    const waitMs = backoff.nextMs();
    const { topology } = view;
    const listed = await keysUnder(topology, parts, run, options);
    if (Array.isArray(listed)) return listed;
    // The nodes that failed may have left the ring.
    if (view.topology.epoch > topology.epoch) continue;
    const { lacking } = listed;
    if (!lacking.isMoving || waitMs >= left().timeoutMs)
      throw lacking.overload ?? tooFew(lacking, topology.buckets.get(parts.bucket));
    await view.refreshAfter(waitMs);
  }
}

/**
 * Lists the keys of a run under one ring. A page counts only if its node served under that ring, because a node
 * that has lost a partition lists nothing. If a primary fails, the next one is asked. `lacking` is a partition that has
 * none left.
 */
async function keysUnder(
  topology: Topology,
  { bucket, kvClient, view }: ScanParts,
  run: readonly number[],
  options: ReadOptions,
): Promise<Listed[] | { readonly lacking: Listing }> {
  const keys = new Map<string, Listed>();
  const take = (name: Uint8Array, isGroup: boolean): void => {
    keys.set(String.fromCharCode(Number(isGroup), ...name), listedOf(bucket, name, isGroup));
  };
  const standIn = view.locality.standInFor(topology.reachOf(bucket, options) === "bound");
  const regions = options.regions === "each" ? topology.regions : [standIn ?? topology];
  let open: readonly Listing[] = regions.flatMap((region) =>
    run.map((partition) => ({
      partition,
      primaries: region.primariesOfPartition(bucket, partition),
      required: options.r ?? requiredOf(region, bucket, options),
      waiting: [...region.primariesOfPartition(bucket, partition)],
      passedOver: [],
      faults: [],
      received: 0,
      isMoving: false,
    })),
  );
  // A new client cannot tell yet which nodes are down. If it asked one of those, it would wait for its whole timeout.
  const { timeoutMs } = kvClient.sender.timeLeft(options)();
  for (let ms = 0; ms < timeoutMs && !options.signal?.aborted; ms += CONNECT_WAIT_MS) {
    const connecting = open.filter(({ waiting, required }) =>
      view.links.connectToEnough(waiting, required),
    );
    if (connecting.length === 0) break;
    await sleep(kvClient.sender.timers, CONNECT_WAIT_MS);
  }
  while (open.length > 0) {
    const asked = new Map<NodeId, Listing[]>();
    for (const listing of open) {
      // A node that has just died can still rank well, if another one relays the calls to it.
      const hasFailed = (node: NodeId): number => Number(listing.passedOver.includes(node));
      listing.waiting = view.links
        .rank(listing.waiting)
        .sort((a, b) => hasFailed(a) - hasFailed(b));
      const next = listing.waiting.splice(0, listing.required - listing.received);
      // To begin again under the new ring is quicker than to wait for a node that is late or down.
      const isHeldUp = listing.isMoving && next.some((node) => listing.passedOver.includes(node));
      if (next.length === 0 || isHeldUp) return { lacking: listing };
      for (const node of next) asked.set(node, [...(asked.get(node) ?? []), listing]);
    }
    await Promise.all(
      Array.from(asked, ([node, listings]) =>
        listAt(kvClient, bucket, node, topology.epoch, listings, options, take),
      ),
    );
    open = open.filter(({ received, required }) => received < required);
  }
  // A partition is a range of tokens, so this is also the order of partitions.
  return [...keys.values()].sort(compareListed);
}

function tooFew(
  { partition, primaries, required, faults, received }: Listing,
  bucket: WireBucket | undefined,
): CoterieError {
  const why = faults.length > 0 ? faults.join("; ") : "no other node stores them";
  const advice = [
    primaries.length < required ? 'add nodes with "coterie ring join"' : "go on when they are back",
    ...(bucket?.mode === BucketMode.LINEARIZABLE || required === 1 ? [] : ["ask with a smaller r"]),
  ];
  return new CoterieError(
    "UNAVAILABLE",
    `${received} of ${required} replicas listed the keys of partition ${partition} (${why}): ${advice.join(", or ")}`,
    { required, received },
  );
}

/**
 * Lets one node list the keys that it has of these partitions. The answer counts for those of which it knows that it
 * lacks nothing.
 */
async function listAt(
  kvClient: KvClient,
  bucket: string,
  node: NodeId,
  epoch: number,
  listings: readonly Listing[],
  options: ReadOptions,
  take: (name: Uint8Array, isGroup: boolean) => void,
): Promise<void> {
  const left = [...listings];
  for (let listing = left.shift(); listing !== undefined; listing = left.shift()) {
    const further = left.map(({ partition }) => partition);
    let from: Uint8Array = new Uint8Array(0);
    let complete = true;
    const givesWay =
      (listing.waiting.length > 0 || listing.isMoving) && !listing.passedOver.includes(node);
    try {
      do {
        const asked = { bucket, partition: listing.partition, from, further, limit: PAGE_ROWS };
        const page = await kvClient.listKeys(node, asked, options, givesWay);
        for (const key of page.keys) take(key, false);
        for (const group of page.groups) take(group, true);
        if (page.epoch !== epoch) {
          for (const each of [listing, ...left]) {
            each.isMoving = true;
            each.faults.push(`${node}: it serves under ring epoch ${page.epoch}, not ${epoch}`);
          }
          return;
        }
        complete &&= !page.recovering;
        from = page.next;
        for (const whole of left.splice(0, page.further)) whole.received++;
      } while (from.length > 0);
    } catch (error) {
      if (!(error instanceof CoterieError && error.retryable)) throw error;
      if (givesWay) listing.passedOver.push(node);
      else listing.faults.push(`${node}: ${error.message}`);
      if (!givesWay && error.code === "OVERLOADED") listing.overload = error;
      // The node may be down, so it is asked last.
      for (const { waiting } of givesWay ? [listing, ...left] : left) waiting.push(node);
      return;
    }
    if (complete) listing.received++;
    else listing.faults.push(`${node}: it may lack data, and is recovering`);
  }
}

/** The number of replicas that a node asks when it reads a key with these options. */
function requiredOf(topology: Topology, bucket: string, { level, strict }: ReadOptions): number {
  const known = topology.buckets.get(bucket);
  // Each node lists such a bucket from enough replicas. A region may have fewer nodes than their majority.
  if (topology.regions.length > 1 && known?.home === "all") return 1;
  // If there are fewer owners than a majority of N, all of them decide about a linearizable key.
  if (known?.mode === BucketMode.LINEARIZABLE) return Math.min(known.r, topology.ownerCount);
  const usual = Math.min(2, topology.ownerCount);
  const { n, r, rMin } = known ?? { n: Math.min(3, topology.ownerCount), r: usual, rMin: usual };
  switch (level) {
    case "one":
      return 1;
    case "quorum":
      return Math.floor(n / 2) + 1;
    case "all":
      return n;
    default:
      return strict ? Math.max(r, rMin) : r;
  }
}

/** Lists the live keys of a bucket without their values. */
export async function* liveKeys(
  parts: ScanParts,
  { limit = Number.POSITIVE_INFINITY, concurrency = CONCURRENCY, ...options }: KeysOptions,
): AsyncGenerator<LiveKey, void, undefined> {
  checkBound("limit", limit, 1);
  let left = limit;
  // A small page should not read ahead more keys than it returns.
  const reads = liveEntries(parts, {
    keysOnly: true,
    ...options,
    concurrency: Math.min(concurrency, limit),
  });
  for await (const { read: _, ...names } of reads) {
    yield names;
    if (--left === 0) return;
  }
}
