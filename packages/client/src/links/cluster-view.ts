import { create } from "@bufbuild/protobuf";
import { type NodeId, sleep, surplusKeys, type Timer } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import { STATUS } from "@coterie/peer-session";
import {
  type BucketMode,
  type ClientReply,
  Error_Code,
  GetTopologyRequestSchema,
} from "@coterie/wire";
import { CoterieError, type NodeRefusal } from "../coterie-error.ts";
import { AwakeTime } from "../time/awake-time.ts";
import { NodesClock } from "../time/nodes-clock.ts";
import { ADVICE_IF_SILENT, attemptsInWords, isSilence } from "./attempts-in-words.ts";
import { isClose, Locality, type LocalityOptions } from "./locality.ts";
import { MemberLinks, type MemberLinksOptions } from "./member-links.ts";
import type { NodeLink } from "./node-link.ts";
import type { Route } from "./topology.ts";
import { Topology } from "./topology.ts";
import { judge } from "./verdict.ts";
import { WriteFloor } from "./write-floor.ts";

export interface ClusterViewOptions extends LocalityOptions, MemberLinksOptions {
  /** Of so many buckets that the topology no longer names, the generation is remembered. */
  readonly tableSize: number;
}

/** One of the buckets that a name has had. Each drop begins a new generation, which may have another mode. */
export interface BucketGeneration {
  readonly generation: number;
  /** Undefined if this client has not heard of the bucket. */
  readonly mode: BucketMode | undefined;
}

const UNKNOWN_BUCKET: BucketGeneration = { generation: 0, mode: undefined };

/** Why a node did not say where keys are. */
interface TopologyFailure {
  readonly detail: string;
  readonly refusal?: NodeRefusal;
  /** The name of the error with which the node has answered. Undefined if no answer came. */
  readonly errorName?: string | undefined;
  /** Whether the node would say the same again. */
  readonly isFinal?: boolean;
}

/** Refusals of a whole client, which each later attempt would get as well. */
const FINAL = ["WRONG_CLUSTER", "FORBIDDEN"] as const;

/** Longer than any latency. It separates the groups of nodes in `candidates`. */
const TIER_MS = 1e12;
const REFRESH_MS = 2_000;
/** The time between refreshes without any sign of a change. Addresses may change while the ring stays the same. */
const REFRESH_EVERY_MS = 30_000;
/**
 * The time until the next refresh after one that failed, or after a lost connection. While a node stays away, this time
 * doubles, up to `REFRESH_EVERY_MS`.
 */
const REFRESH_SOON_MS = 500;
/** The pause before a node is asked again that could not say yet where keys are. */
const OPEN_AGAIN_MS = 200;

/** The cluster as this client sees it: the ring, and a session to each member of its region. */
export class ClusterView {
  readonly links: MemberLinks;
  readonly locality: Locality;
  readonly nodesClock: NodesClock;
  readonly floor: WriteFloor;
  readonly #options: ClusterViewOptions;
  /** Since when each link has had no session. */
  readonly #awaySinceMs = new WeakMap<NodeLink, number>();
  /** While the view opens: called if the node refuses this client. */
  readonly #onRefused = new Map<NodeLink, (silence: TopologyFailure) => void>();
  #topology: Topology | undefined;
  /**
   * They do not go back if the topology comes from a node that has missed a drop. The name that was heard of longest
   * ago comes first. Once that is forgotten, this client knows as little of it as a new one.
   */
  readonly #generations = new Map<string, BucketGeneration>();
  /** What reads have told since the last topology. */
  readonly #ttls = new Map<string, number>();
  #refreshing: Promise<boolean> | undefined;
  #timer: { readonly dueMs: number; readonly timer: Timer } | undefined;
  #closed = false;

  constructor(options: ClusterViewOptions) {
    this.#options = options;
    this.locality = new Locality(options);
    this.nodesClock = new NodesClock(options.clock);
    this.floor = new WriteFloor(options.clock);
    this.links = new MemberLinks(options, (link) => this.#onState(link));
  }

  /**
   * Resolves when the topology is known. Rejects if no seed has said it in time. Without `failFast`, a seed that has no
   * ring yet is asked again: it may be about to found its cluster or to join one. Only time in which this process
   * runs counts, because programs keep this promise and await it for each request.
   */
  async open(timeoutMs: number): Promise<void> {
    const links = [...this.links.all];
    const awake = new AwakeTime(this.#options);
    const asked = links.map(async (link) => {
      // A node that refuses this client would do so again, so there is no need to wait for further attempts.
      const refused = new Promise<TopologyFailure>((resolve) => this.#onRefused.set(link, resolve));
      const silence = await Promise.race([this.#askUntilKnown(link, timeoutMs, awake), refused]);
      if (silence !== undefined) throw silence;
    });
    try {
      await Promise.any(asked);
    } catch (error) {
      const silences = (error as AggregateError).errors as readonly TopologyFailure[];
      const refusedWith = (code: Error_Code): boolean =>
        links.some((link) => link.refusal === code) ||
        silences.some((silence) => silence.refusal?.code === Error_Code[code]);
      const refusal = silences.find((silence) => silence.refusal !== undefined)?.refusal;
      const attempts = links.map(({ address }, index) => {
        const { detail: reason, errorName } = silences[index]!;
        return { address, reason, refusal: errorName };
      });
      const isSilent = attempts.every(isSilence);
      const advice = isSilent ? ` (${ADVICE_IF_SILENT})` : "";
      throw new CoterieError(
        FINAL.find((code) => refusedWith(Error_Code[code])) ?? "UNAVAILABLE",
        `${attemptsInWords(attempts)}${advice}`,
        { refusal },
      );
    } finally {
      awake.stop();
      this.#onRefused.clear();
    }
    this.locality.check(this.topology);
  }

  get topology(): Topology {
    if (this.#topology === undefined) throw new Error("the view was used before it was open");
    return this.#topology;
  }

  /** To be asked for each attempt, because keys may have moved. */
  primariesOf({ bucket = "", token }: Route): readonly NodeId[] {
    return token === undefined ? [] : this.topology.primaries(bucket, token);
  }

  /**
   * The members to which a call can go, the best first: the healthy ones, those that are avoided or have asked for a
   * pause, the late ones, and those without a session. In each group, primaries come first, and of the healthy ones the
   * near ones. If no primary is healthy, the first healthy owner will coordinate the request, so it is asked first.
   * `inRingOrder`: ask that owner first in any case, so that all clients choose the same one.
   */
  candidates(route: Route, inRingOrder = false): NodeLink[] {
    const { token, bucket = "" } = route;
    const isBound = route.reach === "bound";
    const ranked = [...(this.locality.linksFor(isBound) ?? this.links.usable)];
    // To know the primaries, the whole ring must be computed. A command that asks one node does without.
    if (ranked.length <= 1) return ranked;
    const primaries = this.primariesOf(route);
    const lot = token?.high ?? this.links.judge.drawLot();
    const monotonicMs = this.#options.clock.monotonicMs();
    const keepsToNode = ranked.length >= 2 * primaries.length && this.links.isBusy;
    // Sorts by insertion, because the lists are short and each call needs one.
    const costs = new Array<number>(ranked.length);
    let healthyPrimaries = 0;
    let hasDistant = false;
    for (let i = 0; i < ranked.length; i++) {
      const link = ranked[i]!;
      const isPrimary = link.nodeId !== undefined && primaries.includes(link.nodeId);
      const tier = 2 * link.health.status(lot, monotonicMs) + (isPrimary ? 0 : 1);
      const cost = tier * TIER_MS + link.costMs(bucket, monotonicMs, keepsToNode);
      if (cost < TIER_MS) healthyPrimaries++;
      if (cost < 2 * TIER_MS && !isClose(link)) {
        hasDistant = true;
        // The heartbeat that precedes a write on an idle link would cost a long round trip.
        if (cost < TIER_MS && !link.credits.isLimited) link.wake(monotonicMs);
      }
      let at = i;
      for (; at > 0 && costs[at - 1]! > cost; at--) {
        ranked[at] = ranked[at - 1]!;
        costs[at] = costs[at - 1]!;
      }
      ranked[at] = link;
      costs[at] = cost;
    }
    // Without healthy primaries, any healthy node will do.
    const best = healthyPrimaries || costs.filter((cost) => cost < 2 * TIER_MS).length;
    if (hasDistant) this.locality.preferNear(ranked, best, monotonicMs);
    this.locality.preferZone(ranked, healthyPrimaries, monotonicMs);
    if (token === undefined || (costs[0]! < TIER_MS && !inRingOrder)) return ranked;
    const owners = this.topology.preferenceList(bucket, token).map((id) => this.links.linkTo(id));
    const first = owners.find((link) => link?.health.status(lot, monotonicMs) === STATUS.healthy);
    return first === undefined ? ranked : [first, ...ranked.filter((link) => link !== first)];
  }

  /** The member of the own region to which a bridge relays the nth attempt of a call. Undefined for other links. */
  beyond(link: NodeLink, route: Route, nth: number): NodeId | undefined {
    if (!this.locality.isBridge(link)) return undefined;
    const { answering } = this.topology;
    const preferred = this.primariesOf(route).filter((id) => answering.includes(id));
    const nodes = preferred.length > 0 ? preferred : answering;
    return nodes[nth % nodes.length];
  }

  /**
   * Called when a call has failed at a link, with the code of the refusal. `isRelayed`: the call was for another node.
   * Returns whether the link is connecting again, perhaps to another node.
   */
  noticeRefusal(link: NodeLink, code: string | undefined, isRelayed: boolean): boolean {
    if (code === Error_Code[Error_Code.NOT_READY] && !isRelayed)
      return this.links.tryAnotherNode(link);
    // The topology says which nodes this one still reaches.
    if (this.#topology && (isRelayed || this.links.isGateway(link)))
      this.#refreshIn(REFRESH_SOON_MS);
    return false;
  }

  /** Called with the epoch in each reply. If it is higher than the known one, keys may have moved. */
  noticeEpoch(epoch: number): void {
    if (epoch > this.topology.epoch) void this.refresh();
  }

  noticeTtl(bucket: string, ttlMs: number): void {
    this.#ttls.set(bucket, ttlMs);
  }

  /** The time to live of a bucket, as of its last read. 0: it has none. */
  ttlOf(bucket: string): number {
    return this.#ttls.get(bucket) ?? this.topology.buckets.get(bucket)?.ttlMs ?? 0;
  }

  /** The latest generation of a bucket that this client has heard of. */
  generationOf(bucket: string): BucketGeneration {
    return this.#generations.get(bucket) ?? UNKNOWN_BUCKET;
  }

  /** Called with each reply for a key. Returns whether it is a refusal that names a generation above `asked`. */
  noticeDrop(bucket: string, asked: number, { body }: ClientReply): boolean {
    if (body.case !== "error") return false;
    const { generation = 0, mode } = body.value;
    if (generation <= asked) return false;
    if (mode !== undefined) this.#learnGeneration(bucket, { generation, mode });
    if (mode !== undefined || this.topology.buckets.has(bucket)) void this.refresh();
    return true;
  }

  #learnGeneration(bucket: string, { generation, mode }: BucketGeneration): void {
    const known = this.generationOf(bucket);
    this.#generations.delete(bucket);
    this.#generations.set(bucket, generation >= known.generation ? { generation, mode } : known);
  }

  /** Like `refresh`, but does not share one that began earlier. So it sees what this client has just changed. */
  async refreshAnew(): Promise<void> {
    await this.#refreshing;
    await this.refresh();
  }

  /** Asks where keys are now. Calls at the same time share one refresh. Resolves to false if no node answered. */
  refresh(): Promise<boolean> {
    this.#refreshing ??= this.#refresh().finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  /** Like `refresh`, for a client that has heard of this epoch. It passes over nodes that have an older ring. */
  async refreshTo(epoch: number): Promise<void> {
    await this.refresh();
    for (const link of this.candidates({}))
      if (this.topology.epoch < epoch) await this.#askUnlessLate(link);
  }

  /** Like `refresh`, but begins again while there is time, unless the client fails fast or is shut out. */
  async refreshWithin(timeoutMs: number): Promise<boolean> {
    const { clock, timers, failFast } = this.#options;
    const endMs = clock.monotonicMs() + timeoutMs;
    while (!(await this.refresh())) {
      const isOver = this.#closed || clock.monotonicMs() + OPEN_AGAIN_MS >= endMs;
      if (isOver || failFast || this.links.whyForbidden !== undefined) return false;
      await sleep(timers, OPEN_AGAIN_MS);
    }
    return true;
  }

  /** Asks the nodes for their time. Resolves to false if none has answered. */
  async learnTime(timeoutMs: number): Promise<boolean> {
    // A refresh that is under way may have asked before this machine slept.
    const hasAnswer = await this.refreshWithin(timeoutMs);
    return hasAnswer && (!this.nodesClock.now().isVague || this.refreshWithin(timeoutMs));
  }

  /** Refreshes after a pause, because nodes need a moment to hear of a ring change. */
  async refreshAfter(delayMs: number): Promise<void> {
    await sleep(this.#options.timers, delayMs);
    await this.refresh();
  }

  close(): void {
    this.#closed = true;
    this.#timer?.timer.cancel();
    this.links.close();
  }

  async #refresh(): Promise<boolean> {
    // Any region can say that the own one has moved or left, so the others come last.
    const links = [...new Set([...this.candidates({}), ...this.links.usable])];
    for (const link of links) {
      if (await this.#askUnlessLate(link)) return true;
      if (this.#closed) return false;
    }
    // Every member may have a new address. So the seeds are asked without delay.
    this.links.connectToSeeds();
    this.#refreshIn(REFRESH_SOON_MS);
    return false;
  }

  /** Returns whether the answer of the node was used, before the node was found late. */
  #askUnlessLate(link: NodeLink): Promise<boolean> {
    const { onLate } = this.links;
    let look: () => void;
    return new Promise<boolean>((resolve, reject) => {
      look = () => link.health.isLate && resolve(false);
      // A node that is late already is the last hope.
      if (link.isPrompt) onLate.add(look);
      this.#ask(link, REFRESH_MS).then((failure) => resolve(failure === undefined), reject);
    }).finally(() => onLate.delete(look));
  }

  /** Asks one node again and again. Undefined if its answer was used. */
  async #askUntilKnown(
    link: NodeLink,
    timeoutMs: number,
    awake: AwakeTime,
  ): Promise<TopologyFailure | undefined> {
    const { timers, failFast } = this.#options;
    let reason: TopologyFailure | undefined;
    for (let leftMs = timeoutMs; ; leftMs = timeoutMs - awake.elapsedMs) {
      const { freezes } = awake;
      const failure = await this.#ask(link, leftMs);
      if (failure === undefined) return undefined;
      // What a node has said tells more than that it was silent in the end.
      if (failure.errorName !== undefined || reason === undefined) reason = failure;
      const isOver = timeoutMs - awake.elapsedMs <= OPEN_AGAIN_MS;
      const isNeeded = this.#topology === undefined && !this.#closed;
      if (failure.isFinal || isOver || !isNeeded) return reason;
      if (this.noticeRefusal(link, failure.errorName, false)) continue;
      if (failFast && awake.freezes === freezes) return reason;
      await sleep(timers, OPEN_AGAIN_MS);
    }
  }

  /** Asks one node. Undefined if its answer was used. */
  async #ask(link: NodeLink, timeoutMs: number): Promise<TopologyFailure | undefined> {
    const value = create(GetTopologyRequestSchema, { knowsCells: true });
    const asked = this.nodesClock.ownTime;
    const result = await new Promise<CallResult<ClientReply>>((resolve) =>
      link.send({ case: "topology", value }, {}, asked.monotonicMs, timeoutMs, resolve),
    );
    if (this.#closed) return { detail: "the store was closed" };
    const verdict = judge(result, false, link.isHeard);
    if (verdict.type !== "done") {
      const { detail, refusal } = verdict;
      const isFinal = verdict.type === "final";
      if (refusal !== undefined) return { detail, refusal, errorName: refusal.code, isFinal };
      // A node that refuses the session has answered as well.
      const errorName = link.refusal === undefined ? undefined : Error_Code[link.refusal];
      return { detail: link.whyEnded ?? detail, errorName, isFinal };
    }
    const { body } = verdict.reply;
    // A node without a ring cannot say where keys are.
    if (body.case !== "topology" || body.value.owners.length === 0) {
      return { detail: "it knows no ring yet", errorName: Error_Code[Error_Code.NOT_READY] };
    }
    // The question has waited for its session to open.
    const waitedMs = Math.max(0, link.openedMs - asked.monotonicMs);
    const sent = { wallMs: asked.wallMs + waitedMs, monotonicMs: asked.monotonicMs + waitedMs };
    if (this.nodesClock.learn(body.value, sent)) this.#refreshIn(REFRESH_SOON_MS);
    this.floor.learn(body.value.newestVersion);
    const answer = new Topology(body.value);
    this.#adopt(this.locality.choose(answer, link));
    this.#updateLinks();
    // If the node is cut off from most others, they probably serve better.
    if (2 * answer.answering.length < answer.ownerCount) this.links.tryAnotherNode(link);
    return undefined;
  }

  #adopt(topology: Topology): void {
    this.#refreshIn(REFRESH_EVERY_MS);
    if (this.#topology !== undefined && topology.epoch < this.#topology.epoch) return;
    if (this.#topology !== undefined) topology.reuse(this.#topology);
    this.#topology = topology;
    this.#ttls.clear();
    for (const [name, bucket] of topology.buckets) this.#learnGeneration(name, bucket);
    const kept = topology.buckets.size + this.#options.tableSize;
    for (const name of surplusKeys(this.#generations, kept)) this.#generations.delete(name);
    this.links.adopt(topology);
  }

  /** Connects to the other regions once the own one is away. Links dial again by themselves, which is the way back. */
  #updateLinks(): void {
    if (this.#topology === undefined || this.#closed) return;
    const { links, locality } = this;
    links.update();
    locality.update(this.#topology, links.all, links.usable);
    if (!locality.isFailingOver) return;
    links.connectToAllRegions();
    locality.update(this.#topology, links.all, links.usable);
  }

  #onState(link: NodeLink): void {
    const { state, refusal, whyEnded = "" } = link;
    if (state === "down" && FINAL.some((code) => Error_Code[code] === refusal)) {
      this.#onRefused.get(link)?.({ detail: whyEnded, errorName: Error_Code[refusal!] });
    }
    if (state === "up" || state === "down") this.#updateLinks();
    // A refresh may be waiting for one silent node after the other.
    if (state === "up" && this.#refreshing) void this.#ask(link, REFRESH_MS);
    if (state === "up") this.#awaySinceMs.delete(link);
    if (state !== "down") return;
    const monotonicMs = this.#options.clock.monotonicMs();
    if (!this.#awaySinceMs.has(link)) {
      this.#awaySinceMs.set(link, monotonicMs);
      this.links.wakeAll();
    }
    const awayMs = monotonicMs - this.#awaySinceMs.get(link)!;
    if (this.#topology !== undefined) {
      this.#refreshIn(Math.min(Math.max(awayMs, REFRESH_SOON_MS), REFRESH_EVERY_MS));
    }
  }

  /** Sets the only timer to the earliest refresh that is due. */
  #refreshIn(delayMs: number): void {
    if (this.#closed) return;
    const dueMs = this.#options.clock.monotonicMs() + delayMs;
    if (this.#timer !== undefined) {
      if (this.#timer.dueMs <= dueMs) return;
      this.#timer.timer.cancel();
    }
    const timer = this.#options.timers.after(delayMs, () => {
      this.#timer = undefined;
      void this.refresh();
    });
    this.#timer = { dueMs, timer };
  }
}
