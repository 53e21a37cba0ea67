import { LINK_LIMITS } from "@coterie/peer-session";
import {
  type ClientReply,
  Encoding,
  Level,
  type PutRequest,
  type Sibling,
  type Receipt as WireReceipt,
} from "@coterie/wire";
import { Regions } from "@coterie/wire/internal";
import { CoterieError } from "../coterie-error.ts";
import type { CallOptions, PutOptions } from "../options/call-options.ts";
import { checkCallOptions } from "../options/option-checks.ts";
import type { Basis, Receipt } from "../result.ts";
import { type FullKey, idOfKey, KeyInGroup, keyBytes } from "../values/key.ts";
import type { EncodingName, RawSibling, RawValue } from "../values/raw-value.ts";
import type { Operation } from "./operation.ts";

const LEVELS = { one: Level.ONE, quorum: Level.QUORUM, all: Level.ALL };
const ENCODINGS = { bytes: Encoding.BYTES, utf8: Encoding.UTF8, json: Encoding.JSON };
/**
 * The largest value that a session can carry in one call, with room for the key. The limit of the nodes is lower by
 * default.
 */
const VALUE_BYTES_MAX = LINK_LIMITS.callBytesMax - 64 * 1024;

type Expiry = Pick<PutRequest, "expiresAtMs" | "ttlMs" | "clientWallMs">;
/** The fields of a put that decide what is stored. */
export type Content = Pick<PutRequest, "value" | "encoding"> & Expiry;

/** This client's wall clock, and that of the nodes, which is 0 if it is not known. */
export interface Clocks {
  readonly wallMs: number;
  readonly nodesMs: number;
}

/** Throws a `CoterieError` if no message can carry the value. */
export function contentOf(
  { bytes, encoding }: RawValue,
  options: Pick<PutOptions, "ttlMs" | "expiresAtMs">,
  clocks: Clocks,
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
  return { value: bytes, encoding: ENCODINGS[encoding], ...expiryToSend(options, clocks) };
}

/**
 * Says when a value expires. An expiry of 0 leaves that to the bucket. A duration is counted by the node. Nodes before
 * release 0.5.0 need a time, which counts from the later of this client's clock and theirs.
 */
export function expiryToSend(
  { ttlMs, expiresAtMs = 0 }: Pick<PutOptions, "ttlMs" | "expiresAtMs">,
  { wallMs, nodesMs }: Clocks,
): Expiry {
  if (ttlMs === undefined) return { expiresAtMs, clientWallMs: wallMs };
  return {
    expiresAtMs: Math.floor(Math.max(wallMs, nodesMs)) + ttlMs,
    ttlMs,
    clientWallMs: wallMs,
  };
}

/** The fields by which a request names its key. */
export type WireKey = Pick<PutRequest, "key" | "groupedKey">;

const NO_CONTEXT = new Uint8Array(0);
const NO_KEY = new Uint8Array(0);

export function wireKeyOf(full: FullKey): WireKey {
  if (!(full instanceof KeyInGroup)) return { key: keyBytes(full), groupedKey: undefined };
  const { group, key } = full;
  return { key: NO_KEY, groupedKey: { $typeName: "coterie.v1.GroupedKey", group, key } };
}

/** Checks the options, and returns the fields that all requests for a key have. */
export function keyFieldsOf(
  bucket: string,
  key: FullKey,
  options: CallOptions,
): WireKey & Pick<PutRequest, "bucket" | "level" | "strict" | "regions"> {
  checkCallOptions(options);
  const { level, strict = false } = options;
  const wire = wireKeyOf(key);
  return {
    bucket,
    key: wire.key,
    groupedKey: wire.groupedKey,
    level: level === undefined ? Level.UNSPECIFIED : LEVELS[level],
    strict,
    regions: options.regions === "each" ? Regions.EACH : undefined,
  };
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
  if (receipt === undefined) throw unclearOutcome("a node answered without a receipt", operation);
  const { epoch, acknowledged, primaries, required, intersects, coordinator } = receipt;
  const regions = receipt.regions?.names;
  if (regions !== undefined)
    return { epoch, acknowledged, primaries, required, intersects, coordinator, regions };
  return { epoch, acknowledged, primaries, required, intersects, coordinator };
}

export function unexpectedAnswer(
  asked: string,
  { case: answered }: ClientReply["body"],
  operation?: Operation,
): CoterieError {
  return unclearOutcome(`a node answered a ${asked} with ${answered ?? "nothing"}`, operation);
}

/** If an answer does not say what happened to a write, the write is in doubt. */
function unclearOutcome(message: string, operation: Operation | undefined): CoterieError {
  if (operation === undefined) return new CoterieError("UNAVAILABLE", message);
  return new CoterieError("IN_DOUBT", message, { operationId: operation.id });
}

/** What a write with this basis replaces. */
export function contextOf(basis: Basis): Uint8Array {
  if (basis === "unseen") return NO_CONTEXT;
  // Types are not checked at run time, and a write without a basis would replace nothing.
  if (ArrayBuffer.isView(basis?.context)) return basis.context;
  throw new CoterieError(
    "INVALID",
    `a write is based on a read, on a write or on "unseen"; where a read has been text or JSON, contextToText and contextFromText carry it`,
  );
}
