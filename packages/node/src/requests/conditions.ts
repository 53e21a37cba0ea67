import { type DeleteRequest, type GetRequest, Level, type PutRequest } from "@coterie/wire";
import { whyInvalidVersions } from "../local/wire/request-checks.ts";
import type { AnyBucket, NewBucket } from "./key-operation.ts";

type Read = Pick<GetRequest, "r" | "level">;
type Write = PutRequest | DeleteRequest;

const NO_QUORUM = "a linearizable bucket takes no r, w or level: every request needs a majority";

export function whyNoSuchRead(request: Read, { mode }: AnyBucket): string | undefined {
  return mode === "linearizable" && namesQuorum(request.r, request) ? NO_QUORUM : undefined;
}

export function newBucketOfWrite(request: Write): NewBucket {
  return hasCondition(request) ? { needs: "linearizable" } : "siblings";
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

function hasCondition({ ifVersion, sinceVersion, fence }: Write): boolean {
  return ifVersion !== undefined || sinceVersion !== undefined || fence !== undefined;
}
