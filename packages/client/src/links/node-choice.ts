import { bytesEqual, type Clock, type NodeId } from "@coterie/core";

interface Region {
  readonly owners: readonly { readonly id: NodeId }[];
  readonly addresses: readonly { readonly address: string }[];
}

/** What a node says of its cluster, as in `GetTopologyResponse`. */
export interface NodeView extends Region {
  readonly clusterId: Uint8Array;
  readonly otherRegions: readonly Region[];
  /** The owners that it does not hear. */
  readonly silent: readonly NodeId[];
}

export interface NodeChoiceParts {
  /** The addresses that the user has named. */
  readonly given: readonly string[];
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Asks a node for its view. Undefined if it gives none. Never rejects. */
  readonly look: (address: string, timeoutMs: number) => Promise<NodeView | undefined>;
  /** The next call should use a new connection. Behind a load balancer, that one may lead to a better node. */
  readonly reconnect?: (address: string) => void;
  /** The side of a cut that has this owner goes before the side of the majority. */
  readonly sideOf?: NodeId | undefined;
}

/** The nodes without which an answer was made, and whether it has everything all the same. */
export interface Unread {
  readonly nodes: readonly NodeId[];
  readonly isComplete: boolean;
}

export type NodeReply<T> =
  | { readonly type: "answer"; readonly value: T; readonly unread?: Unread | undefined }
  | { readonly type: "failed"; readonly isSilent: boolean };

/** What is known of the node at one address. */
interface Known {
  /** The owners that it hears, itself included. Undefined until it gives a view, and when it gives none any more. */
  heard: readonly NodeId[] | undefined;
  /** How many of them it can read. An answer may show that these are fewer, until the next view. -1 without a view. */
  reads: number;
  owners: readonly NodeId[];
  seenMs: number;
  looking: Promise<void> | undefined;
  /** It has not answered its last call or look. */
  isSilent: boolean;
  /** Its calls that have no answer yet. */
  calls: number;
}

const LOOK_MS = 5_000;
/** A view that is in doubt is asked for again after this time, and after a failed call after the shorter one. */
const AGAIN_MS = { inDoubt: 5_000, afterFailure: 1_000 };
/** A question is not put to more nodes than this in the hope of a better answer. */
const ANSWERS_MAX = 4;

/**
 * Chooses the nodes that an operator's command asks. A node that is cut off from its peers may still answer the
 * command, but only from its own old copy. So the command asks each node whom it hears, and keeps these rules:
 *
 * 1. It asks the nodes that hear a majority of the owners, and no others while one of those answers.
 * 2. Without a majority, it stays on the side of the cut on which it began, as long as a node there answers.
 * 3. If an answer is incomplete, and another node may read more owners, that node is asked too.
 * 4. It sends nothing to an advertised address before a node there has named the right cluster. Behind a tunnel, such
 *    an address leads nowhere. It may also lead to another cluster: 127.0.0.1:7400 is another place on each machine.
 */
export class NodeChoice {
  readonly #parts: NodeChoiceParts;
  readonly #known = new Map<string, Known>();
  #clusterId: Uint8Array | undefined;
  #advertised: readonly string[] = [];
  /** The owners that were heard when the command last had no majority. */
  #side: readonly NodeId[] = [];
  /** When a view last differed from the one before. Older views of other nodes are in doubt. */
  #changedMs = Number.NEGATIVE_INFINITY;
  #rotation = 0;

  constructor(parts: NodeChoiceParts) {
    this.#parts = parts;
  }

  /**
   * Returns the address to begin with. That is `first`, unless its node says that it is cut off and another one is
   * better. With `findsMembers`, the addresses that this node knows count too.
   */
  async begin(first: string, timeoutMs: number, findsMembers: boolean): Promise<string> {
    const view = await this.#parts.look(first, timeoutMs);
    if (view === undefined) return first;
    this.#note(first, view);
    if (this.#isAsWanted(first)) return first;
    if (!this.#hearsMajority(first)) this.#side = this.#at(first).heard!;
    if (findsMembers) {
      const members = [view, ...view.otherRegions].flatMap(({ addresses }) => addresses);
      this.meet(view.clusterId, members);
    }
    await this.#lookAround(timeoutMs);
    const [best] = this.#chosen();
    return this.#rank(best!) > this.#rank(first) ? best! : first;
  }

  /** Takes the addresses that the members of this cluster advertise, in place of the earlier ones. */
  meet(clusterId: Uint8Array, members: readonly { readonly address: string }[]): void {
    const isOther = this.#clusterId !== undefined && !bytesEqual(clusterId, this.#clusterId);
    this.#clusterId = clusterId;
    this.#advertised = members.map(({ address }) => address).filter((address) => address !== "");
    const offered = this.#offered();
    for (const address of this.#known.keys())
      if (isOther || !offered.includes(address)) this.#known.delete(address);
  }

  /** The given addresses, and the advertised ones that have led to the cluster. The others are tried meanwhile. */
  reachable(): readonly string[] {
    this.#lookAtDoubtful(LOOK_MS);
    return this.#usable();
  }

  /** The owners that only nodes on other sides of a cut hear. */
  get elsewhere(): readonly NodeId[] {
    const heardAt = (addresses: readonly string[]): NodeId[] =>
      addresses.flatMap((address) => this.#at(address).heard ?? []);
    const here = heardAt(this.#chosen());
    return [...new Set(heardAt(this.#usable()))].filter((id) => !here.includes(id)).sort();
  }

  /**
   * Puts a question that may be repeated to one node after the other, until one gives an answer that no other can
   * better. Each question begins with another node. Undefined if none has answered.
   */
  async ask<T>(call: (address: string) => Promise<NodeReply<T>>): Promise<T | undefined> {
    const rotation = this.#rotation++;
    const asked = new Set<string>();
    const lacking = new Map<string, T>();
    this.#lookAtDoubtful(LOOK_MS);
    for (;;) {
      const chosen = this.#chosen(rotation);
      const next = chosen.find((address) => !asked.has(address));
      const best = chosen.find((address) => lacking.has(address));
      const mayBeBettered =
        next !== undefined && lacking.size < ANSWERS_MAX && this.#reads(next) > this.#reads(best);
      if (best !== undefined && !mayBeBettered) return lacking.get(best);
      if (next === undefined) return undefined;
      asked.add(next);
      const reply = await this.#call(next, call);
      if (reply.type === "failed") continue;
      if (!(await this.#lacksTooMuch(next, reply.unread))) return reply.value;
      lacking.set(next, reply.value);
    }
  }

  async #call<T>(
    address: string,
    call: (address: string) => Promise<NodeReply<T>>,
  ): Promise<NodeReply<T>> {
    const known = this.#at(address);
    known.calls++;
    const reply = await call(address).finally(() => known.calls--);
    known.isSilent = reply.type === "failed" && reply.isSilent;
    if (reply.type === "failed" && this.#ageMs(address) >= AGAIN_MS.afterFailure) {
      this.#parts.reconnect?.(address);
      this.#look(address, LOOK_MS);
    }
    return reply;
  }

  /**
   * Whether the answer is incomplete, or was made without a majority. That does not tell the side of its node, because
   * an owner that recovers is unread too. So the node is asked for a new view.
   */
  async #lacksTooMuch(address: string, unread: Unread | undefined): Promise<boolean> {
    if (unread === undefined || unread.nodes.length === 0) return false;
    const known = this.#at(address);
    // The first answer of a node may come before its view.
    if (known.heard === undefined) await known.looking;
    if (known.heard === undefined) return false;
    const reads = known.owners.filter((id) => !unread.nodes.includes(id)).length;
    if (unread.isComplete && 2 * reads > known.owners.length) return false;
    if (2 * reads < known.owners.length) this.#parts.reconnect?.(address);
    if (reads >= known.reads) return true;
    this.#look(address, LOOK_MS);
    await known.looking;
    known.reads = Math.min(known.reads, reads);
    await this.#lookAround(LOOK_MS);
    return true;
  }

  /** The addresses that may be asked now, the best one first. */
  #chosen(rotation = 0): readonly string[] {
    const usable = this.#usable();
    const top = Math.max(...usable.map((address) => this.#rank(address)));
    // A given address whose view has not come yet is asked last.
    const chosen = usable.filter((address) => {
      const { heard, isSilent } = this.#at(address);
      return this.#rank(address) === top || (heard === undefined && !isSilent);
    });
    const at = rotation % chosen.length;
    const ordered = [...chosen.slice(at), ...chosen.slice(0, at)].sort((a, b) => {
      const [x, y] = [this.#at(a), this.#at(b)];
      // A dead connection is noticed only after half a minute. Meanwhile it must not collect the other questions.
      const busier = x.calls - y.calls;
      return Number(x.isSilent) - Number(y.isSilent) || this.#reads(b) - this.#reads(a) || busier;
    });
    const lead = ordered.find((address) => this.#at(address).heard !== undefined);
    if (lead === undefined || this.#hearsMajority(lead) || this.#isOnSide(lead)) return ordered;
    this.#side = this.#at(lead).heard!;
    return this.#side.length > 0 ? this.#chosen(rotation) : ordered;
  }

  /** Only the nodes of the highest rank are asked. */
  #rank(address: string): number {
    const { heard } = this.#at(address);
    if (heard === undefined) return 0;
    const side = this.#hearsMajority(address) ? 3 : this.#isOnSide(address) ? 2 : 1;
    return heard.some((id) => id === this.#parts.sideOf) ? 3 + side : side;
  }

  #isAsWanted(address: string): boolean {
    const { sideOf } = this.#parts;
    return sideOf === undefined
      ? this.#hearsMajority(address)
      : this.#at(address).heard?.includes(sideOf) === true;
  }

  #hearsMajority(address: string): boolean {
    const { heard = [], owners } = this.#at(address);
    return 2 * heard.length > owners.length;
  }

  #isOnSide(address: string): boolean {
    return this.#at(address).heard!.some((id) => this.#side.includes(id));
  }

  #reads(address: string | undefined): number {
    return address === undefined ? -1 : this.#at(address).reads;
  }

  /** Waits until the views that are in doubt have come, or until one of them is as wanted. */
  async #lookAround(timeoutMs: number): Promise<void> {
    this.#lookAtDoubtful(timeoutMs);
    const looks = this.#offered().map(async (address) => {
      const { looking } = this.#at(address);
      await looking;
      if (looking === undefined || !this.#isAsWanted(address)) throw new Error("not as wanted");
    });
    await Promise.any(looks).catch(() => {});
  }

  /** The views of the best nodes are trusted until something changes, because a view lists all buckets. */
  #lookAtDoubtful(timeoutMs: number): void {
    const offered = this.#offered();
    const most = Math.max(0, ...offered.map((address) => this.#reads(address)));
    for (const address of offered) {
      const { seenMs, isSilent } = this.#at(address);
      const isWorse = this.#reads(address) < most || !this.#hearsMajority(address);
      const isInDoubt = isSilent || isWorse || seenMs < this.#changedMs;
      if (isInDoubt && this.#ageMs(address) >= AGAIN_MS.inDoubt) this.#look(address, timeoutMs);
    }
  }

  #look(address: string, timeoutMs: number): void {
    const known = this.#at(address);
    known.looking ??= this.#parts.look(address, timeoutMs).then((view) => {
      known.looking = undefined;
      if (this.#known.get(address) === known) this.#note(address, view);
    });
  }

  #note(address: string, view: NodeView | undefined): void {
    const known = this.#at(address);
    const isGiven = this.#parts.given.includes(address);
    // On a slow link, a look waits behind the data of calls. These will show whether the node is there.
    if (view === undefined && known.calls > 0 && !known.isSilent) {
      this.#setHeard(known, known.heard);
      return;
    }
    known.isSilent = view === undefined;
    if (view !== undefined && (isGiven || bytesEqual(view.clusterId, this.#clusterId!))) {
      known.owners = [view, ...view.otherRegions].flatMap(({ owners }) =>
        owners.map(({ id }) => id),
      );
      const heard = known.owners.filter((id) => !view.silent.includes(id));
      this.#setHeard(known, heard);
    } else this.#setHeard(known, undefined);
  }

  #setHeard(known: Known, heard: readonly NodeId[] | undefined): void {
    known.seenMs = this.#parts.clock.monotonicMs();
    if (known.heard !== undefined && `${known.heard}` !== `${heard}`)
      this.#changedMs = known.seenMs;
    known.heard = heard;
    known.reads = heard?.length ?? -1;
  }

  #ageMs(address: string): number {
    return this.#parts.clock.monotonicMs() - this.#at(address).seenMs;
  }

  #offered(): readonly string[] {
    return [...new Set([...this.#parts.given, ...this.#advertised])];
  }

  #usable(): readonly string[] {
    return this.#offered().filter(
      (address) => this.#at(address).heard !== undefined || this.#parts.given.includes(address),
    );
  }

  #at(address: string): Known {
    const known = this.#known.get(address) ?? {
      heard: undefined,
      reads: -1,
      owners: [],
      seenMs: Number.NEGATIVE_INFINITY,
      looking: undefined,
      isSilent: false,
      calls: 0,
    };
    this.#known.set(address, known);
    return known;
  }
}
