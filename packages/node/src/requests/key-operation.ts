import type { RingRecord } from "@coterie/hash-ring";
import type { Bucket, LinearizableKey } from "@coterie/quorum";
import type { Error_Code } from "@coterie/wire";
import type {
  LinearizableRequest,
  LinearizableRequests,
} from "../linearizable/linearizable-requests.ts";
import type { ClientOperation } from "../local/observation/answered-request.ts";
import type { RequestKind, RequestOf } from "../local/wire/request-kinds.ts";
import type { ClientLimits } from "../storage-node-config.ts";
import type { ClusterTime, CoordinatorAdapter } from "./coordinator-adapter.ts";
import type { OpenRequest } from "./key-request.ts";

/** The bucket of a request. Of a linearizable one, only the mode matters here. */
export type AnyBucket = Bucket | { readonly mode: "linearizable" };

/**
 * What a write does if its bucket does not exist: it creates one of this mode. A conditional write creates none, and
 * `needs` one of this mode.
 */
export type NewBucket = "siblings" | "types" | { readonly needs: "lww" | "linearizable" };

/**
 * One kind of request for a key: all that distinguishes it from the other kinds. `RequestPath` calls the members in the
 * order in which they stand here.
 */
export interface KeyOperation<Kind extends RequestKind> {
  /** Its name in metrics and traces. */
  readonly name: ClientOperation;
  readonly writes: boolean;
  /** The bytes that a write carries besides its key. */
  bytes?(request: RequestOf<Kind>): number;
  /** Asked before the gate, because such a request must not pass for load. */
  whyTooLarge?(request: RequestOf<Kind>, limits: ClientLimits): string | undefined;
  /** Says what is wrong with the fields that only this kind has, whatever the bucket is like. */
  whyInvalid(request: RequestOf<Kind>, node: { readonly isForwarded: boolean }): string | undefined;
  /** Absent for reads. */
  newBucket?(request: RequestOf<Kind>): NewBucket;
  /** Fills in what all attempts must share. Only the node that got the request from its client does this. */
  complete?(request: RequestOf<Kind>, time: ClusterTime): void;
  /** Says why this bucket takes no such request. */
  whyNotFor(request: RequestOf<Kind>, bucket: AnyBucket, record: RingRecord): string | undefined;
  /**
   * The code of that refusal for an ordinary bucket, if another node has forwarded the request. That node has checked
   * it, and so knows more. Default `NOT_PRIMARY`, after which it sends its ring and tries again.
   */
  readonly codeIfForwarded?: Error_Code;
  /** Carries the request out in an ordinary bucket, with this node as its coordinator, and finishes it. */
  coordinate(request: OpenRequest<Kind>, rows: CoordinatorAdapter): void | Promise<void>;
  /** The same in a linearizable bucket. Absent if `whyNotFor` refuses those. */
  linearizable?(
    request: LinearizableRequest<Kind>,
    key: LinearizableKey,
    keys: LinearizableRequests,
  ): void | Promise<void>;
}
