import { LINK_LIMITS } from "@coterie/peer-session";
import {
  type DeleteRequest,
  Encoding,
  type GetRequest,
  type PutRequest,
  type Sibling,
  type Receipt as WireReceipt,
} from "@coterie/wire";
import { type KeyFields, NOTHING } from "../attempts/key-fields.ts";
import type { Operation } from "../attempts/operation.ts";
import { CoterieError } from "../coterie-error.ts";
import type { PutOptions, ReadOptions } from "../options/call-options.ts";
import type { Basis, Receipt } from "../result.ts";
import type { Now } from "../time/nodes-clock.ts";
import { type FullKey, idOfKey } from "../values/key.ts";
import type { EncodingName, RawSibling, RawValue } from "../values/raw-value.ts";

const ENCODINGS = { bytes: Encoding.BYTES, utf8: Encoding.UTF8, json: Encoding.JSON };
/**
 * The largest value that a session can carry in one call, with room for the key. The limit of the nodes is lower by
 * default.
 */
const VALUE_BYTES_MAX = LINK_LIMITS.callBytesMax - 64 * 1024;

type Expiry = Pick<PutRequest, "expiresAtMs" | "ttlMs" | "clientWallMs">;
/** The fields of a put that decide what is stored. */
export type Content = Pick<PutRequest, "value" | "encoding"> & Expiry;

/** Throws a `CoterieError` if no message can carry the value. */
export function contentOf(
  { bytes, encoding }: RawValue,
  options: Pick<PutOptions, "ttlMs" | "expiresAtMs">,
  now: Now,
): Content {
  if (!ArrayBuffer.isView(bytes) || ENCODINGS[encoding] === undefined) {
    throw new CoterieError("INVALID", "a raw value has bytes and an encoding: json, utf8 or bytes");
  }
  if (bytes.length > VALUE_BYTES_MAX) {
    throw new CoterieError(
      "INVALID",
      `a value of ${bytes.length} bytes is larger than a message takes (${VALUE_BYTES_MAX}): split it`,
    );
  }
  return { value: bytes, encoding: ENCODINGS[encoding], ...expiryToSend(options, now) };
}

/**
 * Says when a value expires. An expiry of 0 leaves that to the bucket. A duration is counted by the node. The time
 * beside it is an estimate for `Transaction.expiresAtMs`, from the later of this client's clock and that of the nodes.
 */
export function expiryToSend(
  { ttlMs, expiresAtMs = 0 }: Pick<PutOptions, "ttlMs" | "expiresAtMs">,
  { wallMs, nodesMs }: Now,
): Expiry {
  const clientWallMs = Math.floor(wallMs);
  if (ttlMs === undefined) return { expiresAtMs, clientWallMs };
  return { expiresAtMs: Math.floor(Math.max(wallMs, nodesMs)) + ttlMs, ttlMs, clientWallMs };
}

const PUT = { $typeName: "coterie.v1.PutRequest" } as const;

// These messages are literals, which is several times faster than `create`.

export function getMessage(
  { bucket, key, groupedKey, level, strict, regions }: KeyFields,
  { r = 0, monotonic = false }: ReadOptions,
  timeoutMs: number,
  attemptedAgain: Uint8Array[],
  part?: Uint8Array,
): GetRequest {
  const $typeName = "coterie.v1.GetRequest";
  // biome-ignore format: a line for each field would say no more
  return { $typeName, bucket, key, groupedKey, level, strict, regions, r, monotonic, timeoutMs, attemptedAgain, part };
}

/** What all attempts of a put or a delete send besides the key, in a bucket of any mode. */
export interface WriteFields
  extends Pick<PutRequest, "w" | "context" | "operationId" | "begunAtMs"> {
  /** Undefined for a delete. */
  readonly content: Content | undefined;
}

export function writeMessage(
  { bucket, key, groupedKey, level, strict, regions }: KeyFields,
  { w, context, operationId, begunAtMs, content }: WriteFields,
  timeoutMs: number,
  retry: boolean,
): PutRequest | DeleteRequest {
  // biome-ignore format: as above
  const message: DeleteRequest = {
    $typeName: "coterie.v1.DeleteRequest",
    bucket, key, groupedKey, level, strict, regions, w, timeoutMs, context, operationId, retry, begunAtMs,
  };
  return content === undefined
    ? message
    : Object.assign<Omit<DeleteRequest, "$typeName">, typeof PUT, Content>(message, PUT, content);
}

/** Names a key in what this client remembers of it. */
export function nameOfKey(bucket: string, key: FullKey): string {
  return `${bucket}/${idOfKey(key)}`;
}

export function siblingOf({ value, encoding, writtenAtMs, expiresAtMs }: Sibling): RawSibling {
  return {
    bytes: value,
    encoding: encodingOf(encoding),
    writtenAtMs,
    expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs,
  };
}

function encodingOf(wire: Encoding): EncodingName {
  if (wire === Encoding.UTF8) return "utf8";
  return wire === Encoding.JSON ? "json" : "bytes";
}

export function receiptOf(receipt: WireReceipt | undefined, operation?: Operation): Receipt {
  if (receipt === undefined) {
    const code = operation === undefined ? "UNAVAILABLE" : "IN_DOUBT";
    throw new CoterieError(code, "a node answered without a receipt", {
      operationId: operation?.id,
    });
  }
  const { epoch, acknowledged, primaries, required, intersects, coordinator } = receipt;
  const regions = receipt.regions?.names;
  if (regions !== undefined)
    return { epoch, acknowledged, primaries, required, intersects, coordinator, regions };
  return { epoch, acknowledged, primaries, required, intersects, coordinator };
}

/** What a write with this basis replaces. */
export function contextOf(basis: Basis): Uint8Array {
  if (basis === "unseen") return NOTHING;
  // Types are not checked at run time, and a write without a basis would replace nothing.
  if (ArrayBuffer.isView(basis?.context)) return basis.context;
  throw new CoterieError(
    "INVALID",
    `a write is based on a read, on a write or on "unseen"; where a read has been text or JSON, contextToText and contextFromText carry it`,
  );
}
