import type { MessageInitShape } from "@bufbuild/protobuf";
import {
  encodeUtf8,
  fraction,
  type NodeId,
  type RowKey,
  randomBytes,
  sleep,
  toHex,
} from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { type Layout, layoutName } from "@coterie/hash-ring/internal";
import { paced } from "@coterie/quorum/internal";
import { bucketIdOf, bucketIdsOf } from "@coterie/shard-engine";
import {
  type BackupRow,
  BackupRowSchema,
  type Cut,
  CutSchema,
  create,
  HoldAcceptsSchema,
  type JournalProgress,
  type LayoutProgress,
  LayoutProgressSchema,
  type LayoutProgress_Placement as Placement,
  LayoutProgress_PlacementSchema as PlacementSchema,
} from "@coterie/wire";
import { digestOfBytes } from "../../../cluster/buckets/catalog-slices.ts";
import type { CoreWith } from "../../../cluster/core/core.ts";
import type { LinearizableFeature } from "../../../linearizable/linearizable-feature.ts";
import type { JournalEntry } from "../../feed/journal-round.ts";
import type { Expired } from "../common/setback.ts";
import {
  askBackupJournals,
  type BackupJournalsParts,
  type BackupRound,
  BEGINS_ANEW,
  type Lease,
} from "../journals/backup-journals.ts";
import { asRow } from "../scan/linearizable-rows.ts";
import { type CutKey, CutKeys, CutLost } from "./cut-keys.ts";
import { askCut, holdFromNearby, Majorities } from "./hold-together.ts";

export type LayoutCutsParts = BackupJournalsParts &
  CoreWith<"clockCheck"> &
  Pick<LinearizableFeature, "registers" | "transactions">;

interface Target {
  readonly ring: RingView;
  readonly layout: Layout;
  readonly lease: Lease;
  /** As in `JournalsQuestion`. */
  readonly keptAfter: ReadonlyMap<number, number>;
}

/** How one try to take a cut begins. After `retry`, another try may do better. */
type Begun =
  { readonly type: "cut"; readonly cut: Cut } | { readonly type: "retry" } | LayoutPage | Expired;

interface LayoutPage {
  readonly type: "page";
  /** A row without versions says that the key is absent. */
  readonly rows: readonly BackupRow[];
  readonly progress: LayoutProgress;
}

/** The leases of the tries of one call. Writers wait for a whole lease only if the leader or a member stalls. */
const LEASES_MS = [80, 160, 320, 640];
/** This many entries are looked at to learn which buckets have changed. If there are more, all buckets are held. */
const LOOK_AHEAD_KEYS = 16_384;
const PAGE_KEYS = 1_000;
/** The keys that are looked up for a page had about this many bytes when they were written. */
const LOOKED_UP_BYTES = 2 << 20;
const RENEW_MS = 5_000;
/** A ring change takes three epochs. So the owners need six to become other ones, and the same again. */
const THERE_AND_BACK_EPOCHS = 6;

/**
 * Reads one page of the buckets of a layout, on the way to a cut. The journals name the keys, and the snapshots of one
 * moment have their states. `cut.ts` in packages/quorum has the rules.
 *
 * The cursor passes an entry only when its key cannot change without a later entry at a majority. So the pages of a cut
 * that is lost halfway stay valid, and the next cut goes on behind them. Nobody has to remember anything else.
 */
export class LayoutCuts {
  readonly #parts: LayoutCutsParts;
  readonly #target: Target;
  /** The ring of the layout's home. */
  readonly #home: RingView;
  /** The buckets of the layout, by `bucketIdOf`. */
  readonly #buckets = new Map<string, { readonly name: string; readonly generation: number }>();
  /** The nodes that could not be used in this call, each with the reason as a clause. */
  readonly #gaps = new Map<NodeId, string>();

  constructor(parts: LayoutCutsParts, target: Target) {
    this.#parts = parts;
    this.#target = target;
    const { ring, layout } = target;
    this.#home = ring.atHome(layout.home);
    for (const { name, generation = 0, ...rest } of ring.record.linearizable ?? []) {
      if (layoutName(rest) !== layoutName(layout)) continue;
      for (const id of bucketIdsOf(name, generation)) this.#buckets.set(id, { name, generation });
    }
  }

  async read(from: LayoutProgress): Promise<LayoutPage | Expired> {
    const { cluster, timers, random } = this.#parts;
    const { epoch } = this.#target.ring.record;
    let open = from.open;
    if (open !== undefined && open.epoch !== epoch) open = this.#end(open);
    for (const leaseMs of LEASES_MS) {
      const begun: Begun = open ? { type: "cut", cut: open } : await this.#begin(from, leaseMs);
      const answer = begun.type === "cut" ? await this.#page(from, begun.cut) : begun;
      // The answers of a later ring may name buckets that this one lacks. The next call knows them.
      if (cluster.ring.record.epoch > epoch) {
        if (answer?.type === "page" && answer.progress.open) this.#end(answer.progress.open);
        return { type: "page", rows: [], progress: from };
      }
      if (answer !== undefined && answer.type !== "retry") return answer;
      open = undefined;
      // Writers catch up, and two backups do not meet again.
      await sleep(timers, leaseMs * (1 + fraction(random)));
    }
    return this.#withoutCut(from, from.journals!);
  }

  /** Takes a cut, unless none is needed or none can succeed. */
  async #begin(from: LayoutProgress, leaseMs: number): Promise<Begun> {
    const { clockCheck, random } = this.#parts;
    const { ring, layout, lease } = this.#target;
    const firstMs = Math.floor(clockCheck.earliestMs);
    const round = await this.#askJournals(from, LOOK_AHEAD_KEYS);
    const answering = [...round.answers.keys()];
    const witnesses = round.witnesses.map(({ id }) => id);
    if (!this.#knowsDeletes(from, round, witnesses))
      return { type: "expired", reason: round.losses };
    for (const [node, reason] of round.unread) this.#gaps.set(node, reason);
    const filled = answering.filter((node) =>
      round.answers.get(node)!.pages.every(({ end }) => end !== undefined),
    );
    // No writer waits for a cut that cannot succeed.
    if (!this.#areMajorities(filled) || !this.#knowsDeletes(from, round, answering)) {
      for (const node of answering) if (!filled.includes(node)) this.#gaps.set(node, BEGINS_ANEW);
      return this.#withoutCut(from, round.progress);
    }

    const changed = new Set(
      round.entries.flatMap(({ rowKey }) => this.#buckets.get(bucketIdOf(rowKey))?.name ?? []),
    );
    const isRead = round.sources.every(({ page, end }) => end >= (page.end ?? end));
    const whole = filled.filter((node) => !round.unread.has(node));
    const knowsAllChanges = isRead && this.#areMajorities(whole);
    if (changed.size === 0 && (knowsAllChanges || !isRead)) {
      for (const source of round.sources) source.position = source.end;
      return knowsAllChanges
        ? this.#atCut(from, round, firstMs, [])
        : pageOf(from, [], { journals: round.progress });
    }

    // A node that has spoilt the last try is left out if the others can do without it.
    const reliable = answering.filter((node) => !this.#gaps.has(node) || round.unread.has(node));
    const nodes =
      this.#areMajorities(reliable) && this.#knowsDeletes(from, round, reliable)
        ? reliable
        : answering;
    const id = toHex(randomBytes(random, 16));
    const { epoch } = ring.record;
    const all = new Map([...this.#buckets.values()].map((bucket) => [bucket.name, bucket]));
    const buckets = [...all.values()].filter(({ name }) => !knowsAllChanges || changed.has(name));
    const journal = { epoch, follower: lease.follower, leaseMs: lease.leaseMs, linearizable: true };
    const hold = create(HoldAcceptsSchema, { buckets, leaseMs, journal });
    const members = await holdFromNearby(
      this.#parts,
      { ring: this.#home, n: layout.n },
      id,
      hold,
      nodes,
    );
    const cut = create(CutSchema, {
      id,
      epoch,
      members,
      firstMs,
      buckets: buckets.map(({ name }) => name),
    });
    const counting = members.filter(({ counts }) => counts);
    if (new Majorities(this.#home, layout.n, counting).areComplete) return { type: "cut", cut };
    this.#end(cut);
    // Replicas that recover will not be done at the next try.
    const isVain =
      members.length === nodes.length && !new Majorities(this.#home, layout.n, members).areComplete;
    if (isVain) return this.#withoutCut(from, round.progress);
    for (const node of leaseMs === LEASES_MS.at(-1) ? nodes : []) {
      if (!this.#gaps.has(node) && !counting.some((member) => member.node === node))
        this.#gaps.set(node, "it was too slow to stand still with the others");
    }
    return { type: "retry" };
  }

  /** Undefined if the cut is lost. */
  async #page(from: LayoutProgress, cut: Cut): Promise<LayoutPage | undefined> {
    const { n } = this.#target.layout;
    const round = await this.#askJournals(from, PAGE_KEYS);
    const members = cut.members.map(({ node }) => node);
    for (const node of [...round.answers.keys()])
      if (!members.includes(node)) round.leaveOut(node, "it has no snapshot");
    const ends = new Map(
      cut.members.flatMap(({ journals, ends }) => journals.map((id, at) => [id, ends[at]!])),
    );
    const entries = round.entries.filter(
      ({ source, position }) => position <= (ends.get(source.page.journal) ?? 0),
    );
    const due = lastEntries(entries).filter(({ rowKey }) => this.#buckets.has(bucketIdOf(rowKey)));
    // Another bucket was unchanged a moment before the hold. Its keys are left to the next cut.
    const wasHeld = ({ rowKey }: CutKey): boolean =>
      cut.buckets.includes(this.#buckets.get(bucketIdOf(rowKey))!.name);
    let keys: CutKey[];
    try {
      for (const { node, journals } of cut.members) {
        if (!journals.every((id) => round.sources.some(({ page }) => page.journal === id)))
          throw new CutLost(node, round.unread.get(node) ?? BEGINS_ANEW);
      }
      keys = await new CutKeys(this.#parts, this.#home, n, cut).read(rowsOf(due));
      await this.#renew(keys.filter((key) => key.mustRenew || !wasHeld(key)));
    } catch (error) {
      if (!(error instanceof CutLost)) throw error;
      this.#gaps.set(error.node, error.message);
      return this.#end(cut);
    }
    const read = new Set([...new Set(due.map(({ name }) => name))].slice(0, keys.length));
    const waiting = new Set(due.filter(({ name }) => !read.has(name)));
    round.pass(entries, (entry) => waiting.has(entry));
    // The backup keeps these rows even if the rest of the cut is lost.
    if (this.#isHomeNew(round)) round.addWitnesses(members);
    const rows = keys
      .filter(wasHeld)
      .map(({ rowKey, state }) =>
        create(BackupRowSchema, { row: rowKey, ...asRow({ rowKey }, state) }),
      );
    if (round.sources.some(({ page, position }) => position < ends.get(page.journal)!))
      return pageOf(from, rows, { journals: round.progress, open: cut });
    this.#end(cut);
    if (this.#knowsDeletes(from, round, members))
      return this.#atCut(from, round, cut.firstMs, rows);
    return pageOf(from, rows, { journals: round.progress });
  }

  #askJournals({ journals: progress }: LayoutProgress, keys: number): Promise<BackupRound> {
    const { lease, keptAfter } = this.#target;
    return askBackupJournals(this.#parts, { lease, linearizable: true, progress, keys, keptAfter });
  }

  /** Writes keys again, so that the next cut looks at them whichever replicas it reaches. Throws `CutLost`. */
  #renew(keys: readonly CutKey[]): Promise<void> {
    const { self, clock, registers, transactions } = this.#parts;
    return paced(keys, async ({ rowKey, state }) => {
      const key = { rowKey, n: this.#target.layout.n };
      const result = await registers.take(key, { type: "renew" }, clock.monotonicMs() + RENEW_MS);
      if (result.type === "failed")
        throw new CutLost(self, `it cannot decide a key (${result.detail})`);
      // The intent of a dead leader would cause one cut after the other.
      if (state?.intent !== undefined) void transactions.intents.cleanUp(key);
      return "bytes" in result ? result.bytes : 0;
    });
  }

  /**
   * Whether the journals of these nodes name each key of the backup that has been dropped since. At the last cut such a
   * key was on a majority of witnesses, and it cannot leave a disk without an entry.
   */
  #knowsDeletes(
    { placement }: LayoutProgress,
    round: BackupRound,
    nodes: readonly NodeId[],
  ): boolean {
    const { ring, layout } = this.#target;
    if (this.#isHomeNew(round)) return true;
    const witnesses = round.witnesses.filter(({ witnessIn }) => !this.#isElsewhere(witnessIn));
    const whole = witnesses.filter(({ isLost }) => !isLost);
    const late = whole.filter(({ isLate }) => isLate).map(({ id }) => id);
    // The base has keys of late primaries only if these share them with an early one.
    const mayShare = layout.n > 1 && witnesses.some(({ isLate }) => !isLate);
    const telling = whole
      .map(({ id }) => id)
      .filter((id) => nodes.includes(id) && !(mayShare && late.includes(id)));
    const majority = Math.min(witnesses.length, Math.floor(layout.n / 2) + 1);
    if (this.#buckets.size === 0 || witnesses.length - telling.length < majority) return true;
    const now = placementOf(ring, layout);
    if (placement?.owners !== now.owners) return false;
    if (now.epoch >= placement.epoch + THERE_AND_BACK_EPOCHS) return this.#areMajorities(telling);
    // The primaries have stayed, and a key is dropped only when each of them has its delete.
    const tells = (group: readonly NodeId[]): boolean =>
      group.some((id) => telling.includes(id)) || group.every((id) => late.includes(id));
    for (let partition = 0; partition < ring.record.partitions; partition++)
      if (!this.#home.writeGroups(partition, layout.n).every(tells)) return false;
    return true;
  }

  /** Whether the home has joined the cluster since the last cut. Then the backup has none of its keys yet. */
  #isHomeNew({ witnesses, ring }: BackupRound): boolean {
    // A new region may have taken the name that the home had at that cut.
    return witnesses.every(
      ({ id, witnessIn }) =>
        this.#isElsewhere(witnessIn) && this.#isElsewhere(ring.regionOf(id) ?? witnessIn),
    );
  }

  #isElsewhere(region: string | undefined): boolean {
    const { ring, layout } = this.#target;
    const { home = "all" } = layout;
    return home !== "all" && region !== home && ring.regions.includes(region!);
  }

  #areMajorities(nodes: readonly NodeId[]): boolean {
    const members = nodes.map((node) => ({ node, recovering: [] }));
    return (
      this.#buckets.size === 0 ||
      new Majorities(this.#home, this.#target.layout.n, members).areComplete
    );
  }

  #atCut(
    from: LayoutProgress,
    round: BackupRound,
    firstMs: number,
    rows: readonly BackupRow[],
  ): LayoutPage {
    round.setGoal(firstMs);
    round.endGoal(true);
    const placement = placementOf(this.#target.ring, this.#target.layout);
    const rest = { firstMs, isCut: true, gaps: Object.fromEntries(round.unread) };
    return pageOf(from, rows, { journals: round.progress, placement, rest });
  }

  #withoutCut(from: LayoutProgress, journals: JournalProgress): LayoutPage {
    const firstMs = Math.floor(this.#parts.clockCheck.earliestMs);
    return pageOf(from, [], {
      journals,
      rest: { firstMs, isCut: false, gaps: Object.fromEntries(this.#gaps) },
    });
  }

  #end({ id, members }: Cut): undefined {
    for (const { node } of members)
      void askCut(this.#parts, node, id, { case: "end", value: true });
  }
}

/** What decides which nodes have the keys of a layout. */
export function placementOf(ring: RingView, { home }: Layout): Placement {
  const { owners, next } = ring.atHome(home).record;
  const digest = digestOfBytes(encodeUtf8(JSON.stringify([owners, next])));
  return create(PlacementSchema, { owners: digest, epoch: ring.record.epoch });
}

function pageOf(
  { name, placement }: LayoutProgress,
  rows: readonly BackupRow[],
  progress: MessageInitShape<typeof LayoutProgressSchema> & { $typeName?: undefined },
): LayoutPage {
  return {
    type: "page",
    rows,
    progress: create(LayoutProgressSchema, { name, placement, ...progress }),
  };
}

/** The last entry of each key in each journal. So a large key that changes often is not sent for each change. */
function lastEntries(entries: readonly JournalEntry[]): JournalEntry[] {
  const last = new Map(
    entries.map((entry) => [`${entry.source.page.journal} ${entry.name}`, entry]),
  );
  const kept = new Set(last.values());
  return entries.filter((entry) => kept.has(entry));
}

/** The keys that the first entries name, each once. */
function rowsOf(entries: readonly JournalEntry[]): RowKey[] {
  const rows = new Map<string, RowKey>();
  let bytes = 0;
  for (const { name, rowKey, rowBytes } of entries) {
    if (rows.has(name)) continue;
    if (rows.size === PAGE_KEYS || bytes > LOOKED_UP_BYTES) break;
    rows.set(name, rowKey);
    bytes += rowBytes;
  }
  return [...rows.values()];
}
