import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { BucketSchema, type BucketSync, BucketSyncSchema } from "@coterie/wire";
import type { Obstacle } from "../background/obstacle.ts";
import { askPeer } from "../cluster/ask-peer.ts";
import type { Peers } from "../cluster/peers.ts";
import type { NodeEvent } from "../node-event.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import type { RingGossip } from "../ring/installed/ring-gossip.ts";
import type { NodeStore } from "../storage/node-store.ts";
import { StoreFailure } from "../storage/store-failure.ts";
import { bucketToWire } from "../wire/bucket.ts";
import { BucketCatalog } from "./bucket-catalog.ts";
import { type Definition, definitionsFromWire, knownDefinition } from "./bucket-definition.ts";
import { countedOwners } from "./counted-owners.ts";

const META = "bucket/";
/**
 * Marks a bucket that had another N before. Some rows may still be stored under the old N: see
 * `RedefinedRowMover`.
 */
const REDEFINED = "redefined/";

/** How long a node has to answer when it is told of buckets. */
const EXCHANGE_TIMEOUT_MS = 500;
/** The same for an exchange for which nobody waits. */
const REMINDER_TIMEOUT_MS = 3_000;
/** How often slow nodes are told again, until a majority of the owners has heard. */
const TELLINGS = 4;

export interface BucketsParts {
  readonly self: NodeId;
  readonly store: Pick<NodeStore, "meta" | "putMeta"> & {
    readonly writeGate: Pick<NodeStore["writeGate"], "isRingDistrusted">;
  };
  readonly peers: Pick<Peers, "up" | "isUp" | "call">;
  readonly installedRing: Pick<InstalledRing, "ring" | "givenUp">;
  readonly ringGossip: Pick<RingGossip, "agreeWith">;
  readonly onEvent: (event: NodeEvent) => void;
}

/**
 * The buckets that this node knows. A definition is durable before it is used. New ones are sent to every node that can
 * be reached, and all are exchanged whenever a link comes up. `BucketFinder` finds and creates those that this node
 * does not know.
 */
export class Buckets {
  /** Called when a drop or a change of settings has become durable here. `connectCallbacks` sets it. */
  onChanged: () => void = () => {};
  readonly #catalog = new BucketCatalog();
  readonly #self: NodeId;
  readonly #store: BucketsParts["store"];
  readonly #peers: BucketsParts["peers"];
  readonly #installedRing: BucketsParts["installedRing"];
  readonly #ringGossip: BucketsParts["ringGossip"];
  readonly #onEvent: (event: NodeEvent) => void;
  readonly #redefined = new Set<string>();
  /** Buckets that are known here but not durable yet. Their commit is running, or has failed. */
  readonly #notDurable = new Set<string>();
  /** The commits that are running, so that nobody stores and reports a definition a second time. */
  readonly #keeping = new Map<Definition, Promise<void>>();
  /** Buckets that this node has just created, and of which no majority may know yet. Other nodes cannot use them. */
  readonly #notSpread = new Set<string>();
  /** Buckets that clients cannot use yet: see `hideDuring`. */
  readonly #hidden = new Set<string>();
  /** The generations above 0 that are durable here. Only a durable drop lets this node discard rows. */
  readonly #durableGenerations = new Map<string, number>();
  /** Counts the drops and changes of settings that this process has loaded or stored. */
  #changes = 0;
  /** For each node, `#changes` at the start of the last exchange of all buckets, if that has succeeded. */
  readonly #changesTold = new Map<NodeId, number>();
  readonly #mayHaveForgotten = new Set<NodeId>();
  /** The highest epoch of a ring that another node has named. */
  #epochElsewhere = 0;

  constructor({ self, store, peers, installedRing, ringGossip, onEvent }: BucketsParts) {
    this.#self = self;
    this.#store = store;
    this.#peers = peers;
    this.#installedRing = installedRing;
    this.#ringGossip = ringGossip;
    this.#onEvent = onEvent;
  }

  /** Reads the definitions on disk. */
  async load(): Promise<void> {
    const entries = await this.#store.meta(META);
    this.#catalog.merge(entries.map(({ value }) => decode(value)));
    for (const entry of this.#catalog.entries()) this.#noteDurable(entry);
    this.hideLinearizableNames();
    for (const { key } of await this.#store.meta(REDEFINED)) {
      this.#redefined.add(key.slice(REDEFINED.length));
    }
  }

  /** The bucket, as far as this node knows it. It may have been created here just now, and nobody else knows it. */
  getKnown(name: string): Definition | undefined {
    return this.#catalog.get(name);
  }

  /** Whether this node would forget what it knows of the name if it stopped now. */
  isOnlyInMemory(name: string): boolean {
    return this.#notDurable.has(name);
  }

  /** The bucket whose rows replicas exchange. Undefined also as long as other nodes may not know it. */
  get(name: string): Bucket | undefined {
    return this.#notSpread.has(name) ? undefined : this.#catalog.get(name);
  }

  list(): readonly Bucket[] {
    return this.#catalog.list();
  }

  /** All buckets, and the marks of dropped ones. */
  entries(): readonly Definition[] {
    return this.#catalog.entries();
  }

  /** The generation that the bucket of this name has, or will have when it is created. */
  generationOf(name: string): number {
    return this.#catalog.entry(name)?.generation ?? 0;
  }

  /** Whether the last bucket of this name was dropped, and no ordinary one was created since. */
  isDroppedName(name: string): boolean {
    return this.#catalog.entry(name)?.dropped === true;
  }

  /** Whether this generation of an ordinary bucket was dropped. Then its rows and hints are discarded. */
  isDropped(name: string, generation = 0): boolean {
    return generation < (this.#durableGenerations.get(name) ?? 0);
  }

  /** Rises whenever `isDropped` becomes true for another bucket, also across restarts. */
  get drops(): number {
    return [...this.#durableGenerations.values()].reduce((sum, each) => sum + each, 0);
  }

  /**
   * The bucket that clients use. Undefined also as long as this node is creating it, and if the name belongs to a
   * linearizable bucket.
   */
  getForClients(name: string): Bucket | undefined {
    return this.#hidden.has(name) ? undefined : this.#catalog.getForClients(name);
  }

  listForClients(): Bucket[] {
    return this.#catalog
      .list()
      .filter(({ name }) => this.#catalog.getForClients(name) !== undefined);
  }

  /**
   * Hides the buckets from clients whose names the ring has given to linearizable buckets. Called when the ring has
   * changed. A node that was cut off from the majority may have created such a bucket at its first use.
   */
  hideLinearizableNames(): void {
    const linearizable = this.#installedRing.ring?.record.linearizable ?? [];
    for (const { name } of this.#catalog.hideLinearizableNames(
      new Set(linearizable.map(({ name }) => name)),
    )) {
      const detail = `bucket "${name}" was created twice at the same time, as a linearizable and as an ordinary one: clients use the linearizable one, and what they have written to the other is hidden`;
      this.#onEvent({ type: "bucketConflict", name, detail });
    }
  }

  /**
   * Hides a name from clients while the work decides whether it gets a bucket. A bucket that is known meanwhile may
   * still turn out to be linearizable.
   */
  async hideDuring<T>(name: string, work: () => Promise<T>): Promise<T> {
    this.#hidden.add(name);
    try {
      return await work();
    } finally {
      this.#hidden.delete(name);
    }
  }

  /** Buckets whose N has changed. Some rows may still be stored under the old N. */
  get redefined(): ReadonlySet<string> {
    return this.#redefined;
  }

  /** Called when no row of the bucket is stored under an old N any more. Takes the mark away. */
  async unmarkRedefined(name: string): Promise<void> {
    await this.#store.putMeta(REDEFINED + name, undefined);
    this.#redefined.delete(name);
  }

  /**
   * Adds a bucket that nobody seems to know, and tells the other nodes. Returns false if this node knows it by now. If
   * the disk refuses the definition, other nodes keep it, and may take the write as well.
   */
  async create(definition: Definition): Promise<boolean> {
    const { name } = definition;
    if (!this.#catalog.add(definition)) return false;
    this.#notSpread.add(name);
    try {
      await this.#keep(definition).catch((error) => this.#noteRefusal(error));
      await this.#spread(name);
    } finally {
      this.#notSpread.delete(name);
    }
    return true;
  }

  /** Adds a definition that somebody has asked for, and tells the other nodes, unless the disk refuses it. */
  async define(definition: Definition): Promise<Obstacle | undefined> {
    try {
      await this.merge([definition]);
    } catch (error) {
      return this.#noteRefusal(error);
    }
    await this.#spread(definition.name);
    return undefined;
  }

  /** Takes over definitions of other nodes. */
  async merge(theirs: readonly Definition[]): Promise<void> {
    const { adopted, conflicts } = this.#catalog.merge(theirs);
    for (const { ours, theirs, stands } of conflicts) {
      const detail = `${inWords(ours)} conflicts with ${inWords(theirs)}: two nodes ${stands.revision === undefined ? "created" : "defined"} the bucket at the same time. From now on it has ${inWords(stands)}`;
      this.#onEvent({ type: "bucketConflict", name: stands.name, detail });
      if (stands.n === ours.n) continue;
      this.#redefined.add(stands.name);
      await this.#store.putMeta(REDEFINED + stands.name, new Uint8Array());
    }
    const names = new Set([...this.#notDurable, ...adopted.map(({ name }) => name)]);
    // Together, so that they share commits: a new node hears of all buckets at once.
    await Promise.all([...names].map((name) => this.#keep(this.#catalog.entry(name)!)));
  }

  #keep(definition: Definition): Promise<void> {
    const kept =
      this.#keeping.get(definition) ??
      this.#storeAndReport(definition).finally(() => this.#keeping.delete(definition));
    this.#keeping.set(definition, kept);
    return kept;
  }

  async #storeAndReport(definition: Definition): Promise<void> {
    this.#notDurable.add(definition.name);
    await this.#write(definition);
    const { name, n, generation } = definition;
    // A later entry may be on its way to the disk.
    if (this.#catalog.entry(name) === definition) this.#notDurable.delete(name);
    if (generation !== this.#durableGenerations.get(name))
      this.#onEvent({ type: "bucketDropped", name });
    if (!definition.dropped) this.#onEvent({ type: "bucketKnown", name, n });
    this.#noteDurable(definition);
  }

  #write(definition: Definition): Promise<void> {
    return this.#store.putMeta(
      META + definition.name,
      toBinary(BucketSchema, bucketToWire(definition)),
    );
  }

  #noteDurable({ name, generation, revision, indexes }: Definition): void {
    if ((generation ?? revision ?? indexes) === undefined) return;
    if (generation !== undefined) this.#durableGenerations.set(name, generation);
    this.#changes++;
    this.onChanged();
  }

  /** Whether any bucket was ever dropped or changed. */
  get hasChanges(): boolean {
    return this.#changes > 0;
  }

  /**
   * Tells the nodes that may have missed a drop or a change of settings. A node asks for a bucket that it does not
   * know, but nothing makes it ask for one that it knows in an old form.
   */
  async remindPeers(): Promise<void> {
    const behind = this.#peers
      .up()
      .filter((id) => (this.#changesTold.get(id) ?? 0) < this.#changes);
    await Promise.all(behind.map((id) => this.exchangeWith(id, REMINDER_TIMEOUT_MS)));
  }

  /**
   * Writes a drop to this node's disk, before `publish` lets anybody hear of it. Otherwise readers could be told of a
   * drop that no node has stored, and a restart would bring the bucket back.
   */
  async storeDrop(entry: Definition): Promise<Obstacle | undefined> {
    if ((entry.generation ?? 0) <= this.generationOf(entry.name)) return undefined;
    try {
      await this.#write(entry);
      return undefined;
    } catch (error) {
      return this.#noteRefusal(error);
    }
  }

  /**
   * Adds a drop, a bucket that follows one, or a change of settings, and tells the other nodes. `heard`: the nodes that
   * have stored it. `isStored`: they are a majority of the owners, and during a ring change also of the new ones.
   */
  async publish(entry: Definition): Promise<{ heard: ReadonlySet<NodeId>; isStored: boolean }> {
    await this.merge([entry]).catch((error) => this.#noteRefusal(error));
    const heard = await this.#spread(entry.name);
    const owners = countedOwners(this.#installedRing);
    const next = countedOwners(this.#installedRing, "next");
    const isStored = [owners, next].every(
      (group) =>
        group.length === 0 || 2 * group.filter(({ id }) => heard.has(id)).length > group.length,
    );
    return { heard, isStored };
  }

  /** Reports that the disk refuses a definition, and returns why. Other errors are bugs. */
  #noteRefusal(error: unknown): Obstacle {
    if (!(error instanceof StoreFailure)) throw error;
    this.#onEvent({ type: "fault", doing: "keeping a bucket", detail: error.message });
    return error.message;
  }

  /**
   * Tells every node that can be reached. Slow nodes are told again until a majority of the owners has heard, because a
   * ring change asks a majority for the buckets.
   */
  async #spread(name: string): Promise<ReadonlySet<NodeId>> {
    const heard = new Set<NodeId>();
    const tell = async (peer: NodeId): Promise<void> => {
      if (await this.exchangeWith(peer, EXCHANGE_TIMEOUT_MS, [name])) heard.add(peer);
    };
    for (let times = 0; times < TELLINGS; times++) {
      await Promise.all(
        this.#peers
          .up()
          .filter((peer) => !heard.has(peer))
          .map(tell),
      );
      if (!this.#notDurable.has(name)) heard.add(this.#self);
      const owners = countedOwners(this.#installedRing);
      const missing = owners.filter(({ id }) => !heard.has(id));
      const isMajority = 2 * missing.length < owners.length;
      if (isMajority || !missing.some(({ id }) => this.#peers.isUp(id))) break;
    }
    return heard;
  }

  /**
   * Answers another node's `exchangeWith`: takes over its definitions, and returns those that are known here. If the
   * node names some, only these: there may be thousands.
   */
  async exchange({ buckets, names }: BucketSync): Promise<BucketSync> {
    await this.merge(definitionsFromWire(buckets));
    const ours = this.#sync(names);
    if (this.#store.writeGate.isRingDistrusted) ours.mayHaveForgotten = true;
    return ours;
  }

  /** Whether the peer's last answer came after it had lost data, and before a majority could tell it the buckets. */
  mayHaveForgotten(peer: NodeId): boolean {
    return this.#mayHaveForgotten.has(peer);
  }

  /**
   * Brings this node and another one to the same definitions: all, or those with the given names. Definitions that the
   * disk refuses now are tried again at the next exchange. Returns false if the node did not answer.
   */
  async exchangeWith(
    peer: NodeId,
    timeoutMs = EXCHANGE_TIMEOUT_MS,
    names: readonly string[] = [],
  ): Promise<boolean> {
    const value = { ...this.#sync(names), names: [...names] };
    const changes = this.#changes;
    if (names.length === 0) this.#changesTold.delete(peer);
    try {
      const asked = await askPeer(this.#peers, peer, "buckets", value, timeoutMs);
      if (asked.type !== "answer") return false;
      if (names.length === 0) this.#changesTold.set(peer, changes);
      const { buckets, epoch, mayHaveForgotten } = asked.value;
      if (mayHaveForgotten) this.#mayHaveForgotten.add(peer);
      else this.#mayHaveForgotten.delete(peer);
      this.#epochElsewhere = Math.max(this.#epochElsewhere, epoch);
      await this.merge(definitionsFromWire(buckets));
      const { ring } = this.#installedRing;
      if (ring !== undefined && epoch > ring.record.epoch) await this.#ringGossip.agreeWith(peer);
    } catch (error) {
      this.#noteRefusal(error);
    }
    return true;
  }

  /** The definitions of these names. Without names: all. */
  #sync(names: readonly string[]): BucketSync {
    const definitions =
      names.length === 0
        ? this.#catalog.entries()
        : names.flatMap((name) => this.#catalog.entry(name) ?? []);
    const epoch = this.#installedRing.ring?.record.epoch ?? 0;
    return create(BucketSyncSchema, { buckets: definitions.map(bucketToWire), epoch });
  }

  /** Whether this node has the newest ring that any node has named in an exchange. */
  get hasNewestRing(): boolean {
    return (this.#installedRing.ring?.record.epoch ?? 0) >= this.#epochElsewhere;
  }
}

function decode(bytes: Uint8Array): Definition {
  const definition = knownDefinition(fromBinary(BucketSchema, bytes));
  if (typeof definition === "string") throw new Error(`a stored bucket is damaged: ${definition}`);
  return definition;
}

function inWords({ n, r, w, mode, ttlMs }: Bucket): string {
  return `n=${n} r=${r} w=${w} ${mode}${ttlMs === undefined ? "" : ` ttl=${ttlMs} ms`}`;
}
