import type { NodeId, RowKey } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { type Acknowledgement, requiredCount } from "@coterie/quorum";
import { groupsOf, inRegions, receiptOf, tooFewOwners } from "@coterie/quorum/internal";
import { contextOwnerOf } from "@coterie/shard-engine";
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
  type UpdateRequest,
  type UpdateResponse,
  UpdateResponseSchema,
} from "@coterie/wire";
import type { AbsentBucket } from "../cluster/buckets/bucket-finder.ts";
import { Placements } from "../cluster/replicas/placements.ts";
import { type Failure, failure } from "../local/wire/failure.ts";
import { consistencyOf } from "../local/wire/request-checks.ts";
import { isRange, isSloppy, isWrite } from "../local/wire/request-kinds.ts";
import { receiptToWire } from "../local/wire/write-response.ts";
import { lookUpRemovals } from "./data-types/data-type-changes.ts";
import { contextOfAbsent } from "./data-types/typed-answer.ts";

/**
 * Answers a read of a bucket that does not exist, as if the key were absent. No replica is asked for the row: the
 * owners have said that there is no such bucket (`BucketFinder.find`), so none of them has a row of it. They
 * count as the replicas that a read of an existing bucket would ask. `UNAVAILABLE` if they are too few for the request.
 */
export function absentAnswer(
  request: GetRequest | GetRangeRequest | UpdateRequest,
  rowKey: RowKey,
  { toldBy, wouldBe }: AbsentBucket,
  { self, ring }: { readonly self: NodeId; readonly ring: RingView },
): GetResponse | GetRangeResponse | UpdateResponse | Failure {
  const { r, level } = isWrite(request) ? { r: 0, level: Level.UNSPECIFIED } : request;
  const consistency = consistencyOf(r, { level, strict: request.strict, regions: request.regions });
  const wanted = requiredCount("r", consistency, wouldBe);
  if (wanted.type === "invalid") return failure(Error_Code.INVALID, wanted.detail);
  const required = wanted.count;
  const placement = new Placements(ring, self).of(
    rowKey,
    wouldBe.n,
    consistency.eachRegion === true,
  );
  const { epoch, readGroups: groups, regions } = placement;
  const acknowledged: Acknowledgement[] = [];
  for (const group of groupsOf(groups, required, regions)) {
    const told = toldBy.filter((id) => !group.region || ring.regionOf(id) === group.region.name);
    const primaries = told.filter((id) => group.primaries.includes(id));
    const others = isSloppy(request) ? told.filter((id) => !primaries.includes(id)) : [];
    const stoodIn = others.slice(0, Math.max(0, required - primaries.length));
    const received = primaries.length + stoodIn.length;
    if (received < required) {
      const silent = group.primaries.filter((id) => !told.includes(id)).join(", ");
      const why = silent ? `${silent}: silent or recovering` : tooFewOwners(received);
      const detail = `the read needs ${required} answers${inRegions([group])}, and got ${received}: each says that bucket "${wouldBe.name}" does not exist (${why})`;
      return failure(Error_Code.UNAVAILABLE, detail, { required, received });
    }
    for (const node of primaries) acknowledged.push({ node, role: "primary" });
    for (const node of stoodIn) acknowledged.push({ node, role: "fallback" });
  }
  const facts = { epoch, coordinator: self, required, acknowledged, groups, regions };
  const receipt = receiptToWire(receiptOf({ kind: "r", bucket: wouldBe, ...facts }));
  if (isRange(request)) return create(GetRangeResponseSchema, { receipt });
  const token = contextOwnerOf(rowKey);
  if (request.$typeName === "coterie.v1.GetRequest") {
    // The bucket may be created later for data types.
    return create(GetResponseSchema, { context: contextOfAbsent(token), receipt });
  }
  const changes = lookUpRemovals(request, EMPTY_VERSIONS, token);
  if ("whyInvalid" in changes) return failure(Error_Code.INVALID, changes.whyInvalid);
  return create(UpdateResponseSchema, { changes, receipt });
}
