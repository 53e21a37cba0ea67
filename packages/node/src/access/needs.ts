import type { AdminService, KvService } from "@coterie/wire";
import type { Need } from "./access.ts";
import type { Right } from "./rights.ts";

type Methods = keyof typeof KvService.method | keyof typeof AdminService.method;

/** The fields of requests that decide what they need. */
interface AnyRequest {
  readonly bucket?: unknown;
  readonly name?: unknown;
  readonly acceptLoss?: unknown;
  readonly lookUp?: unknown;
}

const ofBucket =
  (right: Right) =>
  ({ bucket, name }: AnyRequest): Need => {
    const named = bucket as string | { readonly name: string } | undefined;
    return { right, bucket: (typeof named === "object" ? named.name : named) ?? String(name) };
  };

/** What each method demands of its caller. Methods that are not listed are for administrators. */
const NEEDS: Partial<Record<Methods, (request: AnyRequest) => Need>> = {
  put: ofBucket("write"),
  get: ofBucket("read"),
  delete: ofBucket("write"),
  update: (request) => ofBucket(request.lookUp ? "read" : "write")(request),
  getTopology: () => "known",
  getStatus: () => "known",
  getRing: () => "known",
  getRingChange: () => "known",
  getRepair: () => "known",
  listBuckets: () => "known",
  showBucket: ofBucket("any"),
  explainKey: ofBucket("read"),
  createBucket: ofBucket("create"),
  repair: ({ bucket, acceptLoss }) =>
    bucket === "" || acceptLoss ? "administrator" : { right: "admin", bucket: String(bucket) },
};

/** What a unary request needs. A method that is not named above is for administrators. */
export function needOf(method: string, request: object): Need {
  return NEEDS[method as Methods]?.(request as AnyRequest) ?? "administrator";
}

/**
 * Whether a request asks for a change of the cluster, and not only of data. Such requests belong in the log. Of a
 * backup only its beginning does, and restored rows never: they are users' data.
 */
export function isAudited(method: string): boolean {
  return !/^(put|delete|update|get|list|show|explain|read|restoreRows)/.test(method);
}
