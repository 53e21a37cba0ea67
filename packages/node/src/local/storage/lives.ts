// Tells a data directory from a copy of it. Two processes must not run under one node id, so each start leaves a trace
// that other nodes remember.
import { create } from "@bufbuild/protobuf";
import {
  ByteReader,
  ByteWriter,
  bytesEqual,
  decodeUtf8,
  encodeUtf8,
  fromHex,
  type NodeId,
  type Timer,
  type Timers,
  toHex,
} from "@coterie/core";
import { LifeSchema, type Lineage, LineageSchema, type NodeHello } from "@coterie/wire";
import type { NodeEvent } from "../../node-event.ts";
import type { NodeStore } from "./node-store.ts";

const KEY = "lives";
/** An operator's tool sets this when it puts the store in the place of another one: see `markReplacement`. */
const REPLACED = "replaced";
const FORMAT = 1;
const START_BYTES = 8;
/** A copy that was started more often than this can no longer be told from its original. */
const LIVES_MAX = 32;
/**
 * Each beat is a commit that waits for the disk, also with `--durability normal`. Others hear of it only afterwards, so
 * no power cut takes back what they know. A copy that is younger than one beat cannot be told from its original.
 */
const BEAT_INTERVAL_MS = 10_000;

/** One start of a process on a data directory. */
export interface Life {
  readonly start: Uint8Array;
  readonly beat: number;
}

/** The last life of another node that this one knows. */
interface KnownLife {
  readonly address: string;
  readonly number: number;
  readonly start: Uint8Array;
  readonly beat: number;
  /** Lives of the same node that ended before this one, in hex, newest first. None of them can come back. */
  readonly ended: readonly string[];
}

interface StoredLives {
  readonly address: string;
  readonly number: number;
  readonly lives: readonly Life[];
  readonly known: ReadonlyMap<NodeId, KnownLife>;
  /** Lives on other directories that this one has followed, in hex, newest first. */
  readonly ended: readonly string[];
}

const NOTHING_STORED: StoredLives = {
  address: "",
  number: 0,
  lives: [],
  known: new Map(),
  ended: [],
};

export interface LivesParts {
  readonly store: Pick<NodeStore, "meta" | "putMeta">;
  readonly timers: Timers;
  readonly onEvent: (event: NodeEvent) => void;
  readonly address: string;
  readonly startId: Uint8Array;
  /** The directory belongs to no cluster yet, so any earlier node of its id has lost its data. */
  readonly isNew: boolean;
}

/**
 * The starts of a process on one data directory. Each start begins a new life, which goes on in beats. Both are
 * durable. Every node remembers the last life that it knows of each other node. A process that has this life in its
 * past is the same node, wherever it listens now. A process that lacks it, or a part of it, runs on an older copy.
 * At another address it is refused. At the same address it is the node itself, whose disk has gone back (`wentBack`).
 *
 * A new directory, or one that an operator has put in the place of another, has no such past. The others accept it, and
 * note that the life before it has ended. Example: n2 is cut off and is started anew on an empty disk. n1 meets the new
 * process and tells it which life has ended. The new process names that life in each hello. So n3, too, refuses the old
 * process when it comes back.
 *
 * A copy that is as new as its original cannot be told from an original that has moved. So a node that has moved asks
 * the others before it serves (see `askForObjection`), and its original has that time to come back.
 */
export class Lives {
  readonly #parts: LivesParts;
  /** What the previous life has left on disk. */
  readonly #before: StoredLives;
  readonly #known: Map<NodeId, KnownLife>;
  /**
   * The lineage in the last accepted hello of each node. Hellos can be read out of order, for example after this node
   * was paused, and this tells the hello of a dead process from that of its successor. It need not be on disk, because
   * no hello outlives the process that it was sent to.
   */
  readonly #lastLineages = new Map<NodeId, Lineage>();
  /** What is on disk now. */
  #keptKnown: ReadonlyMap<NodeId, KnownLife>;
  readonly #lives: Life[];
  #ended: readonly string[];
  /** The number of this life. A later life of the same node has a higher one. */
  #number: number;
  /** Whether this life does not follow from earlier ones, because the directory is new or a replacement. */
  readonly #startsNewLineage: boolean;
  /** Whether the store is still marked as a replacement. */
  #hasReplacementMark: boolean;
  #toldBeat = 0;
  #hasBegun = false;
  #isStopped = false;
  #timer: Timer | undefined;

  private constructor(parts: LivesParts, before: StoredLives, hasReplacementMark: boolean) {
    this.#parts = parts;
    this.#before = before;
    this.#known = new Map(before.known);
    this.#keptKnown = before.known;
    this.#number = before.number + 1;
    this.#hasReplacementMark = hasReplacementMark;
    this.#startsNewLineage = parts.isNew || hasReplacementMark;
    const first = { start: parts.startId.slice(0, START_BYTES), beat: 0 };
    // An operator has ended the lives before a replacement, whatever others know of them.
    const past = this.#startsNewLineage ? [] : before.lives.slice(0, LIVES_MAX - 1);
    this.#lives = [first, ...past];
    // A new lineage has no past, so it names the previous life on this directory as ended.
    const previous = this.#startsNewLineage ? before.lives.slice(0, 1) : [];
    this.#ended = [...previous.map(({ start }) => toHex(start)), ...before.ended].slice(
      0,
      LIVES_MAX,
    );
  }

  /** Throws `StoreFailure`. */
  static async open(parts: LivesParts): Promise<Lives> {
    const [kept] = await parts.store.meta(KEY);
    const hasReplacementMark = (await parts.store.meta(REPLACED)).length > 0;
    const before = kept === undefined ? NOTHING_STORED : decode(kept.value);
    const lives = new Lives(parts, before, hasReplacementMark);
    if (!lives.mayBeCopy) await lives.begin();
    return lives;
  }

  /** Whether this may be a copy whose original still runs. Then the others must be asked first. */
  get mayBeCopy(): boolean {
    if (this.#hasBegun || this.#parts.isNew) return false;
    const { address } = this.#before;
    return address !== this.#parts.address && (address !== "" || this.#startsNewLineage);
  }

  /** Whether an operator has put this directory in the place of another one. */
  get isReplacement(): boolean {
    return this.#startsNewLineage && !this.#parts.isNew;
  }

  /** Makes this life durable. From now on it is this node's. */
  async begin(): Promise<void> {
    await this.#keep();
    this.#hasBegun = true;
  }

  /**
   * Ends this life, because the other nodes have refused it. The record of the previous life is there again. A mark as
   * a replacement goes as well, so an operator must order the replacement again.
   */
  async giveUp(): Promise<void> {
    this.stop();
    const { store } = this.#parts;
    await store.putMeta(REPLACED, undefined);
    await store.putMeta(KEY, this.#before === NOTHING_STORED ? undefined : encode(this.#before));
  }

  /** Begins to write beats. */
  start(): void {
    this.#timer = this.#parts.timers.after(BEAT_INTERVAL_MS, () => {
      this.start();
      this.#inBackground(() => this.#beat());
    });
  }

  /** Ends all writes in the background. Other nodes may still say hello when the store is closed. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Returns the lives that this node sends in its hello. */
  lineage(): Lineage {
    return create(LineageSchema, {
      number: this.#number,
      lives: this.#lives.map(({ start, beat }, i) =>
        create(LifeSchema, { start, beat: i === 0 ? this.toldBeat : beat }),
      ),
      replaces: this.#startsNewLineage,
      ended: this.#ended.map((start) => fromHex(start)!),
    });
  }

  /** The last beat that is durable. Others are told this one. */
  get toldBeat(): number {
    return this.#toldBeat;
  }

  /** This life. Its beat may not be durable yet. */
  get present(): Life {
    return this.#lives[0]!;
  }

  /** The last life of that node that is known here. */
  lastKnownOf(id: NodeId): Life | undefined {
    return this.#known.get(id);
  }

  /** The number of this life. */
  get number(): number {
    return this.#number;
  }

  /** The number of the last life of that node that is known here. 0 if none is known. */
  numberOf(id: NodeId): number {
    return this.#known.get(id)?.number ?? 0;
  }

  /** The number of the last life of that node that is stored on disk here. 0 if none is. */
  keptNumberOf(id: NodeId): number {
    return this.#keptKnown.get(id)?.number ?? 0;
  }

  /**
   * Called when another node has accepted this one. `known` is the number of the last life that it knew of this node.
   * The life of a replacement must have a higher number. From then on, later lives follow from this one, and a copy of
   * the directory does not count as a replacement.
   */
  outbid(known: number): void {
    if (!this.#startsNewLineage || !this.#hasBegun) return;
    const isBeaten = known >= this.#number;
    if (isBeaten) this.#number = known + 1;
    if (isBeaten || this.#hasReplacementMark) this.#inBackground(() => this.#keepOutbid());
  }

  /** Called when another node has accepted this one. It knows that these lives have ended under this node's id. */
  follow(ended: readonly Uint8Array[]): void {
    const known = new Set([...this.#lives.map(({ start }) => toHex(start)), ...this.#ended]);
    const news = ended.map(toHex).filter((start) => !known.has(start));
    if (news.length === 0) return;
    this.#ended = [...news, ...this.#ended].slice(0, LIVES_MAX);
    if (this.#hasBegun) this.#inBackground(() => this.#keep());
  }

  async #keepOutbid(): Promise<void> {
    await this.#keep();
    if (!this.#hasReplacementMark) return;
    await this.#parts.store.putMeta(REPLACED, undefined);
    this.#hasReplacementMark = false;
  }

  /** The address of a later life of the node that says hello. Undefined if there is none. */
  addressOfLaterLife({ nodeId, address, lineage }: NodeHello): string | undefined {
    const known = this.#known.get(nodeId);
    if (known === undefined || lineage === undefined) return undefined;
    const [present] = startsOf(lineage);
    const last = this.#lastLineages.get(nodeId);
    const ended = last === undefined ? known.ended : [...known.ended, ...endedIn(last)];
    if (present !== undefined && ended.includes(present)) return known.address;
    if (lineage.replaces) return undefined;
    // Two processes cannot listen at one address. So this is the same node, whatever its disk has lost: see `wentBack`.
    if (known.address === address) return undefined;
    const start = toHex(known.start);
    const life = lineage.lives.find((each) => toHex(each.start) === start);
    if (life !== undefined) return life.beat >= known.beat ? undefined : known.address;
    // This was too many lives ago to tell, or before a replacement.
    const isForgotten = lineage.number - known.number >= lineage.lives.length;
    return isForgotten ? undefined : known.address;
  }

  /**
   * What to tell a node at its known address whose disk lacks what was heard of it (`NodeHello.wentBack`). Undefined if
   * nothing shows that. Such a node is refused until it returns as a replacement, so the evidence stays here.
   */
  wentBack(hello: NodeHello): Life | undefined {
    const { nodeId, address, lineage } = hello;
    const known = this.#known.get(nodeId);
    const present = lineage?.lives[0];
    if (present === undefined || known?.address !== address) return undefined;
    if (this.addressOfLaterLife(hello) !== undefined) return undefined;
    const life = lineage!.lives.find(({ start }) => bytesEqual(start, known.start));
    const verdict = { start: present.start, beat: life === present ? known.beat : 0 };
    if (life !== undefined) return life.beat < known.beat ? verdict : undefined;
    if (lineage!.replaces) return undefined;
    // A directory that has replaced the known one shares no life with it, and has a similar number.
    const hasForked = startsOf(lineage!).some((start) => known.ended.includes(start));
    return hasForked || known.number - lineage!.number > LIVES_MAX / 2 ? verdict : undefined;
  }

  /**
   * Whether another node's `wentBack` is true of this process. A hello that was overtaken by a beat only seems to lack
   * it. A machine that was rolled back with its memory does lack it.
   */
  confirmsWentBack({ start, beat }: Life): boolean {
    return bytesEqual(start, this.present.start) && (beat === 0 || beat > this.#toldBeat);
  }

  /** Whether the hello does not name the last known life. Then it does not tell which of the two began first. */
  isUnrelated({ nodeId, lineage }: NodeHello): boolean {
    const known = this.#known.get(nodeId);
    if (known === undefined || lineage === undefined) return false;
    return ![...startsOf(lineage), ...lineage.ended.map(toHex)].includes(toHex(known.start));
  }

  /** The lives that ended before the one that says hello, as far as its lineage lacks them. */
  endedBefore({ nodeId, lineage }: NodeHello): Uint8Array[] {
    const known = this.#known.get(nodeId);
    if (known === undefined || lineage === undefined) return [];
    const told = new Set([...startsOf(lineage), ...lineage.ended.map(toHex)]);
    const ended = [toHex(known.start), ...known.ended].filter((start) => !told.has(start));
    return ended.map((start) => fromHex(start)!);
  }

  /** A node was accepted under its id. This is its last known life from now on. */
  remember({ nodeId, address, lineage }: NodeHello): void {
    const life = lineage?.lives[0];
    if (life === undefined) return;
    const { start, beat } = life;
    const number = lineage!.number;
    const before = this.#known.get(nodeId);
    const isNew = before?.number !== number || toHex(before.start) !== toHex(start);
    const [present, ...past] = startsOf(lineage!);
    const followed = before === undefined ? [] : [toHex(before.start), ...before.ended];
    const ended = new Set([...followed, ...lineage!.ended.map(toHex), ...past]);
    ended.delete(present!);
    this.#lastLineages.set(nodeId, lineage!);
    const newest = [...ended].slice(0, LIVES_MAX);
    this.#known.set(nodeId, { address, number, start, beat, ended: newest });
    if (isNew && this.#hasBegun) this.#inBackground(() => this.#keep());
  }

  /** The nodes of which a life is known. */
  get knownNodes(): Iterable<NodeId> {
    return this.#known.keys();
  }

  /** Forgets a node that is no member any more. The next beat stores that. */
  forget(id: NodeId): void {
    this.#known.delete(id);
    this.#lastLineages.delete(id);
  }

  /** Called when a running process has reported its beat. */
  hear(id: NodeId, startId: Uint8Array, beat: number): void {
    const known = this.#known.get(id);
    if (known === undefined || beat <= known.beat) return;
    if (toHex(known.start) === toHex(startId.subarray(0, START_BYTES))) {
      this.#known.set(id, { ...known, beat });
    }
  }

  async #beat(): Promise<void> {
    // Counted first, or a write that begins meanwhile would put the earlier beat back on the disk.
    const beat = this.present.beat + 1;
    this.#lives[0] = { ...this.present, beat };
    await this.#keep();
    this.#toldBeat = beat;
  }

  async #keep(): Promise<void> {
    const { store, address } = this.#parts;
    const known = new Map(this.#known);
    const [lives, ended] = [this.#lives, this.#ended];
    await store.putMeta(KEY, encode({ address, number: this.#number, lives, known, ended }));
    this.#keptKnown = known;
  }

  /** Begins a write for which nobody waits, and reports it if it fails. */
  #inBackground(write: () => Promise<void>): void {
    if (this.#isStopped) return;
    write().catch((error) => {
      const doing = "keeping the lives of nodes";
      this.#parts.onEvent({ type: "fault", doing, detail: String(error) });
    });
  }
}

/** The starts of all lives in a lineage, in hex, newest first. */
function startsOf({ lives }: Lineage): string[] {
  return lives.map(({ start }) => toHex(start));
}

/** The lives that a lineage names as ended: its own past, and those on other directories. */
function endedIn(lineage: Lineage): string[] {
  return [...startsOf(lineage).slice(1), ...lineage.ended.map(toHex)];
}

function encode({ address, number, lives, known, ended }: StoredLives): Uint8Array {
  const writer = new ByteWriter(256).uint8(FORMAT).block(encodeUtf8(address)).varint(number);
  writer.varint(lives.length);
  for (const { start, beat } of lives) writer.raw(start).varint(beat);
  writer.varint(known.size);
  for (const [id, life] of known) {
    writer.block(encodeUtf8(id)).block(encodeUtf8(life.address));
    writer.varint(life.number).raw(life.start).varint(life.beat);
  }
  // Earlier builds wrote only what is above, and ignore the rest.
  for (const starts of [ended, ...[...known.values()].map((life) => life.ended)]) {
    writer.varint(starts.length);
    for (const start of starts) writer.raw(fromHex(start)!);
  }
  return writer.finish();
}

/** An unknown format counts as nothing kept. A node that does not know the past refuses nobody. */
function decode(bytes: Uint8Array): StoredLives {
  const reader = new ByteReader(bytes);
  if (reader.uint8() !== FORMAT) return NOTHING_STORED;
  const address = decodeUtf8(reader.block());
  const number = reader.varint();
  const lives: Life[] = [];
  for (let left = reader.varint(); left > 0; left--) {
    lives.push({ start: reader.raw(START_BYTES).slice(), beat: reader.varint() });
  }
  const known = new Map<NodeId, KnownLife>();
  for (let left = reader.varint(); left > 0; left--) {
    const id = decodeUtf8(reader.block());
    known.set(id, {
      address: decodeUtf8(reader.block()),
      number: reader.varint(),
      start: reader.raw(START_BYTES).slice(),
      beat: reader.varint(),
      ended: [],
    });
  }
  const ended = decodeStarts(reader);
  for (const [id, life] of known) known.set(id, { ...life, ended: decodeStarts(reader) });
  return { address, number, lives, known, ended };
}

/** Reads a list of start ids. It is empty if an earlier build wrote the record, which then ends here. */
function decodeStarts(reader: ByteReader): string[] {
  const starts: string[] = [];
  if (reader.remaining === 0) return starts;
  for (let left = reader.varint(); left > 0; left--) starts.push(toHex(reader.raw(START_BYTES)));
  return starts;
}
