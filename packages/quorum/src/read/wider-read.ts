import { CodecError, type NodeId } from "@coterie/core";
import { ROUNDS_PER_EPOCH } from "@coterie/versions";
import type { GetOutcome } from "../outcomes.ts";
import type { Receipt } from "../receipt.ts";
import { replyOf } from "../replica-calls.ts";
import type { Placement, Ports, ReplicaRead } from "../replicas.ts";
import { SLOW_MS } from "./hedged-read.ts";
import type { ReadRequest } from "./read.ts";
import { ReadEra } from "./read-era.ts";
import { ReadMerge } from "./read-merge.ts";
import type { ReadRepair } from "./read-repair.ts";
import { WriteBack } from "./write-back.ts";

export type Found = Extract<GetOutcome, { type: "ok" }>;

/** What a client has seen of a row. */
export interface Wanted {
  readonly isCoveredBy: (versions: Uint8Array) => boolean;
  /** An epoch in which primaries had all of it. 0: none is known. */
  readonly epoch: number;
}

/** Stands for the nodes of the first read. No node has this id. */
const FIRST_READ = "";
/** When nobody is left to ask. It allows for the longest links. */
const LAST_WAIT_MS = 1_000;

/**
 * Goes on with a read whose quorum lacks something that its client has seen. It asks the primaries of its region, then
 * those of other regions, then the fallbacks, each once. The client repeats the read if that is not enough, so that no
 * request waits at a node for a region to come back.
 */
export class WiderRead {
  readonly #ports: Ports;
  readonly #request: ReadRequest;
  readonly #first: Found;
  readonly #wanted: Wanted;
  readonly #everywhere: Placement;
  readonly #primaries: readonly NodeId[];
  readonly #merge: ReadMerge;
  readonly #era = new ReadEra();
  readonly #answered: NodeId[] = [];
  #state: "open" | "covered" | "outdated" = "open";
  #look = (): void => {};
  readonly #awaited = new Set<NodeId>();

  constructor(ports: Ports, request: ReadRequest, first: Found, wanted: Wanted) {
    this.#ports = ports;
    this.#request = request;
    this.#first = first;
    this.#wanted = wanted;
    this.#everywhere = ports.replicas.placement(request.rowKey, request.bucket, true);
    this.#primaries = [...new Set(this.#everywhere.writeGroups.flat())];
    this.#merge = new ReadMerge(request.bucket.mode);
    this.#merge.addVersions(FIRST_READ, first.versions, true);
    this.#era.add(first.era);
    if (first.receipt.epoch !== this.#everywhere.epoch) this.#state = "outdated";
  }

  /** Undefined if the nodes that answer are behind. */
  async run(repairs: ReadRepair): Promise<Found | undefined> {
    const { rowKey, bucket, consistency, monotonic } = this.#request;
    const placement = this.#ports.replicas.placement(rowKey, bucket, consistency.eachRegion);
    const near = [...new Set(placement.writeGroups.flat())];
    const far = this.#primaries.filter((node) => !near.includes(node));
    const fallbacks = this.#everywhere.fallbacks.filter((node) => !this.#primaries.includes(node));
    const steps = [near, far, fallbacks].filter((nodes) => nodes.length > 0);
    for (const [i, nodes] of steps.entries()) {
      if (this.#state === "open") await this.#ask(nodes, steps.length - i);
    }
    // Only now, because a fallback may have what a primary has lost with its disk.
    if (this.#state === "open" && this.#isRestCollected) this.#state = "covered";
    const isDone = this.#state === "covered" && (!monotonic || (await this.#writeBack(placement)));
    if (!isDone) return undefined;
    const versions = this.#merge.encoded;
    const { era } = this.#era;
    for (const node of near) {
      if (!this.#merge.holds(node)) repairs.add({ node, rowKey, bucket, versions, era });
    }
    return { type: "ok", versions, era, receipt: this.#receipt() };
  }

  /** Resolves when the read is decided, all have answered, or the rest is slow. Slow answers still count later. */
  #ask(nodes: readonly NodeId[], stepsLeft: number): Promise<void> {
    const { clock, timers, replicas } = this.#ports;
    const shareMs = Math.max(0, this.#request.deadlineMs - clock.monotonicMs()) / stepsLeft;
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel();
        stopListening?.();
        resolve();
      };
      const timer = timers.after(Math.min(stepsLeft > 1 ? SLOW_MS : LAST_WAIT_MS, shareMs), end);
      const isPassed = (node: NodeId): boolean =>
        stepsLeft > 1 && !!replicas.lateness?.isLate(node);
      this.#look = (): void => {
        if (this.#state !== "open" || [...this.#awaited].every(isPassed)) end();
      };
      const stopListening = replicas.lateness?.listen(this.#look);
      for (const node of nodes) void this.#read(node);
    });
  }

  async #read(node: NodeId): Promise<void> {
    const { replicas } = this.#ports;
    const { rowKey, bucket, deadlineMs } = this.#request;
    const asFallback = !this.#primaries.includes(node);
    const options = { epoch: this.#everywhere.epoch, deadlineMs, asFallback };
    this.#awaited.add(node);
    const reply = await replyOf<ReplicaRead>((onRead) =>
      replicas.readFor(node, rowKey, "versions", bucket, options, onRead),
    );
    if (reply.type === "row" && this.#state === "open") this.#add(node, reply);
    if (reply.type === "refused" && reply.reason === "epoch")
      replicas.agreeOnEpoch(node, reply.epoch).catch(() => {});
    this.#awaited.delete(node);
    this.#look();
  }

  #add(node: NodeId, { versions, era, recovering }: Extract<ReplicaRead, { type: "row" }>): void {
    const isPrimary = this.#primaries.includes(node);
    if (!isPrimary && versions === undefined) return;
    const fit = this.#era.add(era);
    if (fit === "outdatesOthers") this.#state = "outdated";
    if (fit !== "fits") return;
    try {
      this.#merge.addVersions(node, versions);
    } catch (error) {
      if (error instanceof CodecError) return;
      throw error;
    }
    if (!(isPrimary && recovering)) this.#answered.push(node);
    if (this.#wanted.isCoveredBy(this.#merge.encoded)) this.#state = "covered";
  }

  /**
   * What a primary had in this epoch, and none has now, was collected or folded. What it had in an earlier epoch may
   * lie in a hint or at a former primary, until a round of a later epoch has swept these.
   */
  get #isRestCollected(): boolean {
    const { epoch } = this.#wanted;
    const isSweptSince = (this.#era.era?.lastClosed ?? 0) >= (epoch + 1) * ROUNDS_PER_EPOCH;
    if (epoch === 0 || (epoch !== this.#everywhere.epoch && !isSweptSince)) return false;
    return this.#primaries.every((node) => this.#answered.includes(node));
  }

  #writeBack(placement: Placement): Promise<boolean> {
    const { rowKey, bucket, deadlineMs } = this.#request;
    return new Promise((resolve) =>
      new WriteBack({
        replicas: this.#ports.replicas,
        placement,
        rowKey,
        bucket,
        r: this.#first.receipt.required,
        versions: this.#merge.encoded,
        era: this.#era.era,
        deadlineMs,
        holds: (node) => this.#merge.holds(node),
        onOtherEpoch: (_node, _epoch, resend) => resend(false),
        onCollected: () => resolve(false),
        onOutcome: ({ type }) => resolve(type === "reached"),
      }).begin(),
    );
  }

  #receipt(): Receipt {
    const { receipt } = this.#first;
    const more = this.#answered.filter((node) => !receipt.acknowledged.includes(node));
    return {
      ...receipt,
      acknowledged: [...receipt.acknowledged, ...more],
      primaries: receipt.primaries + more.filter((node) => this.#primaries.includes(node)).length,
    };
  }
}
