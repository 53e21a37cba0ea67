import { bytesEqual, type NodeId, type RowKey } from "@coterie/core";
import type { Bucket, Placement, ReplicaRead } from "@coterie/quorum";
import {
  causalityOf,
  decodeCausality,
  EMPTY_VERSIONS,
  encodeVersions,
  subsumes,
} from "@coterie/versions";
import type { CoreWith } from "../../cluster/core/core.ts";
import { withinTime } from "../../local/background/within-time.ts";

export type StateReaderParts = CoreWith<"replicas" | "coordinator">;

/** The result of a strict, monotonic read. */
export interface KeyState {
  readonly versions: Uint8Array;
  /** Primaries that may have more than this state. It does not use up their entries. */
  readonly ahead: readonly NodeId[];
  /** The quorum with which another read finds at least this state. */
  readonly r: number;
  readonly eachRegion: boolean;
}

interface Survey {
  readonly rowKey: RowKey;
  readonly placement: Placement;
  readonly eachRegion: boolean;
  /** The first sends the versions, the others their causality. */
  readonly nodes: readonly NodeId[];
}

type Reply = ReplicaRead | undefined;

const EMPTY = encodeVersions(EMPTY_VERSIONS);

/**
 * Reads the states of the keys of one page. A quorum alone is not enough: an entry may name a write that only its own
 * replica has so far. So every primary whose journal was read is asked. Mostly they agree, and that is the whole read.
 *
 * A read needs its quorum in each region, so that a consumer can go on in any of them. If another region has no quorum,
 * and with `mayReadAlone`, this node's region is enough.
 */
export class StateReader {
  hasReadAlone = false;
  readonly #mayReadAlone: boolean;
  readonly #parts: StateReaderParts;
  readonly #bucket: Bucket;
  readonly #silent: readonly NodeId[];
  readonly #deadlineMs: number;

  constructor(
    parts: StateReaderParts,
    bucket: Bucket,
    silent: readonly NodeId[],
    deadlineMs: number,
    mayReadAlone: boolean,
  ) {
    this.#mayReadAlone = mayReadAlone;
    this.#parts = parts;
    this.#bucket = bucket;
    this.#silent = silent;
    this.#deadlineMs = deadlineMs;
  }

  get leftMs(): number {
    return this.#deadlineMs - this.#parts.clock.monotonicMs();
  }

  /** Undefined for a key that cannot be read now. */
  async read(rows: readonly RowKey[]): Promise<(KeyState | undefined)[]> {
    const { replicas, timers } = this.#parts;
    const surveys = rows.map((rowKey) => this.#surveyOf(rowKey));
    const asked = surveys.flatMap(({ rowKey, nodes, placement: { epoch } }) => {
      const options = { epoch, deadlineMs: this.#deadlineMs };
      return nodes.map((node, i) =>
        replicas.read(node, rowKey, i === 0 ? "versions" : "causality", this.#bucket, options),
      );
    });
    const nodes = surveys.flatMap((survey) => survey.nodes);
    const answering = withinTime(timers, this.leftMs / 2, asked);
    // A node that was late before has been asked on purpose: see `askJournals`.
    const { lateness } = replicas;
    const prompt = [...new Set(nodes)].filter((node) => !lateness.isLate(node));
    const all =
      (await lateness.unless(() => prompt.some((node) => lateness.isLate(node)), answering)) ??
      (await withinTime(
        timers,
        this.leftMs / 2,
        asked.map((reply, i) => lateness.unlessLate(nodes[i]!, reply)),
      ));
    let at = 0;
    const states = surveys.map((survey) => {
      const replies = all.slice(at, at + survey.nodes.length);
      at += replies.length;
      return this.#agreedState(survey, replies) ?? this.#settle(survey, replies);
    });
    return withinTime(timers, this.leftMs, states);
  }

  #surveyOf(rowKey: RowKey): Survey {
    const { replicas } = this.#parts;
    const placement = replicas.placement(rowKey, this.#bucket, true);
    const nodes: NodeId[] = [];
    for (const group of placement.writeGroups) {
      for (const node of group) {
        if (this.#silent.includes(node) || nodes.includes(node)) continue;
        if (node === replicas.self) nodes.unshift(node);
        else nodes.push(node);
      }
    }
    if (this.#mayReadAlone && !this.#areEnough(nodes, placement)) {
      const local = replicas.placement(rowKey, this.#bucket);
      if (this.#areEnough(nodes, local)) {
        this.hasReadAlone = true;
        return { rowKey, placement: local, nodes, eachRegion: false };
      }
    }
    return { rowKey, placement, nodes, eachRegion: true };
  }

  /** Whether these nodes are enough both for a read and for its write-back. */
  #areEnough(nodes: readonly NodeId[], { writeGroups }: Placement): boolean {
    return writeGroups.every(
      (group) =>
        group.filter((node) => nodes.includes(node)).length >=
        Math.max(this.#rOf(group), this.#bucket.wMin),
    );
  }

  /** An r that meets every strict write and every write-back. Unlike the bucket's r, it cannot be altered. */
  #rOf(group: readonly NodeId[]): number {
    return Math.max(this.#bucket.rMin, group.length - this.#bucket.wMin + 1);
  }

  /** The state, if all have the same, and if they are enough. */
  #agreedState(
    { nodes, placement, eachRegion }: Survey,
    replies: readonly Reply[],
  ): KeyState | undefined {
    const [first] = replies;
    if (first?.type !== "row") return undefined;
    const versions = first.versions ?? EMPTY;
    const causality = causalityOf(versions);
    const agrees = (reply: Reply): boolean =>
      reply?.type === "row" &&
      !reply.recovering &&
      (reply.era?.swept ?? 0) === (first.era?.swept ?? 0) &&
      (reply === first || bytesEqual(reply.versions ?? EMPTY, causality));
    return replies.every(agrees) && this.#areEnough(nodes, placement)
      ? { versions, ahead: [], r: this.#rOf(placement.readGroups[0]!), eachRegion }
      : undefined;
  }

  /** Reads at quorum. What a primary has beyond the result is copied to the others, and the key is read once more. */
  async #settle(survey: Survey, replies: readonly Reply[]): Promise<KeyState | undefined> {
    const state = await this.#get(survey, replies);
    const reachable = survey.nodes.filter((_, i) => replies[i]?.type === "row");
    const ahead = state?.ahead.filter((node) => reachable.includes(node)) ?? [];
    if (ahead.length === 0) return state;
    const copies = ahead.map((node) => this.#copy(survey, node, reachable));
    await withinTime(this.#parts.timers, this.leftMs / 2, copies);
    return (await this.#get(survey, replies)) ?? state;
  }

  async #get(
    { rowKey, nodes, placement, eachRegion }: Survey,
    replies: readonly Reply[],
  ): Promise<KeyState | undefined> {
    const r = this.#rOf(placement.readGroups[0]!);
    const outcome = await this.#parts.coordinator.get({
      rowKey,
      bucket: this.#bucket,
      deadlineMs: this.#deadlineMs,
      consistency: { count: r, level: undefined, strict: true, eachRegion },
      monotonic: true,
    });
    if (outcome.type !== "ok") return undefined;
    const found = decodeCausality(causalityOf(outcome.versions));
    const isIncluded = (reply: Reply, i: number): boolean => {
      if (reply?.type !== "row") return false;
      const { versions = EMPTY } = reply;
      return subsumes(found, decodeCausality(i === 0 ? causalityOf(versions) : versions));
    };
    return {
      versions: outcome.versions,
      ahead: nodes.filter((_, i) => !isIncluded(replies[i], i)),
      r,
      eachRegion,
    };
  }

  async #copy(
    { rowKey, placement: { epoch } }: Survey,
    from: NodeId,
    to: readonly NodeId[],
  ): Promise<void> {
    const { replicas } = this.#parts;
    const deadlineMs = this.#deadlineMs;
    const read = await replicas.read(from, rowKey, "versions", this.#bucket, { epoch, deadlineMs });
    if (read.type !== "row" || read.versions === undefined) return;
    const { versions, era } = read;
    const options = { epoch, deadlineMs, repair: true, ...(era && { era }) };
    const others = to.filter((node) => node !== from);
    await Promise.all(
      others.map((node) => replicas.merge(node, rowKey, versions, this.#bucket, options)),
    );
  }
}
