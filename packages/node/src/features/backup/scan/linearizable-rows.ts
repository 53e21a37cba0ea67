import { type Ballot, compareBallots } from "@coterie/caspaxos";
import { compareBytes, type NodeId, type RowKey, toHex } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { type Layout, layoutName, layoutOfBucket, layoutsOf } from "@coterie/hash-ring/internal";
import type {
  LinearizableContent,
  LinearizableCoordinator,
  LinearizableKey,
  LinearizableState,
} from "@coterie/quorum";
import {
  decidingRowOf,
  isExpired,
  type Registers,
  readableLinearizableState,
  type Transactions,
} from "@coterie/quorum/internal";
import {
  coversMajorities,
  LINEARIZABLE_RULES,
  parseRowKey,
  partitionOfRow,
} from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { encodeVersions, isOfUndo } from "@coterie/versions";
import { create, type ScanLinearizableKeysResult, ScanLinearizableKeysSchema } from "@coterie/wire";
import { rowInGeneration } from "../../../cluster/buckets/bucket-of-row.ts";
import type { Core } from "../../../cluster/core/core.ts";
import type { Cluster } from "../../../cluster/peers/cluster.ts";
import { AS_TRANSFER } from "../../../cluster/peers/transfer-window.ts";
import { RowSizes } from "../../../cluster/replicas/row-sizes.ts";
import { type AskInEpochParts, askInEpoch } from "../../../cluster/ring/installed/ask-in-epoch.ts";
import type { LinearizableBuckets } from "../../../linearizable/linearizable-buckets.ts";
import { isNotNow, type NotNow, notNow } from "../common/setback.ts";
import type { EarlyJournals } from "./early-journals.ts";
import type { MergedRow } from "./merged-rows.ts";

export interface LinearizableRowsParts
  extends AskInEpochParts,
    Pick<Core, "self" | "clock" | "random"> {
  readonly cluster: Pick<Cluster, "ring">;
  readonly linearizableBuckets: Pick<LinearizableBuckets, "get" | "list">;
  readonly transferCoordinator: Pick<LinearizableCoordinator, "read" | "change">;
  readonly transactions: Pick<Transactions, "intents">;
  readonly registers: Pick<Registers, "take">;
}

interface LinearizablePage {
  readonly rows: readonly MergedRow[];
  /** Where the next page begins. Undefined if this one has all. */
  readonly next: Uint8Array | undefined;
  /** Buckets of which changes may be missing, because no majority of their primaries could be read. */
  readonly incompleteBuckets: readonly string[];
}

/** What is known of a partition while its keys are read. */
interface Reading {
  readonly partition: number;
  /** Where to stop. */
  readonly end: Uint8Array | undefined;
  /** Nodes that could not be read a moment ago. */
  readonly unread: Pick<ReadonlySet<NodeId>, "has">;
  /** Each `layoutName` whose keys cannot be read as by a client, because too many of their primaries are unread. */
  readonly lost: Set<string>;
  readonly base: Base | undefined;
}

/** The keys are read for a base, which cuts will bring up to date. */
export interface Base {
  /** That of the first cursor. */
  readonly epoch: number;
  readonly early: EarlyJournals;
  /** False for a plain backup. It does not wait for late journals, so it must learn which keys it lacks. */
  readonly isFollowed: boolean;
  /** The only bucket that is wanted. */
  readonly only: string | undefined;
  /** Brings the ring to a later epoch. */
  readonly leaveEpoch: () => Promise<NotNow | undefined>;
}

interface ListedKey extends LinearizableKey, Layout {
  /** The highest ballot among the replicas that were asked. `state` is empty unless one of them has sent it. */
  readonly newest: { readonly ballot: Ballot; state: Uint8Array };
  /** How many of these replicas have another ballot, or none. */
  others: number;
}

interface ListedKeys {
  readonly keys: readonly ListedKey[];
  /** Where the list continues. Undefined if no key follows. */
  readonly next: Uint8Array | undefined;
}

/** How long one key may take. Its calls are transfers, which end sooner if a replica does not answer. */
export const KEY_TIMEOUT_MS = 120_000;
const KEYS_AT_ONCE = 16;
/** An answer ends after about this many bytes. */
const PAGE_BYTES = 1 << 20;
/** An answer also ends after about this many keys, because deleted ones take time and no bytes. */
const KEYS_MAX = 4_096;
/** And after about this time, because each read of a key in another region takes a long round trip. */
export const PAGE_MS = 5_000;
/** In a backup, every value looks like one version. All of them have this actor, and their version is the counter. */
const ACTOR = "0000000000000001";

/**
 * The linearizable keys of a backup. Each one is read as by a client, so the backup has its value of some moment during
 * the backup, and its fence. A restore gives it a new, higher version.
 *
 * A base must also make sure that no key changes without an entry after its cursor (`cut.ts` in packages/quorum). A
 * proposal from before the cursor could do that. So the base asks all primaries, or else two in a later epoch, in which
 * no such proposal can be chosen. It saves a state on which they agree as it is, and renews any other key.
 */
export class LinearizableRows {
  readonly #parts: LinearizableRowsParts;
  readonly #rowSizes = new RowSizes(PAGE_BYTES / 4);

  constructor(parts: LinearizableRowsParts) {
    this.#parts = parts;
  }

  /**
   * The keys with a value or a fence from `from` on and before `end`, about as many as fit into an answer. If the nodes
   * in `unread` take their majority away, they are as the other replicas have them.
   */
  async read(
    partition: number,
    from: Uint8Array,
    end: Uint8Array | undefined,
    unread: Pick<ReadonlySet<NodeId>, "has">,
    base?: Base,
  ): Promise<LinearizablePage | NotNow> {
    const reading: Reading = { partition, end, unread, base, lost: new Set() };
    for (;;) {
      const { size } = reading.lost;
      const page = await this.#page(reading, from);
      // Keys that turn out to have no majority must be listed again, with their states.
      if (reading.lost.size === size) return page;
    }
  }

  async #page(reading: Reading, from: Uint8Array): Promise<LinearizablePage | NotNow> {
    const rows: MergedRow[] = [];
    let bytes = 0;
    let count = 0;
    let next: Uint8Array | undefined = from;
    const { clock } = this.#parts;
    const untilMs = clock.monotonicMs() + PAGE_MS;
    // Only as many keys are listed as are read now. A partition may have millions.
    while (
      next !== undefined &&
      bytes <= PAGE_BYTES &&
      count < KEYS_MAX &&
      clock.monotonicMs() < untilMs
    ) {
      const listed = await this.#list(reading, next);
      if (isNotNow(listed)) return listed;
      const { keys } = listed;
      let at = 0;
      while (at < keys.length && bytes <= PAGE_BYTES) {
        const batch = keys.slice(at, at + this.#rowSizes.rowsIn(PAGE_BYTES, KEYS_AT_ONCE));
        const read = await Promise.all(batch.map((key) => this.#valueOf(reading, key)));
        const bytesBefore = bytes;
        for (const each of read) {
          if (isNotNow(each)) return each;
          if (each === undefined) continue;
          rows.push(each);
          bytes += each.rowKey.length + each.versions.length;
        }
        this.#rowSizes.note(bytes - bytesBefore, batch.length);
        at += batch.length;
      }
      count += keys.length;
      next = keys[at]?.rowKey ?? listed.next;
    }
    const incomplete = this.#parts.linearizableBuckets
      .list()
      .filter((bucket) => reading.lost.has(layoutName(bucket)));
    return { rows, next, incompleteBuckets: incomplete.map(({ name }) => name) };
  }

  /** Undefined if there is nothing to save. */
  async #valueOf(reading: Reading, key: ListedKey): Promise<MergedRow | NotNow | undefined> {
    const { transferCoordinator, transactions, clock, cluster } = this.#parts;
    const only = reading.base?.only;
    if (only !== undefined && parseRowKey(key.rowKey).bucket !== only) return undefined;
    const { state } = key.newest;
    const listed = state.length === 0 ? undefined : readableLinearizableState(state);
    const isPlain =
      listed && key.others === 0 && !listed.intent && !isExpired(listed, clock.nowMs());
    if (isPlain || reading.lost.has(layoutName(key))) return asRow(key, listed);
    const untilMs = clock.monotonicMs() + KEY_TIMEOUT_MS;
    const stored =
      (await this.#renew(reading, key, untilMs)) ?? (await transferCoordinator.read(key, untilMs));
    if (stored.type === "failed")
      return this.#isLost(reading, key) ? undefined : notNow(stored.detail);
    const deciding = decidingRowOf(stored.state);
    const read =
      (deciding && (await this.#renew(reading, { rowKey: deciding, n: key.n }, untilMs))) ??
      (await transactions.intents.lookThrough(key, stored, { deadlineMs: untilMs }));
    if (read.type === "ok") return asRow(key, read.state);
    // The key's intent is decided in another partition. Without a majority there, the backup has the old value.
    const { firstRow = key.rowKey } = stored.state!.intent!.attempt;
    const partition = partitionOfRow(firstRow, cluster.ring.record.partitions);
    return this.#isLost({ ...reading, partition }, key) ? undefined : notNow(read.detail);
  }

  /** Makes the first cut look at a key. Undefined if that is done, or not needed. */
  async #renew({ base }: Reading, { rowKey, n }: LinearizableKey, untilMs: number) {
    const result =
      base && (await this.#parts.registers.take({ rowKey, n }, { type: "renew" }, untilMs));
    return result?.type === "failed" ? result : undefined;
  }

  /**
   * Lists the next keys before `end`. Asks enough replicas that one of them has each key. The list ends where the
   * first of them stopped, because behind that it may lack keys.
   */
  async #list(reading: Reading, from: Uint8Array): Promise<ListedKeys | NotNow> {
    const { partition, end, lost, base } = reading;
    // All replicas are asked in one epoch, because only together they have each key.
    const { ring } = this.#parts.cluster;
    const found = new Map<string, ListedKey>();
    let stop = end;
    for (const layout of layoutsOf(ring.record)) {
      if (base?.only !== undefined && layoutOfBucket(ring.record, base.only) !== layout) continue;
      if (base?.early.latePrimaries(ring.atHome(layout.home), partition, layout.n).length) {
        if (!base.isFollowed) this.#isLost(reading, layout);
        continue;
      }
      const isLost = lost.has(layoutName(layout));
      const { pages, obstacle, lacksPrimary } = await this.#scan(reading, ring, layout, from);
      if (obstacle !== undefined && (isLost || !this.#isLost(reading, layout)))
        return notNow(`too few replicas can list linearizable keys (${obstacle})`);
      if (lacksPrimary && obstacle === undefined) {
        const refused = await base!.leaveEpoch();
        if (refused === undefined) return this.#list(reading, from);
        const owners = ring.record.owners.map(({ id }) => id);
        if (2 * owners.filter((id) => reading.unread.has(id)).length < owners.length)
          return refused;
        lost.add(layoutName(layout));
      }
      for (const page of pages) {
        for (const { rowKey, ballot, state } of page.keys) {
          const id = toHex(rowKey);
          const other = found.get(id);
          const order = other === undefined ? 1 : compareBallots(ballot!, other.newest.ballot);
          if (order > 0)
            found.set(id, {
              rowKey,
              newest: { ballot: ballot!, state },
              others: pages.length - 1,
              ...layout,
            });
          if (order === 0) other!.others--;
          if (order === 0 && state.length > 0) other!.newest.state = state;
        }
        if (page.next.length > 0 && isBefore(page.next, stop)) stop = page.next.slice();
      }
    }
    const keys = [...found.values()].filter(({ rowKey }) => isBefore(rowKey, stop));
    keys.sort((a, b) => compareBytes(a.rowKey, b.rowKey));
    return { keys, next: stop === end ? undefined : stop };
  }

  /** Asks the primaries of a layout for a page. `lacksPrimary`: a base needs all of them, and cannot have that. */
  async #scan(
    { partition, unread, lost, base }: Reading,
    ring: RingView,
    layout: Layout,
    from: Uint8Array,
  ) {
    const { n, home } = layout;
    const { epoch, phase } = ring.record;
    const isLost = lost.has(layoutName(layout));
    const [all] = ring.atHome(home).readGroups(partition, n);
    // Nobody waits for a node that is known not to answer, unless it is needed.
    const primaries = all!.filter((id) => !unread.has(id));
    const needsAll = base !== undefined && epoch <= base.epoch && !isLost;
    const asksAll = isLost || (needsAll && primaries.length === all!.length);
    if (!asksAll) primaries.push(...all!.filter((id) => unread.has(id)));
    const needed = isLost ? primaries.length : LINEARIZABLE_RULES.sourcesNeeded(primaries, n);
    const pages: ScanLinearizableKeysResult[] = [];
    const obstacles: string[] = [];
    const ask = async (node: NodeId): Promise<void> => {
      // One replica sends the states of a base. If they are not known, keys are read one by one.
      const ballots = !isLost && (base === undefined || node !== primaries[0]);
      const scan = create(ScanLinearizableKeysSchema, { epoch, partition, n, home, from, ballots });
      const asked = await askInEpoch(this.#parts, node, "scanLinearizableKeys", scan, AS_TRANSFER);
      if (asked.type === "answer") pages.push(asked.value);
      else obstacles.push(`${node}: ${asked.reason}`);
    };
    const required = asksAll ? primaries.length : needed;
    const unasked = [...primaries];
    while (pages.length < required && unasked.length > 0)
      await Promise.all(unasked.splice(0, required - pages.length).map(ask));
    const lacksPrimary = needsAll && (pages.length < all!.length || phase !== "stable");
    return {
      pages,
      obstacle: pages.length < needed ? obstacles.join("; ") : undefined,
      lacksPrimary,
    };
  }

  /**
   * Called when keys of a layout could not be read. Without a majority of their primaries, trying again does not help
   * before these nodes are back. Then the backup can only have what the other replicas know.
   */
  #isLost({ partition, unread, lost }: Reading, layout: Layout): boolean {
    const groups = this.#parts.cluster.ring.atHome(layout.home).writeGroups(partition, layout.n);
    if (coversMajorities(groups, { has: (id) => !unread.has(id) }, layout.n)) return false;
    lost.add(layoutName(layout));
    return true;
  }
}

/** The key of a row from a backup, if its bucket is linearizable here. Throws `CodecError`. */
export function linearizableKeyOf(
  { linearizableBuckets }: LinearizableRowsParts,
  rowKey: RowKey,
): LinearizableKey | undefined {
  const bucket = linearizableBuckets.get(parseRowKey(rowKey).bucket);
  return bucket && { rowKey: rowInGeneration(rowKey, bucket.generation), n: bucket.n };
}

/** Without `end`, every row is before it. */
function isBefore(rowKey: RowKey, end: Uint8Array | undefined): boolean {
  return end === undefined || compareBytes(rowKey, end) < 0;
}

/** A key as backups have it. Undefined if there is nothing to save. */
export function asRow(
  { rowKey }: Pick<LinearizableKey, "rowKey">,
  state: LinearizableState | undefined,
): MergedRow | undefined {
  if (state === undefined) return undefined;
  const { content, fence } = state;
  if (content !== undefined) return { rowKey, fence, versions: asVersions(content, state) };
  if (fence === 0) return undefined;
  return {
    rowKey,
    fence,
    versions: encodeVersions({ context: IntervalClock.EMPTY, siblings: [] }),
  };
}

export function asVersions(
  { value, encoding, expiresAtMs, writtenAtMs }: LinearizableContent,
  { version, changes }: Pick<LinearizableState, "version" | "changes">,
): Uint8Array {
  const dot = { actor: ACTOR, counter: version };
  const timestamp = { wallMs: writtenAtMs, logical: 0 };
  // The id of an undo's write tells which earlier write it has brought back.
  const ofUndo = changes.find((change) => change.version === version && isOfUndo(change));
  const operationId = ofUndo?.operationId ?? version.toString(16).padStart(32, "0");
  const sibling = {
    dot,
    timestamp,
    operationId,
    tombstone: false,
    encoding,
    expiresAtMs,
    value,
  };
  return encodeVersions({ context: IntervalClock.EMPTY.add(dot), siblings: [sibling] });
}
