import { CodecError, type NodeId, type RowKey } from "@coterie/core";
import type { Era, RoundNumber } from "@coterie/versions";
import type { Bucket } from "../bucket.ts";
import { inAskingOrder } from "../lateness.ts";
import { groupsOf } from "../quorum-tally.ts";
import { detailOf } from "../replica-failure.ts";
import type { Placement, ReplicaRead, Replicas, Want } from "../replicas.ts";
import { ReadEra } from "./read-era.ts";
import { ReadMerge } from "./read-merge.ts";
import { type Candidate, ReadQuorum } from "./read-quorum.ts";

/** The get that a fan-out belongs to. Each call names the fan-out, because the get may have begun another one since. */
export interface ReadFanOutListener {
  /** Whether the caller still waits. Only then are other replicas asked in place of those that fail. */
  readonly isCallerWaiting: boolean;
  /** An answer has come, or will never come. */
  onReply(fanOut: ReadFanOut): void;
  /** A replica has collected deleted keys since the merged versions were read. So the get reads again. */
  onCollected(fanOut: ReadFanOut, lastClosed: RoundNumber): void;
  /**
   * `node` serves under another ring. Calls `resume` with true when both nodes have the same ring, or with false when
   * time has run out. Never calls it after the fan-out was replaced.
   */
  onOtherEpoch(
    fanOut: ReadFanOut,
    node: NodeId,
    epoch: number,
    resume: (agreed: boolean) => void,
  ): void;
}

/** The row that a fan-out reads, and the nodes that it may ask. */
export interface ReadFanOutOptions {
  readonly replicas: Replicas;
  readonly rowKey: RowKey;
  readonly bucket: Bucket;
  readonly placement: Placement;
  readonly required: number;
  readonly strict: boolean;
  /** On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
  /** Replies from before this collection round do not count. */
  readonly lastClosed: RoundNumber;
  /** Asks every primary at once, so that each is repaired. All replicas are asked for their whole version set. */
  readonly asksAllPrimaries: boolean;
}

/**
 * Asks the replicas of one read under one placement and merges their answers. One replica is asked for the version set,
 * the others only for its causality. A replica counts towards the quorum when all its versions have been merged: if its
 * causality shows versions that are missing here, they are fetched first.
 */
export class ReadFanOut {
  readonly quorum: ReadQuorum;
  readonly merge: ReadMerge;
  readonly #era: ReadEra;
  readonly #listener: ReadFanOutListener;
  readonly #options: ReadFanOutOptions;
  readonly #candidates: readonly Candidate[];
  #fetched: readonly NodeId[] = [];
  #failures: readonly string[] = [];
  /** The nodes that were asked for their whole version set, and have not answered. */
  #versionsAwaited: readonly NodeId[] = [];

  constructor(listener: ReadFanOutListener, options: ReadFanOutOptions) {
    const { placement, required, strict, bucket, replicas } = options;
    const fallbacks = strict ? [] : placement.fallbacks;
    this.#listener = listener;
    this.#options = options;
    this.#era = new ReadEra(options.lastClosed);
    this.merge = new ReadMerge(bucket.mode);
    this.quorum = new ReadQuorum({
      groups: groupsOf(placement.readGroups, required, placement.regions),
      strict,
      fallbacks,
    });
    this.#candidates = candidatesOf(placement, fallbacks, replicas);
  }

  get placement(): Placement {
    return this.#options.placement;
  }

  /** The era of the versions in `merge`. */
  get era(): Era | undefined {
    return this.#era.era;
  }

  /** One phrase for each replica that did not count, for error messages. */
  get failures(): readonly string[] {
    return this.#failures;
  }

  /** Asks as many replicas as the quorum needs, the best ones first. */
  begin(): void {
    if (this.#options.asksAllPrimaries) {
      for (const candidate of this.#candidates)
        if (candidate.role === "primary") this.askSpare(candidate);
    }
    this.#askMore();
    this.#listener.onReply(this);
  }

  /**
   * Whether only fallbacks have answered, and none of them keeps anything of the row. Such a read has no result: a
   * primary can say that a key does not exist, a fallback cannot.
   */
  get isBlank(): boolean {
    return this.merge.isEmpty && !this.quorum.acknowledged.some(({ role }) => role === "primary");
  }

  /** Asks one more node, even if the quorum is reached. Returns false when all were asked and all have answered. */
  askOneMore(): boolean {
    const next = this.quorum.spare(this.#candidates);
    if (next !== undefined) this.askSpare(next);
    return next !== undefined || this.quorum.awaited.length > 0;
  }

  /** The replica that a hedge would ask: the best one that is not down. Undefined if the quorum is decided. */
  get spare(): Candidate | undefined {
    if (this.quorum.outcome.type !== "pending") return undefined;
    const { replicas } = this.#options;
    return this.quorum.spare(this.#candidates.filter(({ node }) => !replicas.isDown(node)));
  }

  /** Asks one more replica: for the whole version set if that answer is still missing, else for its causality. */
  askSpare(spare: Candidate): void {
    this.quorum.ask(spare);
    this.#read(spare, this.#versionsAwaited.length > 0 ? "versions" : "causality");
  }

  #askMore(): void {
    if (!this.#listener.isCallerWaiting || this.quorum.outcome.type !== "pending") return;
    for (const candidate of this.quorum.choose(this.#candidates)) {
      const enough = this.merge.hasVersions || this.#versionsAwaited.length > 0;
      this.#read(candidate, enough ? "causality" : "versions");
    }
  }

  #read(candidate: Candidate, needed: Want): void {
    const { replicas, rowKey, bucket, placement, deadlineMs, asksAllPrimaries } = this.#options;
    const want = asksAllPrimaries ? "versions" : needed;
    if (want === "versions") this.#versionsAwaited = [...this.#versionsAwaited, candidate.node];
    const { epoch } = placement;
    const options = { epoch, deadlineMs, asFallback: candidate.role === "fallback" };
    const onRead = (reply: ReplicaRead): void => this.#onReply(candidate, want, reply);
    const known = replicas.readFor(candidate.node, rowKey, want, bucket, options, onRead);
    if (known !== undefined) onRead(known);
  }

  #onReply(candidate: Candidate, want: Want, reply: ReplicaRead): void {
    if (want === "versions")
      this.#versionsAwaited = this.#versionsAwaited.filter((node) => node !== candidate.node);
    if (reply.type === "row") this.#checkEra(candidate, want, reply);
    else if (reply.type === "refused" && reply.reason === "epoch") {
      this.#onOtherEpoch(candidate, want, reply.epoch, reply.detail);
    } else this.#onFailure(candidate, detailOf(reply));
    this.fetchUnresolved();
    this.#listener.onReply(this);
  }

  #checkEra(
    candidate: Candidate,
    want: Want,
    { versions, recovering, era }: Extract<ReplicaRead, { readonly type: "row" }>,
  ): void {
    switch (this.#era.add(era)) {
      case "fits":
        this.#onRow(candidate, want, versions, recovering);
        break;
      case "outdated":
        this.#onFailure(candidate, "its copy is from before a collection");
        break;
      case "outdatesOthers":
        this.#listener.onCollected(this, this.#era.lastClosed);
    }
  }

  #onRow(from: Candidate, want: Want, bytes: Uint8Array | undefined, recovering: boolean): void {
    const { node } = from;
    let known: readonly NodeId[];
    try {
      known =
        want === "versions"
          ? this.merge.addVersions(node, bytes, node === this.#options.replicas.self)
          : this.merge.addCausality(node, bytes);
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
      this.#onFailure(from, `sent what is no version set (${error.message})`);
      return;
    }
    if (recovering) {
      this.merge.forget(node);
      this.quorum.add({ node, role: from.role, type: "recovering" });
      this.#replace(node, "is recovering, its data may be incomplete");
    }
    for (const { node, role } of this.#candidates) {
      if (known.includes(node)) this.quorum.add({ node, role, type: "counted" });
    }
  }

  #onFailure(candidate: Candidate, why: string): void {
    const { node, role } = candidate;
    this.merge.forget(node);
    this.quorum.add({ node, role, type: "failed" });
    this.#replace(node, why);
  }

  #replace(node: NodeId, why: string): void {
    this.#failures = [...this.#failures, `${node}: ${why}`];
    this.#askMore();
  }

  /**
   * Asks another replica at once. This one is asked again when both nodes have the same ring and the quorum still
   * waits.
   */
  #onOtherEpoch(candidate: Candidate, want: Want, epoch: number, detail: string): void {
    this.quorum.setAside(candidate);
    this.#askMore();
    this.#listener.onOtherEpoch(this, candidate.node, epoch, (agreed) => {
      this.quorum.expect(candidate);
      if (agreed) {
        this.#read(candidate, want);
      } else {
        this.#onFailure(candidate, detail);
        this.#listener.onReply(this);
      }
    });
  }

  /** Fetches missing versions from one prompt replica at a time, because the others often have the same ones. */
  fetchUnresolved(): void {
    const { unresolved } = this.merge;
    if (unresolved.length === 0) return;
    const { lateness } = this.#options.replicas;
    if (this.#versionsAwaited.some((node) => !lateness?.isLate(node))) return;
    const node = unresolved.find((other) => !this.#fetched.includes(other));
    if (node === undefined) return;
    const candidate = this.#candidates.find((other) => other.node === node);
    if (candidate === undefined) return;
    this.#fetched = [...this.#fetched, candidate.node];
    this.#read(candidate, "versions");
  }
}

/** The nodes that a read may ask, the best first: the primaries, then the fallbacks. */
export function candidatesOf(
  { readGroups }: Placement,
  fallbacks: readonly NodeId[],
  replicas: Replicas,
): readonly Candidate[] {
  const primaries = readGroups.length === 1 ? readGroups[0]! : [...new Set(readGroups.flat())];
  const candidates: Candidate[] = [];
  for (const node of inAskingOrder(replicas, primaries)) candidates.push({ node, role: "primary" });
  for (const node of fallbacks) {
    if (!primaries.includes(node)) candidates.push({ node, role: "fallback" });
  }
  return candidates;
}
