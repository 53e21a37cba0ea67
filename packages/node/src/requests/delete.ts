import { whyInvalidOperationId } from "../local/wire/request-checks.ts";
import { newBucketOfWrite, whyNoSuchWrite } from "./conditions.ts";
import type { KeyOperation } from "./key-operation.ts";

const ANSWER = "coterie.v1.DeleteResponse";
const TOMBSTONE = {
  tombstone: true,
  encoding: "bytes",
  expiresAtMs: undefined,
  value: new Uint8Array(0),
} as const;

/** Deletes what the client has seen of a key. In a bucket with data types, `DataTypeRequests` makes an update of it. */
export const deletion: KeyOperation<"delete"> = {
  name: "delete",
  writes: true,
  bytes: () => 0,
  whyInvalid: ({ operationId }) => whyInvalidOperationId(operationId),
  newBucket: newBucketOfWrite,
  whyNotFor: whyNoSuchWrite,
  coordinate: (request, rows) =>
    rows.write(ANSWER, request, TOMBSTONE, request.message.context, request.finish),
  linearizable: (request, key, keys) => keys.write(ANSWER, request, key, undefined),
};
