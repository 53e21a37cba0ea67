import { create } from "@bufbuild/protobuf";
import type {
  ComparePorts,
  MovedRows,
  PeerAnswer,
  RepairedRow,
  Unavailable,
} from "@coterie/anti-entropy";
import {
  bytesEqual,
  type Clock,
  CodecError,
  type NodeId,
  type Random,
  type RowKey,
  type Timers,
  type Token,
} from "@coterie/core";
import {
  decodeExchangeReply,
  type ExchangeRequest,
  encodeExchangeRequest,
  type Item,
  MerkleTree,
} from "@coterie/merkle-tree";
import type { TreeId } from "@coterie/merkle-tree/internal";
import type { Bucket } from "@coterie/quorum";
import { causalityOf, type Era } from "@coterie/versions";
import { CompareRootsSchema, ExchangeLeavesSchema } from "@coterie/wire";
import { bucketOfRow, isDroppedRow } from "../../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import { AS_TRANSFER } from "../../cluster/peers/transfer-window.ts";
import type { CopyPurpose, PacedCopy } from "../../cluster/replicas/copy-pace.ts";
import { askInEpoch } from "../../cluster/ring/installed/ask-in-epoch.ts";
import { bytesOfTokens, tokensOf } from "../../local/wire/tokens.ts";

export type PeerComparisonParts = CoreWith<
  | "peers"
  | "ringGossip"
  | "store"
  | "cluster"
  | "buckets"
  | "replicas"
  | "rowCopier"
  | "copyPace"
  | "isQuiet"
>;

type SlicePorts = ReturnType<Required<ComparePorts>["slices"]>;

/** Implements the ports of the comparison with the links to other nodes and this node's shards. */
export class PeerComparison implements ComparePorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly isQuiet: () => boolean;
  readonly #parts: PeerComparisonParts;
  readonly #copy: PacedCopy;

  constructor(parts: PeerComparisonParts, purpose: CopyPurpose) {
    this.#copy = { purpose };
    this.clock = parts.clock;
    this.timers = parts.timers;
    this.random = parts.random;
    this.isQuiet = parts.isQuiet;
    this.#parts = parts;
  }

  roots = (trees: readonly TreeId[]): Promise<readonly (Token | undefined)[]> =>
    this.#parts.store.roots(this.#epoch, trees);

  askRoots = async (
    peer: NodeId,
    trees: readonly TreeId[],
    roots: readonly Token[],
  ): Promise<{ type: "differing"; indices: readonly number[] } | Unavailable> => {
    const value = create(CompareRootsSchema, {
      epoch: this.#epoch,
      partitions: trees.map(({ partition }) => partition),
      ns: trees.map(({ n }) => n),
      roots: bytesOfTokens(roots),
    });
    const reply = await askInEpoch(this.#parts, peer, "roots", value, AS_TRANSFER);
    if (reply.type === "unavailable") return reply;
    return { type: "differing", indices: reply.value.differing };
  };

  tree = async (tree: TreeId): Promise<MerkleTree | undefined> => {
    const answer = await this.#parts.store.merkle({ type: "leaves", epoch: this.#epoch, of: tree });
    return answer.type === "leaves"
      ? MerkleTree.decodeLeaves(answer.shape, answer.leaves)
      : undefined;
  };

  items = async (tree: TreeId, leaf: number): Promise<readonly Item[] | undefined> => {
    const answer = await this.#parts.store.merkle({
      type: "items",
      epoch: this.#epoch,
      of: tree,
      leaf,
    });
    return answer.type === "items" ? answer.items : undefined;
  };

  slices = (): SlicePorts => this.#slices;

  readonly #slices: SlicePorts = {
    read: async (of, leaf, slice) => {
      const question = { type: "items", epoch: this.#epoch, of, leaf, slice } as const;
      const answer = await this.#parts.store.merkle(question);
      return answer.type === "items" ? answer : undefined;
    },
    ask: async (peer, { partition, n }, leaf, { from, to, sum }) => {
      const slice = { leaf, from, to, sum: bytesOfTokens(sum ? [sum] : []) };
      const value = create(ExchangeLeavesSchema, { epoch: this.#epoch, partition, n, slice });
      const reply = await askInEpoch(this.#parts, peer, "leaves", value, AS_TRANSFER);
      if (reply.type === "unavailable") return reply;
      const { slice: found, recovering } = reply.value;
      if (found === undefined || found.hashes.length !== 8 * found.rows.length) {
        return { type: "unavailable", reason: "its answer is no slice of a leaf" };
      }
      const items = tokensOf(found.hashes).map((hash, at) => ({ key: found.rows[at]!, hash }));
      return { type: "slice", items, next: found.next, same: found.same, recovering };
    },
  };

  ask = async (
    peer: NodeId,
    { partition, n }: TreeId,
    request: ExchangeRequest,
  ): Promise<PeerAnswer | Unavailable> => {
    const fields = { epoch: this.#epoch, partition, n, request: encodeExchangeRequest(request) };
    const value = create(ExchangeLeavesSchema, fields);
    if (request.type === "list" && this.slices() !== undefined) value.bounded = true;
    const reply = await askInEpoch(this.#parts, peer, "leaves", value, AS_TRANSFER);
    if (reply.type === "unavailable") return reply;
    try {
      const { reply: bytes, recovering, tooLarge = false } = reply.value;
      return { type: "reply", reply: decodeExchangeReply(bytes), recovering, tooLarge };
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
      return { type: "unavailable", reason: `its answer cannot be decoded: ${error.message}` };
    }
  };

  repairRow = async (
    peer: NodeId,
    rowKey: RowKey,
    direction: "pull" | "push" | "both",
  ): Promise<RepairedRow> => {
    const bucket = bucketOfRow(this.#parts.buckets, rowKey);
    const result = { pulled: false, pushed: false };
    const failed = (failure: string): RepairedRow => ({ ...result, failure });
    if (isDroppedRow(this.#parts.buckets, rowKey)) return { ...result, failure: undefined };
    if (bucket === undefined)
      return failed("a row is of a bucket that is not known here yet, or its key is damaged");
    let theirs: Uint8Array | undefined;
    if (direction !== "push") {
      const read = await this.#parts.replicas.read(peer, rowKey, "versions", bucket, this.#options);
      if (read.type !== "row") return failed(`${peer} could not be read`);
      theirs = read.versions;
      if (theirs === undefined && read.recovering) return failed(`a row is damaged at ${peer}`);
      if (theirs !== undefined) {
        result.pulled = await this.#merge(this.#parts.self, rowKey, theirs, bucket, read.era);
        if (!result.pulled) return failed("this node's disk did not take a row");
      }
    }
    if (direction === "pull") return { ...result, failure: undefined };
    const { self, replicas } = this.#parts;
    const ours = await replicas.read(self, rowKey, "versions", bucket, this.#options);
    if (ours.type !== "row") return failed("this node's shard could not be read");
    if (ours.versions === undefined || isAlike(ours.versions, theirs)) {
      return { ...result, failure: undefined };
    }
    result.pushed = await this.#merge(peer, rowKey, ours.versions, bucket, ours.era);
    return result.pushed ? { ...result, failure: undefined } : failed(`${peer} did not take a row`);
  };

  pullLeaves = (peer: NodeId, tree: TreeId, from: number, to: number): Promise<MovedRows> =>
    this.#copyLeaves(peer, this.#parts.self, tree, { from, to });

  pushLeaves = (peer: NodeId, tree: TreeId, from: number, to: number): Promise<MovedRows> =>
    this.#copyLeaves(this.#parts.self, peer, tree, { from, to });

  async #copyLeaves(
    source: NodeId,
    target: NodeId,
    { partition, n }: TreeId,
    span: { from: number; to: number },
  ): Promise<MovedRows> {
    const { self, rowCopier } = this.#parts;
    const options = { ...this.#copy, withValues: true, leaves: { n, ...span } };
    const { rows, obstacle, recovering } = await rowCopier.copy(source, target, partition, options);
    const doubt = recovering && source !== self ? `rows may be missing at ${source}` : undefined;
    return { rows, failure: obstacle ?? doubt };
  }

  get #epoch(): number {
    return this.#parts.cluster.ring.record.epoch;
  }

  get #options(): { epoch: number; deadlineMs: number } {
    return { epoch: this.#epoch, deadlineMs: AS_TRANSFER };
  }

  async #merge(
    to: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    bucket: Bucket,
    era: Era | undefined,
  ): Promise<boolean> {
    const options = { ...this.#options, repair: true, era };
    const { replicas, copyPace } = this.#parts;
    const merged = await replicas.merge(to, rowKey, versions, bucket, options);
    copyPace.spend(this.#copy, rowKey.length + versions.length);
    await copyPace.waitForThrottle(this.#copy);
    return merged.type === "durable";
  }
}

function isAlike(ours: Uint8Array, theirs: Uint8Array | undefined): boolean {
  return theirs !== undefined && bytesEqual(causalityOf(ours), causalityOf(theirs));
}
