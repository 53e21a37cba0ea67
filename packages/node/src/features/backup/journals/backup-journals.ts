import { clone } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { nodesInWords } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import {
  create,
  type JournalProgress,
  JournalProgress_JournalSchema,
  type JournalProgress_Node,
  JournalProgress_NodeSchema,
  JournalProgressSchema,
  type ReadLeasedJournalResult,
  ReadLeasedJournalSchema,
  ReadLeasedJournal_Step as Step,
} from "@coterie/wire";
import type { CoreWith } from "../../../cluster/core/core.ts";
import { askInEpoch } from "../../../cluster/ring/installed/ask-in-epoch.ts";
import { entriesIn, type JournalEntry, type Source } from "../../feed/journal-round.ts";
import { isNotNow, type NotNow, notNow } from "../common/setback.ts";
import { RECOVERING } from "../scan/merged-rows.ts";

export type BackupJournalsParts = CoreWith<"peers" | "ringGossip" | "replicas" | "cluster">;

export interface Lease {
  readonly follower: string;
  readonly leaseMs: number;
  /** The follower will not return to an earlier cursor. */
  readonly stored: boolean;
  /** The first time of the last whole mark that it has stored. 0: not known. */
  readonly markMs: number;
}

export interface JournalsQuestion {
  readonly lease: Lease;
  readonly linearizable: boolean;
  /** Default: read entries. */
  readonly step?: Step;
  readonly progress?: JournalProgress | undefined;
  /** About how many keys the entries are to name. */
  readonly keys?: number;
  /** By the id of a journal: the entries after this position will be needed again. */
  readonly keptAfter?: ReadonlyMap<number, number>;
  /** By the id of a journal: read from this position, and not from that of `progress`. */
  readonly readAfter?: ReadonlyMap<number, number>;
}

/** A node that takes longer is left out of this round. */
const TIMEOUT_MS = 2_000;
const ENTRIES_MIN = 256;
export const BEGINS_ANEW = "its journal begins anew";

/**
 * Asks all members for their journals, which renews the lease. Nodes that hand their hints over to others are asked
 * first, so that a hint on its way is seen at one end.
 */
export async function askBackupJournals(
  parts: BackupJournalsParts,
  question: JournalsQuestion,
): Promise<BackupRound> {
  const { self, cluster, peers, replicas } = parts;
  const { lease, linearizable, step = Step.UNSPECIFIED, keys = 0, keptAfter, readAfter } = question;
  const { progress = create(JournalProgressSchema) } = question;
  const { ring } = cluster;
  const owners = oldAndNewOwners(ring.record);
  const share = Math.min(1, (3 * ring.regions.length) / owners.length);
  const answers = new Map<NodeId, ReadLeasedJournalResult | NotNow>();
  const ask = async (node: NodeId): Promise<ReadLeasedJournalResult | NotNow> => {
    if (replicas.isDown(node)) return notNow("it does not answer");
    const { journals = [], broken = [] } = progress.nodes.find(({ id }) => id === node) ?? {};
    const request = create(ReadLeasedJournalSchema, {
      epoch: ring.record.epoch,
      step,
      follower: lease.follower,
      leaseMs: lease.leaseMs,
      markMs: lease.markMs,
      linearizable,
      journals: journals.map(({ id }) => id),
      positions: journals.map(({ id, position }) => readAfter?.get(id) ?? position),
      stored: journals.map(({ id, position }) =>
        lease.stored ? Math.min(position, keptAfter?.get(id) ?? position) : 0,
      ),
      broken,
      limit: keys === 0 ? 0 : Math.max(ENTRIES_MIN, Math.ceil(keys * share)),
    });
    let asked = await askInEpoch(parts, node, "leasedJournal", request, TIMEOUT_MS);
    if ("otherRing" in asked)
      asked = await askInEpoch(parts, node, "leasedJournal", request, TIMEOUT_MS);
    return asked.type === "answer" ? asked.value : notNow(asked.reason);
  };
  const nodes = [...new Set([...owners, self, ...peers.up()])];
  for (const keepsHints of [false, true]) {
    const group = nodes.filter((node) => ring.mayKeepHints(node) === keepsHints);
    const results = await Promise.all(group.map(ask));
    for (const [at, node] of group.entries()) answers.set(node, results[at]!);
  }
  return new BackupRound(ring, progress, answers, step === Step.BEGIN);
}

/**
 * What the members have answered under one ring, and what follows from it for a follower. Pure.
 *
 * A *goal* is where all journals ended at one moment. A write that was acknowledged before that moment has an entry
 * before the goal in each node that has confirmed it.
 *
 * A *witness* is a node that was an owner at the last mark. Each row that the backup has was on witnesses then, and a
 * row cannot leave a disk without an entry. So a delete goes unnoticed only if N witnesses of each region lose entries.
 *
 * A *late* witness had no journal at the first cursor. It may have missed deletes, but never alone, because the base
 * has no key that only late ones know (`EarlyJournals`).
 */
export class BackupRound {
  readonly ring: RingView;
  /** The nodes that have answered. */
  readonly answers = new Map<NodeId, ReadLeasedJournalResult>();
  /** The owners that are silent, recover or lack a journal, each with the reason as a clause. */
  readonly unread = new Map<NodeId, string>();
  /** The journals that can be read. Whoever delivers an entry sets the `position` of its source. */
  sources: Source[] = [];
  /** Each journal's entries are in its own order. All journals advance alike, so none of them delays a mark. */
  entries: readonly JournalEntry[];
  readonly #progress: JournalProgress;

  constructor(
    ring: RingView,
    from: JournalProgress,
    answers: ReadonlyMap<NodeId, ReadLeasedJournalResult | NotNow>,
    isFirst: boolean,
  ) {
    this.ring = ring;
    const progress = clone(JournalProgressSchema, from);
    this.#progress = progress;
    for (const [id, answer] of answers) {
      let node = progress.nodes.find((each) => each.id === id);
      node ??= progress.nodes[progress.nodes.push(create(JournalProgress_NodeSchema, { id })) - 1]!;
      if (!isNotNow(answer)) this.#add(node, answer);
      if (!ring.isOldOrNewOwner(id)) continue;
      if (isFirst) {
        node.witnessIn = ring.regionOf(id);
        node.isLate = !hasJournals(node);
      }
      if (isNotNow(answer)) this.unread.set(id, answer.reason);
      else if (answer.pages.some(({ recovering }) => recovering)) this.unread.set(id, RECOVERING);
    }
    const isGone = ({ id }: JournalProgress_Node): boolean =>
      !ring.isOldOrNewOwner(id) && !this.answers.has(id);
    for (const node of progress.nodes.filter(isGone))
      node.isLost ||= node.witnessIn !== undefined && node.journals.length > 0;
    progress.nodes = progress.nodes.filter((node) => !isGone(node) || node.isLost || node.isLate);
    const placed = this.sources.flatMap((source) =>
      entriesIn(source).map((entry, at, all) => ({ entry, place: (at + 1) / all.length })),
    );
    this.entries = placed.sort((a, b) => a.place - b.place).map(({ entry }) => entry);
    // A row from such a node could leave its disk without an entry. The next question begins its journal.
    for (const { id, broken } of progress.nodes)
      if (broken.length > 0 && this.answers.has(id)) this.leaveOut(id, BEGINS_ANEW);
  }

  /** The progress after the entries that were delivered. */
  get progress(): JournalProgress {
    const positions = new Map(this.sources.map(({ page, position }) => [page.journal, position]));
    for (const journal of this.#progress.nodes.flatMap(({ journals }) => journals))
      journal.position = Math.max(journal.position, positions.get(journal.id) ?? 0);
    return this.#progress;
  }

  /** Moves each journal past these entries, up to its first one that has to wait for a later page. */
  pass(entries: readonly JournalEntry[], mustWait: (entry: JournalEntry) => boolean): void {
    const stopped = new Set<Source>();
    for (const entry of entries) {
      if (mustWait(entry)) stopped.add(entry.source);
      if (!stopped.has(entry.source)) entry.source.position = entry.position;
    }
  }

  /** Treats a node as if it had not answered. */
  leaveOut(node: NodeId, reason: string): void {
    this.answers.delete(node);
    if (this.ring.isOldOrNewOwner(node)) this.unread.set(node, reason);
    this.sources = this.sources.filter((source) => source.node !== node);
    this.entries = this.entries.filter(({ source }) => source.node !== node);
  }

  get witnesses(): JournalProgress_Node[] {
    return this.#progress.nodes.filter(({ witnessIn }) => witnessIn !== undefined);
  }

  addWitnesses(nodes: readonly NodeId[]): void {
    for (const node of this.#progress.nodes)
      if (nodes.includes(node.id)) node.witnessIn ??= this.ring.regionOf(node.id);
  }

  /** What has happened to the witnesses, for a cursor that expires. */
  get losses(): string {
    const lost = this.witnesses.filter(({ isLost }) => isLost).map(({ id }) => id);
    const late = this.witnesses.filter(({ isLate }) => isLate).map(({ id }) => id);
    const clauses = [
      lost.length > 0
        ? `unread changes are gone at ${nodesInWords(lost)}, because the lease was over, disks were lost or nodes were removed`
        : "the ring has changed",
    ];
    if (late.length > 0) clauses.push(`${nodesInWords(late)} did not answer when the backup began`);
    return clauses.join(", and ");
  }

  /** Whether a delete in a bucket with this N may be known only to lost journals and to those of these nodes. */
  mayMissDeletes(n: number, unread: readonly NodeId[]): boolean {
    const { witnesses } = this;
    const isMissed = ({ id, isLost, journals }: JournalProgress_Node): boolean =>
      isLost || (journals.length > 0 && unread.includes(id));
    if (!witnesses.some(isMissed)) return false;
    return witnesses.every(({ witnessIn: region }) => {
      const group = witnesses.filter(({ witnessIn }) => witnessIn === region);
      const blind = group.filter((node) => node.isLate || isMissed(node));
      return blind.length >= Math.min(n, group.length);
    });
  }

  /** Makes the present ends of the journals the goal. `askedMs` is a time before this round began. */
  setGoal(askedMs: number): void {
    this.#progress.goalMs = askedMs;
    for (const node of this.#progress.nodes) {
      const pages = this.answers.get(node.id)?.pages ?? [];
      for (const journal of node.journals)
        journal.goal = pages.find((page) => page.journal === journal.id)?.end;
      const isWhole = node.broken.length === 0 && pages.every(({ end }) => end !== undefined);
      node.whyUnread = this.unread.get(node.id) ?? (isWhole ? "" : BEGINS_ANEW);
    }
  }

  /**
   * The owners that do not vouch for the goal. `slow` ones will, when more of their entries are delivered. For the
   * others, `unread` has the reason.
   */
  get missing(): { unread: Map<NodeId, string>; slow: NodeId[] } {
    const unread = new Map<NodeId, string>();
    const slow: NodeId[] = [];
    for (const node of this.progress.nodes) {
      const { id, journals, whyUnread } = node;
      if (whyUnread === "" && hasGoal(node)) {
        if (journals.every(({ position, goal }) => position >= goal!)) continue;
        if (this.answers.has(id)) {
          slow.push(id);
          continue;
        }
      }
      if (this.ring.isOldOrNewOwner(id))
        unread.set(id, whyUnread || (this.unread.get(id) ?? BEGINS_ANEW));
    }
    return { unread, slow };
  }

  /** A mark has reached the goal. If it vouches for all deletes, the present owners are the witnesses from now on. */
  endGoal(vouchesForDeletes: boolean): void {
    this.#progress.goalMs = 0;
    const { nodes } = this.#progress;
    // A journal that has begun after the goal lacks the deletes between.
    const behind = nodes.filter((node) => !hasGoal(node) && this.ring.isOldOrNewOwner(node.id));
    // Nodes that have left stay witnesses until their successors are.
    const lacksSuccessors = behind.some(({ witnessIn }) => witnessIn === undefined);
    for (const node of vouchesForDeletes ? nodes : []) {
      if (behind.includes(node) || (lacksSuccessors && !this.ring.isOldOrNewOwner(node.id)))
        continue;
      node.isLost = false;
      node.isLate = false;
      node.witnessIn = this.ring.regionOf(node.id);
    }
  }

  #add(node: JournalProgress_Node, answer: ReadLeasedJournalResult): void {
    this.answers.set(node.id, answer);
    const before = node.journals;
    node.journals = [];
    node.broken = [];
    for (const page of answer.pages) {
      const { journal: id, after, gap } = page;
      const known = before.find((each) => each.id === id);
      if (gap !== "") {
        node.broken.push(id);
        continue;
      }
      node.journals.push(known ?? create(JournalProgress_JournalSchema, { id, position: after }));
      this.sources.push({ node: node.id, page, position: after, end: after });
    }
    if (node.witnessIn !== undefined)
      node.isLost ||= before.some((journal) => !node.journals.includes(journal));
  }
}

function hasJournals({ journals, broken }: JournalProgress_Node): boolean {
  return journals.length > 0 && broken.length === 0;
}

function hasGoal(node: JournalProgress_Node): boolean {
  return hasJournals(node) && node.journals.every(({ goal }) => goal !== undefined);
}
