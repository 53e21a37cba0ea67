// The start of a node: how it founds a cluster, joins one, or comes back to its own.

import { founders } from "@coterie/caspaxos";
import { assert, type NodeId, randomBytes, sleep, toHex } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import { hasSeveralRegions, oldAndNewOwners } from "@coterie/hash-ring/internal";
import { STEPS_UNHEARD } from "@coterie/rebalance";
import type { JoinResponse, NodeHello } from "@coterie/wire";
import type { JoinedCluster } from "../../local/storage/first-start.ts";
import { StartRefused } from "../../local/storage/node-facts.ts";
import { decodeRingRegisterState } from "../../local/storage/ring-register-state.ts";
import { definitionsFromWire } from "../buckets/bucket-definition.ts";
import type { CoreWith } from "../core/core.ts";
import { featureLevelKnownBy } from "../peers/feature-levels.ts";
import { isDenial } from "../peers/greeting.ts";
import { isTooOld, whyTooOld } from "../peers/hello-check.ts";
import { FAR_HANDSHAKE_MS } from "../peers/peers.ts";
import { askForObjection } from "./ask-for-objection.ts";
import { askToJoin, fetchBuckets, introduce, JoinRefused } from "./ask-to-join.ts";
import { type Beginning, checkBeginning, type Founding } from "./check-start.ts";
import type { FoundingGrants } from "./founding-grants.ts";
import { foundingRing, withFirstCells } from "./founding-ring.ts";
import { greetSeed } from "./greet-seed.ts";
import { untilRaised } from "./until-raised.ts";
import { type Contact, type SeedAnswer, whyNotFounded, whyNotJoined } from "./why-waiting.ts";

export interface NodeStartParts
  extends CoreWith<
    | "firstStart"
    | "facts"
    | "lives"
    | "remembered"
    | "store"
    | "buckets"
    | "users"
    | "installedRing"
    | "ringGossip"
    | "ringRegister"
    | "acceptor"
    | "cluster"
    | "readiness"
    | "greeting"
    | "peers"
  > {
  readonly address: string;
  /** N of new buckets that name none. */
  readonly defaultN: number;
  readonly grants: FoundingGrants;
  readonly isStopped: () => boolean;
  /**
   * Starts the work that may run by now. Called when the node belongs to its cluster, and again before it serves
   * clients. `members` are addresses of others.
   */
  readonly serve: (cluster: JoinedCluster, members: readonly string[], isFounding: boolean) => void;
}

/**
 * What this node is to the cluster that it serves from now on. A first owner starts without data because nothing was
 * written yet, a newcomer may have lost its data, and a member comes back with its own.
 */
type Role = "bootstrapNode" | "firstOwner" | "newcomer" | "member";

/** An operator's request to found a cluster, while the node waits to join one. */
interface FoundingOrder {
  readonly founding: Founding;
  readonly answer: (outcome: FoundingOutcome) => void;
}

/** `existed`: the node already belonged to a cluster. `reason`: why it still belongs to none. */
export type FoundingOutcome = "founded" | "existed" | { readonly reason: string };

/**
 * How long a bootstrap node waits for calls from an older cluster. The members of a cluster dial each known address
 * again and again. If the network drops their packets, as before this machine was up, one attempt and the pause after
 * it take up to 3 s (`LINK_LIMITS.connectTimeoutMs` and `backoffMaxMs`). So a bootstrap node that has lost its disk
 * hears of them before it founds a second cluster.
 */
const LISTEN_MS = 3_500;
/** A member that has called is asked for this much longer, because it may be slow, or restarting. */
const CALLER_WAIT_MS = 30_000;
const PAUSE_MS = 300;
const HELLO_TIMEOUT_MS = 1_000 + FAR_HANDSHAKE_MS;

/** Starts a node: as the bootstrap node of a cluster, as a newcomer to one, or as a member that comes back. */
export class NodeStart {
  readonly #parts: NodeStartParts;
  /** The request to found a cluster that is being carried out. */
  #order: FoundingOrder | undefined;
  /** Set when the node has entered a cluster. */
  #startWork: (() => void) | undefined;
  /** Whether the node was started to found a cluster. */
  #isFirstOwner = false;
  /** The first owners that were running when this process founded its cluster. */
  #firstOwners: readonly NodeId[] = [];

  constructor(parts: NodeStartParts) {
    this.#parts = parts;
  }

  /**
   * Resolves when the node serves clients, or was stopped. Throws `StartRefused` or `JoinRefused` if it cannot go on.
   */
  async begin(beginning: Beginning | undefined): Promise<void> {
    const { readiness, isStopped } = this.#parts;
    await this.#findCluster(beginning);
    await untilRaised({ ...this.#parts, onWaiting: (reason) => this.#wait(reason) });
    if (isStopped()) return;
    this.#startWork!();
    readiness.becomeReady();
  }

  async #findCluster(beginning: Beginning | undefined): Promise<void> {
    const { firstStart, installedRing } = this.#parts;
    checkBeginning(this.#parts, installedRing.state?.value.record, beginning);
    const seeds = beginning?.seeds ?? [];
    if (firstStart.cluster !== undefined) {
      await this.#comeBack(firstStart.cluster, seeds);
      return;
    }
    assert(beginning !== undefined, "a node without a cluster was told how to get one");
    if (beginning.type === "join") {
      await this.#join(seeds, undefined);
    } else if (seeds.length > 0) {
      await this.#join(seeds, beginning);
    } else {
      await this.#foundAlone(beginning);
    }
  }

  /**
   * Founds a cluster of nodes that wait to join one, for an operator. Its owners get their votes on the ring one by
   * one, and until then the loss of a minority can leave it without a majority. So this waits for them, too.
   */
  async found(founding: Founding, withinMs: number): Promise<FoundingOutcome> {
    const { clock, timers, installedRing, ringGossip, isStopped } = this.#parts;
    const untilMs = clock.monotonicMs() + withinMs - HELLO_TIMEOUT_MS;
    const outcome = await this.#placeOrder(founding, withinMs);
    if (outcome !== "founded") return outcome;
    const hasVote = (id: NodeId): boolean => installedRing.state!.value.acceptors.has(id);
    while (!this.#firstOwners.every(hasVote) && clock.monotonicMs() < untilMs && !isStopped())
      await sleep(timers, PAUSE_MS);
    await ringGossip.spread();
    return outcome;
  }

  async #placeOrder(founding: Founding, withinMs: number): Promise<FoundingOutcome> {
    if (this.#startWork !== undefined) return "existed";
    if (this.#order !== undefined)
      return { reason: "another request is already creating a cluster" };
    return new Promise((resolve) => {
      const answer = (outcome: FoundingOutcome): void => {
        timer.cancel();
        this.#order = undefined;
        this.#parts.cluster.intendToFound(this.#isFirstOwner);
        resolve(outcome);
      };
      const timer = this.#parts.timers.after(withinMs, () =>
        answer({ reason: this.#parts.readiness.whyNotReady ?? "this node is starting" }),
      );
      this.#parts.cluster.intendToFound(true);
      this.#order = { founding, answer };
    });
  }

  async #comeBack(cluster: JoinedCluster, seeds: readonly string[]): Promise<void> {
    const { lives, remembered, installedRing, address, isStopped, facts } = this.#parts;
    // A restored copy that has left its old cluster (see `firstStartOfRestoredNode`) has rows, but no ring yet.
    if (installedRing.state === undefined) {
      const ring = foundingRing(this.#parts.firstStart.nodeId, [], cluster.partitions);
      const { featureLevel } = this.#parts.cluster;
      const left = await facts.ringLeft();
      const nextGeneration = left?.nextGeneration;
      // The new cluster has no regions.
      const linearizable = left?.linearizable?.map(({ home: _, ...bucket }) => bucket);
      await this.#foundRingRegister({
        ...ring,
        featureLevel,
        // The epoch leads ballots, versions, tokens and round numbers. New ones must be above those of the old cluster.
        ...(left && { epoch: left.epoch + STEPS_UNHEARD }),
        ...(linearizable && { linearizable }),
        ...(nextGeneration && { nextGeneration }),
      });
    }
    const members = [...remembered.values(), ...seeds].filter((each) => each !== address);
    if (!lives.isReplacement) await this.#askWhetherWentBack(members);
    if (isStopped()) return;
    this.#parts.readiness.releasePeerCalls(true);
    if (lives.mayBeCopy) {
      const owners = oldAndNewOwners(installedRing.state!.value.record);
      const objection = await askForObjection(members, owners, {
        ...this.#parts,
        onWaiting: (reason) => this.#wait(reason),
      });
      if (isStopped()) return;
      if (objection !== undefined) {
        await lives.giveUp();
        throw new JoinRefused(objection);
      }
      await lives.begin();
    }
    this.#serve(cluster, members, "member");
    if (seeds.length > 0) void introduce(seeds, this.#parts);
    // The cluster may have removed this node, or forced the ring without it. Nodes that come back together would make
    // quorums under their old ring, so the owners are asked before the first client is served.
    const { peers, ringGossip } = this.#parts;
    await peers.untilTried();
    await Promise.all(peers.up().map((id) => ringGossip.agreeWith(id)));
  }

  /**
   * Greets all members before this node votes or sends anything. The first to answer may have missed just what the disk
   * has lost, so all answers are awaited. A member that answers later still stops the node: see `Greeting`.
   */
  async #askWhetherWentBack(members: readonly string[]): Promise<void> {
    const { peers, greeting, installedRing, onEvent } = this.#parts;
    const isFar = hasSeveralRegions(installedRing.state!.value.record);
    const timeoutMs = isFar ? HELLO_TIMEOUT_MS : HELLO_TIMEOUT_MS - FAR_HANDSHAKE_MS;
    const asked = [...new Set(members)].map((address) => peers.helloAt(address, timeoutMs));
    const hellos = (await Promise.all(asked)).flatMap((hello) => hello ?? []);
    const witness = hellos.find((hello) => greeting.showsWentBack(hello));
    if (witness === undefined) return;
    const denial = hellos.find(isDenial);
    if (denial !== undefined) throw new JoinRefused(denial.refused!.message);
    onEvent({ type: "wentBack", witness: witness.nodeId });
  }

  /**
   * Founds a cluster without asking any seeds. If members of an older cluster call meanwhile, and know this node at its
   * address, it joins them instead.
   */
  async #foundAlone(founding: Founding): Promise<void> {
    const { firstStart, address, greeting, clock, timers, isStopped } = this.#parts;
    const farMs = founding.owners.some(({ region }) => region) ? FAR_HANDSHAKE_MS : 0;
    const untilMs = clock.monotonicMs() + (founding.listenMs ?? LISTEN_MS + farMs);
    const callers = new Set<string>();
    while (clock.monotonicMs() < untilMs + (callers.size > 0 ? CALLER_WAIT_MS : 0)) {
      await sleep(timers, PAUSE_MS);
      if (isStopped()) return;
      for (const caller of greeting.takeCallers()) callers.add(caller);
      if (callers.size === 0) continue;
      const joined = await askToJoin(
        () => [...callers],
        this.#parts,
        async () => true,
      );
      if (joined === undefined) continue;
      callers.clear();
      // Another cluster may have had a member at this address by chance.
      const knowsUs = joined.admitted.members.some(
        (member) => member.id === firstStart.nodeId && member.address === address,
      );
      if (knowsUs) {
        await this.#enterAs(joined.admitted, joined.via);
        return;
      }
    }
    if (!isStopped()) await this.#foundCluster(founding, []);
  }

  /**
   * Asks the seeds until one lets this node in. If this node is meant to found a cluster, it does so when all seeds
   * answer and none belongs to one. Of several such nodes, the first by id founds it.
   */
  async #join(seeds: readonly string[], intended: Founding | undefined): Promise<void> {
    const { address, cluster, peers } = this.#parts;
    if (intended !== undefined && seeds.every((seed) => seed === address)) {
      await this.#foundAlone(intended);
      return;
    }
    this.#isFirstOwner = intended !== undefined;
    cluster.intendToFound(this.#isFirstOwner);
    this.#wait(`this node belongs to no cluster yet, and asks ${seeds.join(", ")} to let it in`);
    const all = (): readonly string[] =>
      [...seeds, ...(this.#order?.founding.seeds ?? [])].flatMap((seed) => [
        seed,
        ...peers.addressesBehind(seed),
      ]);
    const joined = await askToJoin(all, this.#parts, async () => {
      const order = this.#order;
      if (order !== undefined) return this.#obey(order, seeds);
      if (intended !== undefined) return this.#foundWith(intended, seeds, []);
      this.#wait(whyNotJoined(this.#self, await this.#greet(seeds)));
      return false;
    });
    if (joined !== undefined) await this.#enterAs(joined.admitted, joined.via);
  }

  /** If the order cannot be carried out, the operator is told, and the node goes on waiting. */
  async #obey({ founding, answer }: FoundingOrder, seeds: readonly string[]): Promise<boolean> {
    const named = this.#others(founding.seeds ?? []);
    // An order that names neither others nor owners means the nodes that this one was started with.
    const isBare = named.length === 0 && founding.owners.length === 0;
    try {
      return await this.#foundWith(founding, isBare ? seeds : named, seeds);
    } catch (error) {
      if (!(error instanceof StartRefused)) throw error;
      answer({ reason: error.message });
      return false;
    }
  }

  /** Returns whether a cluster was founded. All of `needed` must answer. `known` may belong to a cluster already. */
  async #foundWith(
    founding: Founding,
    needed: readonly string[],
    known: readonly string[],
  ): Promise<boolean> {
    const { firstStart } = this.#parts;
    const met = await this.#greet([...needed, ...known]);
    const hellos = met.flatMap(({ hello }) => hello ?? []);
    if (hellos.some(({ clusterId }) => clusterId.length > 0)) return false;
    const wanted = met.filter(({ seed }) => needed.includes(seed));
    const [first] = hellos
      .filter(({ founds, nodeId }) => founds && nodeId < firstStart.nodeId)
      .sort((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
    const why = whyNotFounded(this.#self, wanted, first);
    if (why !== undefined) {
      this.#wait(why);
      return false;
    }
    // An operator who reaches only one node names the owners without their addresses.
    const isOwner = ({ hello }: SeedAnswer) =>
      founding.owners.some(({ id }) => id === hello?.nodeId);
    const present = met
      .filter((each) => wanted.includes(each) || isOwner(each))
      .flatMap(({ hello }) => hello ?? []);
    await this.#foundCluster(founding, present);
    return true;
  }

  /** Asks each of the others for its hello. */
  async #greet(seeds: readonly string[]): Promise<SeedAnswer[]> {
    const { firstStart, peers } = this.#parts;
    const met = await Promise.all(
      this.#others(seeds).map((seed) => greetSeed(seed, peers, HELLO_TIMEOUT_MS)),
    );
    // One of the seeds may be another address of this node.
    return met.flat().filter(({ hello }) => hello?.nodeId !== firstStart.nodeId);
  }

  #others(seeds: readonly string[]): string[] {
    return [...new Set(seeds)].filter((seed) => seed !== this.#parts.address);
  }

  /**
   * `present` are the other nodes that were found. The cluster begins at the highest feature level that all of them
   * know. So only a cluster that has seen an upgrade has one to finalize.
   */
  async #foundCluster(
    { owners, partitions }: Founding,
    present: readonly NodeHello[],
  ): Promise<void> {
    const { firstStart, grants, random, cluster, onEvent } = this.#parts;
    const bootstrapNode: NodeId = firstStart.nodeId;
    const firstOwners = [...new Set([bootstrapNode, ...present.map(({ nodeId }) => nodeId)])];
    const equal = firstOwners.map((id) => ({ id, weight: 1, zone: "" }));
    const ring = foundingRing(
      bootstrapNode,
      owners.length === 0 ? equal : owners,
      partitions,
      this.#parts.defaultN,
    );
    const tooOld = present.find(isTooOld);
    if (tooOld !== undefined) throw new StartRefused(whyTooOld(tooOld));
    const featureLevel = Math.min(cluster.featureLevel, ...present.map(featureLevelKnownBy));
    const record = withFirstCells(ring, featureLevel, this.#parts.defaultN);
    this.#firstOwners = oldAndNewOwners(ring).filter((each) => firstOwners.includes(each));
    const id = randomBytes(random, 16);
    await grants.grantBootstrapNode(bootstrapNode, firstStart.directoryId);
    await this.#foundRingRegister(record);
    await this.#enter({ id, partitions, bootstrapNode }, [], "bootstrapNode");
    onEvent({ type: "born", clusterId: toHex(id), owners: ring.owners.length });
  }

  /** Creates the ring register of a new cluster. This node alone decides on it until it has met the other owners. */
  async #foundRingRegister(record: RingRecord): Promise<void> {
    const { firstStart, installedRing, acceptor } = this.#parts;
    const acceptors = new Map([[firstStart.nodeId, acceptor.id]]);
    const membership = founders([[acceptor.id]]);
    await installedRing.adopt({
      generation: 1,
      value: { version: 1, record, acceptors },
      membership,
    });
  }

  async #enterAs(admitted: JoinResponse, via: string): Promise<void> {
    const { firstStart, store, buckets, users, installedRing, onEvent } = this.#parts;
    const isOldOrNewOwner = oldAndNewOwners(
      decodeRingRegisterState(admitted.ringState).value.record,
    ).includes(firstStart.nodeId);
    const recovering = isOldOrNewOwner && !admitted.founding;
    // Marked even if this node is no owner, because that member's ring may be old. `RecoveryEpochs` asks a majority.
    if (!admitted.founding) {
      await store.markAllRecovering();
      store.writeGate.distrustRing(new Array(admitted.partitions).keys());
    }
    if (admitted.hasMoreBuckets) {
      this.#wait(`this node fetches the cluster's buckets and dropped names from ${via}`);
      await fetchBuckets({ admitted, via }, this.#parts);
      if (this.#parts.isStopped()) return;
    }
    // This also fails if the disk has refused a fetched bucket.
    await buckets.merge(definitionsFromWire(admitted.buckets));
    await users.learn(admitted.users);
    const { clusterId: id, partitions, bootstrapNode } = admitted;
    const members = admitted.members.map(({ address }) => address);
    await installedRing.adopt(decodeRingRegisterState(admitted.ringState));
    const role = admitted.founding ? "firstOwner" : "newcomer";
    await this.#enter({ id, partitions, bootstrapNode }, [via, ...members], role);
    const advice = `this node stores no data until you run: coterie ring join ${firstStart.nodeId} (or, if it replaces a node: coterie ring replace OLD ${firstStart.nodeId})`;
    onEvent({ type: "joined", via, recovering, ...(isOldOrNewOwner ? {} : { advice }) });
  }

  /** The joined cluster is written last. After a crash before that, the node begins again with the same ids. */
  async #enter(joined: JoinedCluster, members: readonly string[], role: Role): Promise<void> {
    const { firstStart, facts, cluster } = this.#parts;
    await facts.keepFirstStart({ ...firstStart, cluster: joined });
    cluster.belongTo(joined);
    this.#serve(joined, members, role);
  }

  #serve(joined: JoinedCluster, members: readonly string[], role: Role): void {
    const { cluster, readiness, serve } = this.#parts;
    assert(this.#startWork === undefined, "a node enters one cluster");
    this.#startWork = () =>
      serve(joined, members, role === "bootstrapNode" || role === "firstOwner");
    cluster.intendToFound(false);
    if (role !== "member" && cluster.isRaised) readiness.becomeReady();
    this.#startWork();
    this.#order?.answer(role === "bootstrapNode" ? "founded" : "existed");
  }

  get #self(): Contact {
    const { firstStart, address } = this.#parts;
    return { nodeId: firstStart.nodeId, address };
  }

  /** Tells clients why the node waits, and reports each reason once. */
  #wait(reason: string): void {
    const { readiness, onEvent } = this.#parts;
    if (readiness.whyNotReady === reason) return;
    readiness.setNotReady(reason);
    onEvent({ type: "waiting", reason });
  }
}
