import { encodeUtf8, type Token } from "@coterie/core";
import { isChangeOf, jsonOf } from "@coterie/data-types";
import {
  decodeVersions,
  EMPTY_VERSIONS,
  encodeContextToken,
  highestStamp,
} from "@coterie/versions";
import { Encoding, type GetResponse, type Receipt } from "@coterie/wire";
import { contextOf } from "../read-answer.ts";

/**
 * The context of a key that was never written. It is not empty: a removal that is limited to it removes nothing, while
 * one without a context removes everything.
 */
export function contextOfAbsent(token: Token): Uint8Array {
  const { context } = EMPTY_VERSIONS;
  return encodeContextToken({ context, stamp: highestStamp(EMPTY_VERSIONS), follows: [] }, token);
}

/**
 * Makes the wire message for the result of a read in a bucket with data types. All entries become one JSON value, so
 * that every client can read it.
 */
export function typedAnswer(
  encoded: Uint8Array,
  attemptedAgain: readonly Uint8Array[],
  token: Token,
  receipt: Receipt,
): GetResponse {
  const versions = decodeVersions(encoded);
  const json = jsonOf(versions);
  const value = {
    $typeName: "coterie.v1.Sibling" as const,
    value: encodeUtf8(json ?? ""),
    encoding: Encoding.JSON,
    writtenAtMs: highestStamp(versions).wallMs,
    expiresAtMs: 0,
  };
  return {
    $typeName: "coterie.v1.GetResponse",
    siblings: json === undefined ? [] : [value],
    context: versions.context.isEmpty
      ? contextOfAbsent(token)
      : contextOf(versions, attemptedAgain, token, isChangeOf),
    receipt,
    next: new Uint8Array(0),
    continues: false,
  };
}
