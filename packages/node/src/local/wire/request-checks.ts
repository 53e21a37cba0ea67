import { whyNotJson } from "@coterie/core";
import type { Consistency, Level } from "@coterie/quorum";
import type { Encoding, ValueEncoding } from "@coterie/versions";
import {
  type GetRangeRequest,
  type GetRequest,
  type PutRequest,
  Regions,
  Encoding as WireEncoding,
  Level as WireLevel,
} from "@coterie/wire";
import { whyInvalidBucketName } from "./bucket.ts";
import { type KeyFields, keyOf } from "./request-key.ts";
import type { RequestKind, RequestOf } from "./request-kinds.ts";

/** Largest size of a key in bytes. */
export const KEY_BYTES_MAX = 4096;
const GROUP_BYTES_MAX = 1024;
/** The limit of a time and of a duration, about 9,000 years. So their sum is exact. */
const TIME_MS_MAX = 2 ** 48;
/** In seconds, these times are in the years 2001 to 5138. Lower ones, such as 1, expire a value at once. */
const LIKE_SECONDS = { min: 1e9, max: 1e11 };

/** Says what is wrong with the fields that every request for a key has. */
export function whyInvalidKeyOrQuorum(request: RequestOf<RequestKind>): string | undefined {
  const why = whyInvalidKey(request.bucket, request);
  return why ?? ("level" in request ? whyInvalidQuorum(request) : undefined);
}

export function whyInvalidQuorum({
  level,
  regions,
}: Pick<GetRequest, "level" | "regions">): string | undefined {
  return whyInvalidLevel(level) ?? whyInvalidRegions(regions);
}

export function whyValueTooLarge({ length }: Uint8Array, bytesMax: number): string | undefined {
  if (length <= bytesMax) return undefined;
  return `the value has ${length} bytes; this node takes values up to ${bytesMax}. Split it, or raise value-bytes-max`;
}

export function whyInvalidEncoding(encoding: WireEncoding): string | undefined {
  if (encodingOf(encoding) !== undefined) return undefined;
  return `encoding ${encoding} is not known to this node: use bytes, utf8 or json`;
}

/** A value that is marked as JSON and is none would fail in every program that reads it. */
export function whyInvalidValue({
  value,
  encoding,
}: Pick<PutRequest, "value" | "encoding">): string | undefined {
  const fault = encoding === WireEncoding.JSON ? whyNotJson(value) : undefined;
  return fault && `the value is marked as JSON, but ${fault}. Correct it, or store it as bytes`;
}

export function whyInvalidExpiry({
  expiresAtMs,
  ttlMs,
  clientWallMs,
}: Pick<PutRequest, "expiresAtMs" | "ttlMs" | "clientWallMs">): string | undefined {
  if (ttlMs !== undefined && !isWholeUpTo(ttlMs, TIME_MS_MAX))
    return `ttl_ms=${ttlMs} is not a whole number of milliseconds from 1 to ${TIME_MS_MAX}`;
  if (ttlMs === undefined && expiresAtMs >= LIKE_SECONDS.min && expiresAtMs < LIKE_SECONDS.max)
    return `expires_at_ms=${expiresAtMs} is before 1974, and seems to count seconds: multiply it by 1000, or give a duration as ttl_ms`;
  if (expiresAtMs === 0 || isWholeUpTo(expiresAtMs, Number.MAX_SAFE_INTEGER))
    return whyInvalidClientTime(clientWallMs);
  return "expires_at_ms is not a whole number of milliseconds since the Unix epoch";
}

export function whyInvalidClientTime(wallMs = 0): string | undefined {
  if (Math.abs(wallMs) <= TIME_MS_MAX) return undefined;
  return "client_wall_ms is not a number of milliseconds since the Unix epoch";
}

function isWholeUpTo(value: number, max: number): boolean {
  return Number.isInteger(value) && value > 0 && value <= max;
}

function whyInvalidLevel(level: WireLevel): string | undefined {
  if (level === WireLevel.UNSPECIFIED || LEVELS[level] !== undefined) return undefined;
  return `level ${level} is not known: use one, quorum or all`;
}

function whyInvalidRegions(regions: Regions | undefined): string | undefined {
  if (regions === undefined || regions in Regions) return undefined;
  return `regions ${regions} is not known: use local or each`;
}

/** Says what is wrong with a bucket's name or a key. Undefined if both are valid. */
export function whyInvalidKey(
  bucket: string,
  fields: KeyFields | GetRangeRequest,
): string | undefined {
  const badName = whyInvalidBucketName(bucket);
  if (badName !== undefined) return badName;
  const { key, group } = keyOf(fields);
  if (key.length === 0) return "a key has 1 to 4096 bytes; this one is empty";
  if (key.length > KEY_BYTES_MAX) {
    return `a key has 1 to ${KEY_BYTES_MAX} bytes; this one has ${key.length}. Put what is long into the value`;
  }
  if (group === undefined) return undefined;
  if ("key" in fields && fields.key.length > 0) {
    return "the request has both key and grouped_key: leave key empty";
  }
  if (group.length === 0 || group.length > GROUP_BYTES_MAX) {
    return `the name of a group has 1 to ${GROUP_BYTES_MAX} bytes; this one has ${group.length}`;
  }
  if (group.length + key.length <= KEY_BYTES_MAX) return undefined;
  return `a group and its key have at most ${KEY_BYTES_MAX} bytes together; these have ${group.length + key.length}`;
}

/** Says what is wrong with the id of an operation. Undefined if it is valid, or if the node has to draw one. */
export function whyInvalidOperationId({ length }: Uint8Array): string | undefined {
  if (length === 0 || length === 16) return undefined;
  return `an operation id has 16 bytes; this one has ${length}`;
}

/** Says what is wrong with the numbers of a write to a linearizable key. */
export function whyInvalidVersions({
  ifVersion,
  fence,
  sinceEpoch,
  sinceVersion,
  knownVersion,
  voidBelow,
}: Partial<Omit<PutRequest, "$typeName">>): string | undefined {
  const isWhole = (value = 0): boolean => Number.isSafeInteger(value) && value >= 0;
  if (!isWhole(ifVersion)) return `if_version=${ifVersion} is no version of a key`;
  if (!isWhole(fence)) return `fence=${fence} is no version of a key`;
  if (!isWhole(sinceVersion)) return `since_version=${sinceVersion} is no version of a key`;
  if (!isWhole(knownVersion)) return `known_version=${knownVersion} is no version of a key`;
  if (!isWhole(voidBelow)) return `void_below=${voidBelow} is no version of a key`;
  return isWhole(sinceEpoch) ? undefined : `since_epoch=${sinceEpoch} is no epoch of the ring`;
}

const LEVELS: Readonly<Record<number, Level | undefined>> = {
  [WireLevel.ONE]: "one",
  [WireLevel.QUORUM]: "quorum",
  [WireLevel.ALL]: "all",
};

/** The bucket's default quorum, which nearly all requests use. */
const SLOPPY: Consistency = {
  count: undefined,
  level: undefined,
  strict: false,
  eachRegion: false,
};
const STRICT: Consistency = { count: undefined, level: undefined, strict: true, eachRegion: false };

/** The quorum that a request asks for, after `whyInvalidRequest` has checked its level. */
export function consistencyOf(
  count: number,
  { level, strict, regions }: Pick<GetRequest, "level" | "strict" | "regions">,
): Consistency {
  const eachRegion = regions === Regions.EACH;
  if (count === 0 && level === WireLevel.UNSPECIFIED && !eachRegion)
    return strict ? STRICT : SLOPPY;
  return { count: count === 0 ? undefined : count, level: LEVELS[level], strict, eachRegion };
}

const ENCODINGS: Readonly<Record<number, ValueEncoding | undefined>> = {
  [WireEncoding.UNSPECIFIED]: "bytes",
  [WireEncoding.BYTES]: "bytes",
  [WireEncoding.UTF8]: "utf8",
  [WireEncoding.JSON]: "json",
};

/** The encoding of a value. Undefined if this node does not know it. The value itself is not checked. */
export function encodingOf(wire: WireEncoding): ValueEncoding | undefined {
  return ENCODINGS[wire];
}

export function encodingToWire(encoding: Encoding): WireEncoding {
  switch (encoding) {
    case "bytes":
      return WireEncoding.BYTES;
    case "utf8":
      return WireEncoding.UTF8;
    case "json":
      return WireEncoding.JSON;
    case "entry":
      // Only `explain` shows single entries.
      return WireEncoding.BYTES;
  }
}
