import type { NodeId, RowKey } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { requiredCount } from "@coterie/quorum";
import { partitionOfRow } from "@coterie/shard-engine";
import { contextOwnerOf } from "@coterie/shard-engine/internal";
import { EMPTY_VERSIONS } from "@coterie/versions";
import {
  create,
  Error_Code,
  type GetRangeRequest,
  type GetRangeResponse,
  GetRangeResponseSchema,
  type GetRequest,
  type GetResponse,
  GetResponseSchema,
  Level,
  ReceiptSchema,
  type UpdateRequest,
  type UpdateResponse,
  UpdateResponseSchema,
} from "@coterie/wire";
import type { AbsentBucket } from "../buckets/bucket-finder.ts";
import { type Failure, failure } from "../wire/failure.ts";
import { consistencyOf } from "../wire/request-checks.ts";
import { isRange, isSloppy } from "../wire/request-kinds.ts";
import { lookUpRemovals } from "./data-types/data-type-changes.ts";
import { contextOfAbsent } from "./data-types/typed-answer.ts";

/**
 * Answers a read of a bucket that does not exist, as if the key were absent. No replica is asked for the row: the
 * owners have said that there is no such bucket (`BucketFinder.findForRead`), so none of them has a row of it. They
 * count as the replicas that a read of an existing bucket would ask. `UNAVAILABLE` if they are too few for the request.
 */
export function absentAnswer(
  request: GetRequest | GetRangeRequest | UpdateRequest,
  row: RowKey,
  { toldBy, wouldBe }: AbsentBucket,
  { self, ring }: { readonly self: NodeId; readonly ring: RingView },
): GetResponse | GetRangeResponse | UpdateResponse | Failure {
  const { epoch, partitions } = ring.record;
  const { r, level } = "r" in request ? request : { r: 0, level: Level.UNSPECIFIED };
  const consistency = consistencyOf(r, level, request.strict);
  const wanted = requiredCount("r", consistency, wouldBe);
  if (wanted.type === "invalid") return failure(Error_Code.INVALID, wanted.detail);
  const required = wanted.count;
  const group = ring.readGroups(partitionOfRow(row, partitions), wouldBe.n)[0]!;
  const primaries = toldBy.filter((id) => group.includes(id));
  const others = isSloppy(request) ? toldBy.filter((id) => !group.includes(id)) : [];
  const stoodIn = others.slice(0, Math.max(0, required - primaries.length));
  const acknowledged = [...primaries, ...stoodIn];
  const received = acknowledged.length;
  if (received < required) {
    const detail = `the read needs ${required} answers and has ${received}`;
    return failure(Error_Code.UNAVAILABLE, detail, { required, received });
  }
  const intersects = primaries.length + wouldBe.w > wouldBe.n;
  const counted = { acknowledged, primaries: primaries.length, required, intersects };
  const receipt = create(ReceiptSchema, { ...counted, epoch, coordinator: self });
  if (isRange(request)) return create(GetRangeResponseSchema, { receipt });
  const token = contextOwnerOf(row);
  if (request.$typeName === "coterie.v1.GetRequest") {
    // The bucket may be created later for data types.
    return create(GetResponseSchema, { context: contextOfAbsent(token), receipt });
  }
  const changes = lookUpRemovals(request, EMPTY_VERSIONS, token);
  if ("whyInvalid" in changes) return failure(Error_Code.INVALID, changes.whyInvalid);
  return create(UpdateResponseSchema, { changes, receipt });
}
