// The options by which a request shows which kind of bucket it is meant for.
import { type DeleteRequest, type GetRequest, Level, type PutRequest } from "@coterie/wire";
import { whyInvalidVersions } from "../wire/request-checks.ts";
import type { AnyBucket, NewBucket } from "./key-operation.ts";

type Read = Pick<GetRequest, "r" | "level">;
type Write = PutRequest | DeleteRequest;

const NO_QUORUM = "a linearizable bucket takes no r, w or level: every request needs a majority";

export function newBucketOfRead(request: Read): NewBucket {
  return namesQuorum(request.r, request) ? "ordinary" : "any";
}

export function whyNoSuchRead(request: Read, { mode }: AnyBucket): string | undefined {
  return mode === "linearizable" && namesQuorum(request.r, request) ? NO_QUORUM : undefined;
}

export function newBucketOfWrite(request: Write): NewBucket {
  if (hasCondition(request)) return { needs: "linearizable" };
  return namesQuorum(request.w, request) || request.context.length > 0 ? "ordinary" : "any";
}

export function whyNoSuchWrite(request: Write, { mode }: AnyBucket): string | undefined {
  if (mode !== "linearizable") {
    if (!hasCondition(request)) return undefined;
    return `bucket "${request.bucket}" is not linearizable, so a write cannot ask for a version or have a fence`;
  }
  if (namesQuorum(request.w, request)) return NO_QUORUM;
  if (request.context.length === 0) return whyInvalidVersions(request);
  return "a linearizable bucket takes no context: name the version that was read in if_version";
}

function namesQuorum(count: number, { level }: { readonly level: Level }): boolean {
  return count > 0 || level !== Level.UNSPECIFIED;
}

function hasCondition({ ifVersion, fence }: Write): boolean {
  return ifVersion !== undefined || fence !== undefined;
}
