// One step of a query or a listing: it asks so many owners for their next entries that each partition has R answers.
import { bytesEqual, type NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { inAskingOrder } from "@coterie/quorum/internal";
import { isKeyOrder, type TermRange } from "@coterie/shard-engine";
import type { ReadIndex, ReadIndexResult } from "@coterie/wire";
import { Error_Code } from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";
import { askInEpoch } from "../../cluster/ring/installed/ask-in-epoch.ts";
import { withinTime } from "../../local/background/within-time.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import {
  type Entries,
  entriesIn,
  type HeldEntry,
  uniteEntries,
  withSurplus,
} from "../../local/wire/index-entries.ts";
import { type Coverage, coverageOf, type Need } from "./index-coverage.ts";
import type { IndexRead } from "./index-read.ts";
import { unindexedKey } from "./unindexed-key.ts";

export type IndexStepParts = CoreWith<"cluster" | "peers" | "ringGossip" | "replicas">;

export interface SteppedEntries {
  /** For each position in the order of the read, the entries that the owners have there. */
  readonly copies: readonly (readonly HeldEntry[])[];
  /** They are complete up to this position, which is included. Undefined: to the end of the range. */
  readonly bound: Uint8Array | undefined;
  /** The owners whose answers have counted. */
  readonly heard: readonly NodeId[];
}

/** An owner's answer, with the partitions for which it does not count. Or a clause that says why there is none. */
type Reply =
  | (ReadIndexResult & {
      readonly lacks: ReadonlySet<number>;
      readonly builtShare: number;
    })
  | string;

export interface Survey {
  readonly replies: ReadonlyMap<NodeId, Reply>;
  /** A query would succeed. */
  readonly isReady: boolean;
  /** How many copies of the bucket the owners that have answered hold together. */
  readonly copies: number;
}

/** An owner is slow after some times its recent latency, because a step reads many entries. */
const HEDGE = { factor: 3, msMin: 50 };
const RETRY_AFTER_MS = 200;
/** How long `hearAll` waits for the last owner, beside the way there. */
const LAST_MS = 250;
const NOTHING = new Uint8Array(0);

/** A step lives in one epoch, which each shard checks in its transaction, because former primaries drop their rows. */
export class IndexStep {
  readonly #parts: IndexStepParts;
  readonly #read: IndexRead;
  readonly #ring: RingView;
  readonly #coverage: Coverage;
  /** While each answer counts for all its partitions, those with the same primaries need no look of their own. */
  #needs: readonly Need[];
  readonly #awaited = new Map<NodeId, Promise<void>>();
  /** Awaited owners in whose place others are asked. */
  readonly #slow = new Set<NodeId>();
  /** Owners that had not answered when the time ran out. They may be healthy. */
  readonly #timedOut = new Set<NodeId>();
  readonly #replies = new Map<NodeId, Reply>();
  /** For each partition, the owner that was asked for the bodies of its rows. */
  readonly #tellers: (NodeId | undefined)[] = [];
  /** The owners whose answers are among the last entries. Later answers do not change those. */
  #heard: readonly NodeId[] = [];
  readonly #counted = new Map<number | readonly NodeId[], readonly NodeId[]>();

  /** `ring` is the view of the regions that count. */
  constructor(parts: IndexStepParts, read: IndexRead, ring: RingView) {
    this.#parts = parts;
    this.#read = read;
    this.#ring = ring;
    this.#coverage = coverageOf(ring, read.n, read.r);
    this.#needs = this.#coverage.distinctNeeds;
  }

  /** Reads about `wanted` entries from the start of the range. */
  async run(range: TermRange, wanted: number): Promise<SteppedEntries | Failure> {
    const { clock, timers, replicas } = this.#parts;
    for (;;) {
      const open = this.#needs.filter((need) => this.#answersFor(need) < need.required);
      if (open.length === 0) return this.#entries();
      const hopeless = open.find((need) => this.#isHopeless(need));
      const leftMs = this.#read.deadlineMs - clock.monotonicMs();
      if (hopeless !== undefined || leftMs < 1) return this.#failure(hopeless ?? open[0]!);
      for (const node of this.#choose(open))
        this.#awaited.set(node, this.#ask(node, range, wanted, leftMs));
      const prompt = [...this.#awaited.keys()].filter((node) => !this.#slow.has(node));
      // To begin again under the new ring is quicker than to wait for a slow owner.
      const isOutdated = this.#parts.cluster.ring.record.epoch > this.#ring.record.epoch;
      if (prompt.length === 0 && isOutdated) return this.#failure(open[0]!);
      const latencyMs = Math.max(0, ...prompt.map((node) => replicas.expectedLatencyMs(node)));
      const hedgeMs = Math.min(leftMs / 2, Math.max(HEDGE.msMin, HEDGE.factor * latencyMs));
      const next = Promise.race(this.#awaited.values()).then(() => true);
      const isLate = (node: NodeId): boolean => replicas.lateness.isLate(node);
      const news = replicas.lateness.unless(() => prompt.some(isLate), next);
      const [hasReply] = await withinTime(timers, prompt.length > 0 ? hedgeMs : leftMs, [news]);
      const isSilent = (node: NodeId): boolean => !replicas.lateness.isMoving(node);
      const slow = prompt.filter(prompt.some(isLate) || hasReply ? isLate : isSilent);
      for (const node of slow) this.#slow.add(node);
    }
  }

  /** After `run`: also asks the owners that were not needed, and waits a little for those that are not late. */
  async hearAll(range: TermRange, wanted: number): Promise<SteppedEntries | Failure> {
    const { clock, timers, peers, replicas } = this.#parts;
    const leftMs = this.#read.deadlineMs - clock.monotonicMs();
    for (const node of this.#coverage.partitionsOf.keys()) {
      if (
        leftMs >= 1 &&
        !this.#awaited.has(node) &&
        !this.#replies.has(node) &&
        !replicas.isDown(node)
      )
        this.#awaited.set(node, this.#ask(node, range, wanted, leftMs));
    }
    const prompt = Array.from(this.#awaited, ([node, asked]) =>
      peers.lateness.unlessLate(node, asked),
    );
    await withinTime(timers, Math.min(LAST_MS + peers.longestRoundTripMs, leftMs / 4), prompt);
    return this.#entries();
  }

  /**
   * The owners whose answers are among the last entries and count for a partition. One that has no entry at a position
   * up to the bound has no value there.
   */
  countedFor(partition: number): readonly NodeId[] {
    const primaries = this.#coverage.primariesOf[partition]!;
    const alike = this.#needs === this.#coverage.distinctNeeds ? primaries : partition;
    let counted = this.#counted.get(alike);
    if (counted !== undefined) return counted;
    counted = primaries.filter(
      (node) => this.#heard.includes(node) && this.#counts(node, partition),
    );
    this.#counted.set(alike, counted);
    return counted;
  }

  /** Asks all owners how far they are, and how much they hold. */
  async survey(): Promise<Survey> {
    const { needs, partitionsOf } = this.#coverage;
    const leftMs = this.#read.deadlineMs - this.#parts.clock.monotonicMs();
    const nothing = { from: new Uint8Array(0), to: new Uint8Array(0) };
    await Promise.all([...partitionsOf.keys()].map((node) => this.#ask(node, nothing, 0, leftMs)));
    const isReady = needs.every((need) => this.#answersFor(need) >= need.required);
    let heard = 0;
    for (const [node, { length }] of partitionsOf)
      if (typeof this.#replies.get(node) === "object") heard += length;
    return { replies: this.#replies, isReady, copies: heard / this.#ring.record.partitions };
  }

  get #isTimeOver(): boolean {
    return this.#read.deadlineMs - this.#parts.clock.monotonicMs() <= 1;
  }

  #counts(node: NodeId, partition: number): boolean {
    const reply = this.#replies.get(node);
    return typeof reply === "object" && !reply.lacks.has(partition);
  }

  #answersFor({ partition, primaries }: Need): number {
    let answers = 0;
    for (const node of primaries) if (this.#counts(node, partition)) answers++;
    return answers;
  }

  #isHopeless(need: Need): boolean {
    const unheard = need.primaries.filter((node) => !this.#replies.has(node));
    return this.#answersFor(need) + unheard.length < need.required;
  }

  /** As few further owners as will do if they answer. All partitions prefer the same ones: this node, then the fast. */
  #choose(open: readonly Need[]): ReadonlySet<NodeId> {
    const { replicas } = this.#parts;
    const { partitionsOf } = this.#coverage;
    const unasked = inAskingOrder(replicas, [...partitionsOf.keys()]).filter(
      (node) => !this.#awaited.has(node) && !this.#replies.has(node),
    );
    const chosen = new Set<NodeId>();
    const isExpected = (node: NodeId): boolean =>
      chosen.has(node) || (this.#awaited.has(node) && !this.#slow.has(node));
    for (const need of open) {
      let missing = need.required - this.#answersFor(need);
      for (const node of need.primaries) if (isExpected(node)) missing--;
      for (let i = 0; missing > 0 && i < unasked.length; i++) {
        if (chosen.has(unasked[i]!) || !need.primaries.includes(unasked[i]!)) continue;
        chosen.add(unasked[i]!);
        missing--;
      }
    }
    return chosen;
  }

  async #ask(node: NodeId, { from, to }: TermRange, wanted: number, leftMs: number): Promise<void> {
    const { index, n, reverse, view, expiredByMs, rows, keys, oneOfEachGroup = false } = this.#read;
    const { record } = this.#ring;
    const partitions = this.#coverage.partitionsOf.get(node)!;
    const request: ReadIndex = {
      $typeName: "coterie.v1.ReadIndex",
      epoch: record.epoch,
      bucket: index.bucket,
      generation: index.generation,
      linearizable: index.linearizable,
      fields: [...index.fields],
      n,
      partitions,
      from,
      to,
      reverse,
      limit: withSurplus(wanted, partitions.length / record.partitions),
      withSize: wanted === 0,
      secondFormat: true,
      view,
      expiredByMs,
      tells: rows && this.#tellsOf(node),
      withoutValues: rows === "heads",
      keyFrom: keys?.from ?? NOTHING,
      keyTo: keys?.to ?? NOTHING,
      oneOfEachGroup,
    };
    const ask = () => askInEpoch(this.#parts, node, "readIndex", request, Math.ceil(leftMs));
    let asked = await ask();
    if ("otherRing" in asked) asked = await ask();
    this.#awaited.delete(node);
    if (asked.type !== "answer" && this.#isTimeOver) this.#timedOut.add(node);
    if (asked.type !== "answer") return void this.#replies.set(node, asked.reason);
    const { unbuilt, recovering } = asked.value;
    const lacks = new Set([...unbuilt, ...recovering]);
    if (lacks.size > 0) this.#needs = this.#coverage.needs;
    const builtShare = 1 - unbuilt.length / partitions.length;
    this.#replies.set(node, { lacks, builtShare, ...asked.value });
  }

  /** An owner sends the bodies of each partition for which no other one is expected to. */
  #tellsOf(node: NodeId): Uint8Array {
    const tells = new Uint8Array(this.#ring.record.partitions);
    for (const partition of this.#coverage.partitionsOf.get(node)!) {
      const teller = this.#tellers[partition];
      const isExpected =
        teller !== undefined && this.#awaited.has(teller) && !this.#slow.has(teller);
      if (isExpected || (teller !== undefined && this.#counts(teller, partition))) continue;
      this.#tellers[partition] = node;
      tells[partition] = 1;
    }
    return tells;
  }

  #entries(): SteppedEntries | Failure {
    const heard: NodeId[] = [];
    const answers: Entries[] = [];
    for (const [node, reply] of this.#replies) {
      if (typeof reply === "string") continue;
      if (reply.tooManyAlike) return this.#cannotSort();
      if (reply.unindexedRow) return unindexedKey(this.#read.name, reply.unindexedRow);
      if (reply.lacks.size < this.#coverage.partitionsOf.get(node)!.length) heard.push(node);
      answers.push({ entries: entriesIn(reply, node), bound: reply.bound });
    }
    this.#heard = heard;
    this.#counted.clear();
    const { entries, bound } = uniteEntries(answers, this.#read.reverse);
    const copies: HeldEntry[][] = [];
    for (const entry of entries) {
      const last = copies.at(-1);
      if (last !== undefined && bytesEqual(last[0]!.position, entry.position)) last.push(entry);
      else copies.push([entry]);
    }
    return { copies, bound, heard };
  }

  #cannotSort(): Failure {
    const { name, index } = this.#read;
    const sentence = `index "${name}" of bucket "${index.bucket}" has too many different texts whose first kilobyte is the same, and cannot sort them: ask for one of them with "equals", or index a field that has the part in which they differ`;
    return failure(Error_Code.INVALID, sentence);
  }

  /** Explains one partition that lacks answers. If building would give it enough, the build is the reason. */
  #failure(need: Need): Failure {
    const { name, index } = this.#read;
    const { partition, primaries, required } = need;
    const isListing = isKeyOrder(index);
    const subject = `${isListing ? "" : `index "${name}" of `}bucket "${index.bucket}"`;
    const received = this.#answersFor(need);
    const shares: number[] = [];
    const causes: string[] = [];
    const unheard = primaries.filter(
      (node) => !this.#replies.has(node) || this.#timedOut.has(node),
    );
    for (const node of primaries.filter((each) => !this.#counts(each, partition))) {
      if (unheard.includes(node)) continue;
      const reply = this.#replies.get(node);
      const isBuilding = typeof reply === "object" && reply.unbuilt.includes(partition);
      if (isBuilding) shares.push(reply.builtShare);
      const lack = isBuilding
        ? `it ${isListing ? "orders its keys" : "builds the index"}`
        : "it is recovering, its data may be incomplete";
      causes.push(`${node}: ${typeof reply === "object" ? lack : reply}`);
    }
    const possible = received + unheard.length;
    if (shares.length > 0 && possible + shares.length >= required) {
      // That of the last replica which the query needs.
      const builtShare = shares.sort((a, b) => b - a)[Math.max(1, required - possible) - 1]!;
      const done = `about ${Math.floor(100 * builtShare)} % is done. Try again later`;
      const sentence = isListing
        ? `the nodes are still ordering the keys of ${subject}: ${done}`
        : `${subject} is not built yet: ${done}. "coterie bucket show ${index.bucket}" shows the progress`;
      return {
        ...failure(Error_Code.UNAVAILABLE, sentence, { retryAfterMs: RETRY_AFTER_MS }),
        builtShare,
      };
    }
    if (primaries.length < required) causes.push(`the ring has only ${primaries.length} owners`);
    const advice = this.#read.r === undefined || required === 1 ? "" : ", or ask for fewer answers";
    const needs = `a ${isListing ? "listing" : "query"} of ${subject} needs ${required} ${required === 1 ? "answer" : "answers"} for each partition`;
    const late = unheard.map((node) => `${node}: no answer in time`);
    const sentence =
      possible < required
        ? `${needs}, and at most ${possible} can come for partition ${partition} (${causes.join("; ")}). Try again when the nodes are back${advice}`
        : `${needs}, and partition ${partition} had ${received} when the time ran out (${[...causes, ...late].join("; ")}). Try again with a longer timeout. "coterie status" shows whether nodes are down`;
    return failure(Error_Code.UNAVAILABLE, sentence, { required, received });
  }
}
