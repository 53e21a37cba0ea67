import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import type { BucketVote } from "@coterie/wire";
import { BucketSchema, type BucketSync, BucketSyncSchema } from "@coterie/wire";
import type { Obstacle } from "../../local/background/obstacle.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { StoreFailure } from "../../local/storage/store-failure.ts";
import { bucketToWire } from "../../local/wire/bucket.ts";
import type { NodeEvent } from "../../node-event.ts";
import { askPeer } from "../peers/ask-peer.ts";
import type { Peers } from "../peers/peers.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import type { RingGossip } from "../ring/installed/ring-gossip.ts";
import { BucketCatalog, isSameEntry } from "./bucket-catalog.ts";
import { type Definition, definitionsFromWire, knownDefinition } from "./bucket-definition.ts";
import { CatalogSlices, inPages, PAGE_ENTRIES } from "./catalog-slices.ts";
import { isMajority } from "./counted-owners.ts";

const META = "bucket/";
/**
 * Marks a bucket that had another N before. Some rows may still be stored under the old N: see
 * `RedefinedRowMover`.
 */
const REDEFINED = "redefined/";

/** How long a node has to answer when it is told of buckets. */
const EXCHANGE_TIMEOUT_MS = 500;
/** The same for an exchange for which nobody waits, and for each page of a long one. */
const REMINDER_TIMEOUT_MS = 3_000;
/** How often slow nodes are told again, until a majority of the owners has heard. */
const TELLINGS = 4;

/** Sends a message to another node. Undefined if that does not answer. `isPage`: the message may be large. */
export type AskForBuckets = (ours: BucketSync, isPage: boolean) => Promise<BucketSync | undefined>;

type SyncFields = Exclude<MessageInitShape<typeof BucketSyncSchema>, BucketSync>;

export interface BucketsParts {
  readonly self: NodeId;
  readonly store: Pick<NodeStore, "meta" | "metaPages" | "putMeta"> & {
    readonly writeGate: Pick<NodeStore["writeGate"], "isRingDistrusted">;
  };
  readonly peers: Pick<Peers, "up" | "isUp" | "call">;
  readonly installedRing: Pick<InstalledRing, "ring" | "givenUp">;
  readonly ringGossip: Pick<RingGossip, "agreeWith">;
  readonly onEvent: (event: NodeEvent) => void;
}

/**
 * The buckets that this node knows. A definition is durable before it is used. New ones are sent to every node that can
 * be reached, and two nodes compare their catalogs whenever a link comes up. `BucketFinder` finds and creates those
 * that this node does not know.
 */
export class Buckets {
  /** Called when a drop or a change of settings has become durable here. `connectCallbacks` sets it. */
  onChanged: () => void = () => {};
  readonly #slices = new CatalogSlices();
  readonly #catalog = new BucketCatalog((before, after) => this.#slices.replace(before, after));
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
  readonly #keeping = new Map<string, { definition: Definition; kept: Promise<void> }>();
  /** The generations above 0 that are durable here. Only a durable drop lets this node discard rows. */
  readonly #durableGenerations = new Map<string, number>();
  /** The sum of these generations. */
  #drops = 0;
  /** Counts the drops and changes of settings that this process has loaded or stored. */
  #changes = 0;
  /** For each node, `#changes` at the start of the last exchange of all buckets, if that has succeeded. */
  readonly #changesTold = new Map<NodeId, number>();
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
    for await (const page of this.#store.metaPages(META)) {
      const { adopted } = this.#catalog.merge(page.map(({ value }) => decode(value)));
      for (const entry of adopted) this.#noteDurable(entry);
    }
    if (this.hasChanges) this.onChanged();
    this.hideLinearizableNames();
    for (const { key } of await this.#store.meta(REDEFINED)) {
      this.#redefined.add(key.slice(REDEFINED.length));
    }
  }

  /** The bucket, as far as this node knows it. */
  getKnown(name: string): Definition | undefined {
    return this.#catalog.get(name);
  }

  /** Whether this node would forget what it knows of the name if it stopped now. */
  isOnlyInMemory(name: string): boolean {
    return this.#notDurable.has(name);
  }

  /** The bucket whose rows replicas exchange. */
  get(name: string): Bucket | undefined {
    return this.#catalog.get(name);
  }

  list(): readonly Bucket[] {
    return this.#catalog.list();
  }

  /** The buckets and the marks of drops under these names. */
  entries(names: Iterable<string>): Definition[] {
    return this.#catalog.entries(names);
  }

  /** The marks of the last drops, and all buckets. */
  recentEntries(): Definition[] {
    const marks = this.entries(this.#catalog.recentDrops).filter(({ dropped }) => dropped);
    return [...marks, ...this.list()];
  }

  /** The names of buckets and marks, but at most `most`. Those of the last drops are among them. */
  names(most = Number.POSITIVE_INFINITY): ReadonlySet<string> {
    const names = new Set(this.#catalog.recentDrops);
    for (const name of this.#catalog.names()) if (names.add(name).size >= most) break;
    return names;
  }

  /** Whether all buckets and marks fit into one page. */
  get isSmall(): boolean {
    return this.#catalog.size <= PAGE_ENTRIES;
  }

  /** About the size of all buckets in a message. */
  get bytes(): number {
    return this.#catalog.bytes;
  }

  /** Why this name can get no new bucket, or its bucket no further index. */
  whyNoRoom(name: string): string | undefined {
    return this.#catalog.whyNoRoom(name);
  }

  /** Nodes with the same digest know the same buckets and drops. */
  get digest(): number {
    return this.#slices.digest;
  }

  /** The generation that the bucket of this name has, or will have when it is created. */
  generationOf(name: string): number {
    return this.#catalog.entry(name)?.generation ?? 0;
  }

  /** Whether the last bucket of this name was dropped, and no ordinary one was created since. */
  isDroppedName(name: string): boolean {
    return this.#catalog.isDropped(name);
  }

  /** Whether this generation of an ordinary bucket was dropped. Then its rows and hints are discarded. */
  isDropped(name: string, generation = 0): boolean {
    return generation < (this.#durableGenerations.get(name) ?? 0);
  }

  /** Rises whenever `isDropped` becomes true for another bucket, also across restarts. */
  get drops(): number {
    return this.#drops;
  }

  /** The bucket that clients use. Undefined also if the name belongs to a linearizable bucket. */
  getForClients(name: string): Bucket | undefined {
    return this.#catalog.getForClients(name);
  }

  listForClients(): Bucket[] {
    return this.#catalog
      .list()
      .filter(({ name }) => this.#catalog.getForClients(name) !== undefined);
  }

  /**
   * Hides the buckets from clients whose names the ring has given to linearizable buckets. Called when the ring has
   * changed. Releases up to 0.9.0 could create both kinds under one name.
   */
  hideLinearizableNames(): void {
    const linearizable = this.#installedRing.ring?.record.linearizable ?? [];
    this.#catalog.hideLinearizableNames(new Set(linearizable.map(({ name }) => name)));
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

  /** Adds indexes to a bucket, and tells the other nodes, unless the disk refuses it. */
  async define(definition: Definition): Promise<Obstacle | undefined> {
    try {
      await this.merge([definition]);
    } catch (error) {
      return this.#noteRefusal(error);
    }
    await this.#spread(definition.name);
    return undefined;
  }

  /** Takes over definitions of other nodes. They count even if the disk refuses them. Throws `StoreFailure`. */
  async merge(theirs: readonly Definition[]): Promise<void> {
    let failure: StoreFailure | undefined;
    for (const page of theirs.length === 0 ? [[]] : inPages(theirs)) {
      try {
        await this.#mergePage(page);
      } catch (error) {
        if (!(error instanceof StoreFailure)) throw error;
        failure = error;
      }
    }
    if (failure !== undefined) throw failure;
  }

  async #mergePage(theirs: readonly Definition[]): Promise<void> {
    const { adopted, resized } = this.#catalog.merge(theirs);
    for (const name of resized) {
      this.#redefined.add(name);
      await this.#store.putMeta(REDEFINED + name, new Uint8Array());
    }
    for (const { name } of adopted) this.#notDurable.add(name);
    // Merges that run at the same time wait for the same page, so they cannot fill the mailbox of the shard.
    for (const page of inPages(this.#notDurable)) await this.#keep(page);
  }

  /** Stores the entries of these names together, so that they share commits. */
  async #keep(names: readonly string[]): Promise<void> {
    const changes = this.#changes;
    const results = await Promise.allSettled(
      this.entries(names).map((each) => this.#keepOne(each)),
    );
    if (this.#changes > changes) this.onChanged();
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  #keepOne(definition: Definition): Promise<void> {
    const { name } = definition;
    const running = this.#keeping.get(name);
    if (running !== undefined && isSameEntry(running.definition, definition)) return running.kept;
    const kept: Promise<void> = this.#storeAndReport(definition).finally(() => {
      if (this.#keeping.get(name)?.kept === kept) this.#keeping.delete(name);
    });
    this.#keeping.set(name, { definition, kept });
    return kept;
  }

  async #storeAndReport(definition: Definition): Promise<void> {
    this.#notDurable.add(definition.name);
    await this.#write(definition);
    const { name, n, generation } = definition;
    // A later entry may be on its way to the disk.
    if (isSameEntry(this.#catalog.entry(name)!, definition)) this.#notDurable.delete(name);
    // A node that joins would log every drop of the cluster's past.
    const isMember = this.#installedRing.ring !== undefined;
    if (isMember && generation !== this.#durableGenerations.get(name))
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
    this.#changes++;
    if (generation === undefined) return;
    this.#drops += generation - (this.#durableGenerations.get(name) ?? 0);
    this.#durableGenerations.set(name, generation);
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
   * Adds a bucket that was chosen, a drop or a change of settings, and tells the other nodes. `heard`: the nodes that
   * have stored it. `isStored`: they are a majority of the owners, and during a ring change also of the new ones.
   */
  async publish(entry: Definition): Promise<{ heard: ReadonlySet<NodeId>; isStored: boolean }> {
    await this.merge([entry]).catch((error) => this.#noteRefusal(error));
    const heard = await this.#spread(entry.name);
    return { heard, isStored: isMajority(this.#installedRing, (id) => heard.has(id)) };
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
      const mayHear = (id: NodeId): boolean => heard.has(id) || this.#peers.isUp(id);
      if (isMajority(this.#installedRing, (id) => heard.has(id))) break;
      if (!isMajority(this.#installedRing, mayHear)) break;
    }
    return heard;
  }

  /** Answers another node's `exchangeWith`: takes over its definitions, and returns what it asks for and lacks. */
  async exchange({ buckets, names, digest, wantedSlices }: BucketSync): Promise<BucketSync> {
    const theirs = definitionsFromWire(buckets);
    await this.merge(theirs);
    const about = this.#store.writeGate.isRingDistrusted ? { mayHaveForgotten: true } : {};
    if (digest !== undefined) {
      const slices = digest === this.digest ? [] : this.#slices.summaries();
      return this.#sync({ ...about, digest: this.digest, slices });
    }
    const wanted = wantedSlices.length > 0 ? this.#slices.namesIn(wantedSlices) : names;
    return this.#sync(about, this.#lackingIn(theirs, wanted));
  }

  /** Forgets what is known of a node that is no member any more. */
  forgetPeer(peer: NodeId): void {
    this.#changesTold.delete(peer);
  }

  /** Exchanges the entry of one name with an owner, which may be this node. Undefined if it does not answer. */
  async ask(
    owner: NodeId,
    name: string,
    timeoutMs: number,
    vote?: BucketVote,
  ): Promise<BucketSync | undefined> {
    const ours = this.#sync({ names: [name], ...(vote && { vote }) }, this.entries([name]));
    const answer = await this.#call(owner, ours, timeoutMs);
    if (answer !== undefined) await this.#take(answer);
    return answer;
  }

  /** Sends one message, and fetches the ring of the other node if that is newer. */
  async #call(peer: NodeId, ours: BucketSync, timeoutMs: number): Promise<BucketSync | undefined> {
    const asked = await askPeer(this.#peers, peer, "buckets", ours, timeoutMs);
    if (asked.type !== "answer") return undefined;
    const { epoch } = asked.value;
    this.#epochElsewhere = Math.max(this.#epochElsewhere, epoch);
    const { ring } = this.#installedRing;
    if (ring !== undefined && epoch > ring.record.epoch)
      await this.#ringGossip.agreeWith(peer).catch((error) => this.#noteRefusal(error));
    return asked.value;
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
    const ask: AskForBuckets = (ours, isPage) =>
      this.#call(peer, ours, isPage ? Math.max(timeoutMs, REMINDER_TIMEOUT_MS) : timeoutMs);
    const changes = this.#changes;
    const isAll = names.length === 0;
    if (isAll) this.#changesTold.delete(peer);
    if (!(await (isAll ? this.exchangeAll(ask) : this.#exchangeNamed(ask, names, false))))
      return false;
    if (isAll) this.#changesTold.set(peer, changes);
    return true;
  }

  /**
   * Compares the digests of two catalogs. Then it fetches the slices that differ, page by page, and sends the entries
   * that the other node lacks in them. An exchange that is cut short keeps its progress. False if an answer is missing.
   */
  async exchangeAll(ask: AskForBuckets): Promise<boolean> {
    const first = await ask(this.#sync({ digest: this.digest }), false);
    if (first === undefined) return false;
    await this.#take(first);
    // The slices are missing if the digests were equal, and this node's may have changed since.
    const isSame = first.digest !== 0 && first.slices.length === 0;
    for (const wantedSlices of isSame ? [] : this.#slices.differing(first.slices)) {
      const page = await ask(this.#sync({ wantedSlices }), true);
      if (page === undefined) return false;
      if (!(await this.#complete(ask, page, this.#slices.namesIn(wantedSlices)))) return false;
    }
    return true;
  }

  /** Takes all that another node has under these names, and sends it the rest. */
  async #complete(ask: AskForBuckets, told: BucketSync, names: Iterable<string>): Promise<boolean> {
    const lacking = this.#lackingIn(await this.#take(told), names).map(({ name }) => name);
    for (const page of inPages(lacking))
      if (!(await this.#exchangeNamed(ask, page, true))) return false;
    return true;
  }

  async #exchangeNamed(
    ask: AskForBuckets,
    names: readonly string[],
    isPage: boolean,
  ): Promise<boolean> {
    const answer = await ask(this.#sync({ names: [...names] }, this.entries(names)), isPage);
    if (answer !== undefined) await this.#take(answer);
    return answer !== undefined;
  }

  async #take({ buckets }: BucketSync): Promise<Definition[]> {
    const theirs = definitionsFromWire(buckets);
    await this.merge(theirs).catch((error) => this.#noteRefusal(error));
    return theirs;
  }

  /** This node's entries of these names, unless `theirs` has the same. */
  #lackingIn(theirs: readonly Definition[], names: Iterable<string>): Definition[] {
    const byName = new Map(theirs.map((each) => [each.name, each]));
    return this.entries(names).filter((our) => {
      const their = byName.get(our.name);
      return their === undefined || !isSameEntry(our, their);
    });
  }

  #sync(fields: SyncFields, entries: readonly Definition[] = []): BucketSync {
    const epoch = this.#installedRing.ring?.record.epoch ?? 0;
    return create(BucketSyncSchema, { ...fields, buckets: entries.map(bucketToWire), epoch });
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
