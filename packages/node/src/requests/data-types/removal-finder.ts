import type { Bucket } from "@coterie/quorum";
import { contextOwnerOf } from "@coterie/shard-engine";
import {
  AtLeastSchema,
  create,
  Error_Code,
  Level,
  type UpdateRequest,
  type UpdateResponse,
  UpdateResponseSchema,
} from "@coterie/wire";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { isForEachRegion } from "../../local/wire/request-kinds.ts";
import { receiptToWire } from "../../local/wire/write-response.ts";
import type { CoordinatorAdapter } from "../coordinator-adapter.ts";
import type { RequestTarget } from "../key-request.ts";
import { contextOf } from "../read-answer.ts";
import { isRemoval, lookUpRemovals, partToLookUp, wasCarriedOut } from "./data-type-changes.ts";
import { decodedRead } from "./typed-answer.ts";

/** A removal from a key with data types must name the entries that it removes. This class finds them, on any node. */
export class RemovalFinder {
  readonly #reader: Pick<CoordinatorAdapter, "read">;
  /**
   * Of the requests that share a read, only the first replaces its tombstones. Otherwise each would inherit all the
   * operations that they follow, and add up to 16 KiB to the row.
   */
  readonly #usedReads = new WeakSet<object>();

  constructor(reader: Pick<CoordinatorAdapter, "read">) {
    this.#reader = reader;
  }

  /**
   * Reads the key of an update, and answers with the entries that its removals are to remove.
   *
   * The replicas that carry out the removal may know less than the read has found. Say that "milk" was added as A:1,
   * and again as A:2, which replaced A:1. The read finds A:2. A replica that has only A:1 removes A:2, and still shows
   * "milk". So a strict request reads monotonically, if the quorums of its bucket intersect. Such a read needs no more
   * primaries than the write does.
   *
   * A retry of a request that was carried out always reads monotonically, because it also removes entries that were
   * only replaced (`removedBefore`). The replica that applies it first fetches what this read has found.
   */
  async find(request: UpdateRequest, target: RequestTarget): Promise<UpdateResponse | Failure> {
    const { strict, operationId, atLeast } = request;
    const { n, wMin } = target.bucket;
    const r = lookUpCount(request, target.bucket);
    const monotonic = strict && (r ?? target.bucket.r) + wMin > n;
    const eachRegion = isForEachRegion(request);
    const read = async (count: number | undefined, strict: boolean, monotonic: boolean) => {
      const consistency = { count, level: undefined, strict, eachRegion };
      const got = await this.#reader.read(target, consistency, monotonic, atLeast);
      if (isFailure(got)) return got;
      const isFirst = !this.#usedReads.has(got);
      this.#usedReads.add(got);
      // Further requests of the same read share the whole key, which is decoded once.
      const part = isFirst ? partToLookUp(request, got.versions) : undefined;
      return { set: part ?? decodedRead(got).set, receipt: got.receipt, isFirst };
    };
    let found = await read(r, strict, monotonic);
    if (!monotonic && "set" in found && wasCarriedOut(request, found.set)) {
      found = await read(undefined, true, true);
      if (!("set" in found && wasCarriedOut(request, found.set))) {
        const why =
          "an earlier attempt was carried out, but too few primaries confirm it: try again";
        return request.lookUp
          ? failure(Error_Code.UNAVAILABLE, why)
          : failure(Error_Code.IN_DOUBT, why, { operationId });
      }
    }
    if (!("set" in found)) return found;
    const { isFirst } = found;
    const changes = lookUpRemovals(request, found.set, contextOwnerOf(target.rowKey), isFirst);
    if ("whyInvalid" in changes) return failure(Error_Code.INVALID, changes.whyInvalid);
    if (wasCarriedOut(request, found.set)) {
      const context = contextOf(found.set, [], contextOwnerOf(target.rowKey));
      const atLeast = create(AtLeastSchema, { context, epoch: found.receipt.epoch });
      const at = changes.findIndex(isRemoval);
      if (at >= 0) changes[at] = { ...changes[at]!, atLeast };
    }
    const seen = atLeast && {
      covers: true,
      context: contextOf(found.set, [], contextOwnerOf(target.rowKey)),
    };
    return create(UpdateResponseSchema, {
      changes,
      receipt: receiptToWire(found.receipt),
      ...seen,
    });
  }
}

/**
 * How many replicas a look-up reads, if that is more than the reads of its bucket do. A removal with the level `quorum`
 * must find what was added with that level, and one with `all` whatever was added with the bucket's W.
 */
function lookUpCount({ level }: UpdateRequest, { n, r, rMin, w }: Bucket): number | undefined {
  if (level !== Level.QUORUM && level !== Level.ALL) return undefined;
  return Math.max(r, rMin, Math.floor(n / 2) + 1, level === Level.ALL ? n - w + 1 : 1);
}
