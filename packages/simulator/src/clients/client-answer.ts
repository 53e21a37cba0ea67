import { CoterieError } from "@coterie/client/core";
import { assert } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import { type ClientReply, Error_Code, type Receipt } from "@coterie/wire";
import type { CallOutcome, CallReceipt } from "../history/history.ts";

export function outcomeOf(result: CallResult<ClientReply>): CallOutcome {
  if (result.type === "notSent") return "failed";
  if (result.type === "lost") return "inDoubt";
  const { body } = result.reply;
  if (body.case !== "error") return "ok";
  switch (body.value.code) {
    case Error_Code.INVALID:
      return "invalid";
    case Error_Code.IN_DOUBT:
    case Error_Code.INTERNAL:
      return "inDoubt";
    default:
      return "failed";
  }
}

const CODES = { failed: "UNAVAILABLE", inDoubt: "IN_DOUBT", invalid: "INVALID" } as const;

/** The outcome of a call as an error of the SDK. Undefined if the call succeeded. */
export function errorOf(result: CallResult<ClientReply>): CoterieError | undefined {
  const outcome = outcomeOf(result);
  return outcome === "ok" ? undefined : new CoterieError(CODES[outcome], reasonOf(result)!);
}

export function describe(result: CallResult<ClientReply>): string {
  const reason = reasonOf(result);
  return reason === undefined ? "" : ` (${reason})`;
}

/** Why a call did not succeed, as the client is told. */
export function reasonOf(result: CallResult<ClientReply>): string | undefined {
  if (result.type !== "reply") return result.reason;
  const { body } = result.reply;
  return body.case === "error" ? body.value.message : undefined;
}

export function acknowledgementOf(result: CallResult<ClientReply>): {
  context: Uint8Array;
  receipt: Receipt | undefined;
  attemptedAgain: boolean;
} {
  assert(result.type === "reply", "what was acknowledged has a reply");
  const { body } = result.reply;
  assert(body.case === "put" || body.case === "delete", "a write has the answer of another call");
  const { context, receipt, attemptedAgain } = body.value;
  return { context, receipt, attemptedAgain };
}

export function receiptOf(
  { acknowledged, primaries, intersects, regions, epoch }: Receipt,
  holders?: number,
  via?: string,
): CallReceipt {
  return {
    acknowledged,
    primaries,
    intersects,
    holders,
    ...(regions && { regions: regions.names, epoch, via }),
  };
}

export function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

/** A call with many more arguments overflows the stack. */
const ARGUMENTS_MAX = 8_192;

export function textOf(bytes: Uint8Array): string {
  let text = "";
  for (let from = 0; from < bytes.length; from += ARGUMENTS_MAX) {
    // A spread would iterate over the bytes, which is many times slower.
    const part = bytes.subarray(from, from + ARGUMENTS_MAX);
    text += Reflect.apply(String.fromCharCode, undefined, part);
  }
  return text;
}

/** The fields of a request that name a key. A key with a slash begins with the name of its group. */
export function keyFields({ bucket, key }: { bucket: string; key: string }): {
  bucket: string;
  key?: Uint8Array;
  groupedKey?: { group: Uint8Array; key: Uint8Array };
} {
  const [own, group] = key.split("/").reverse().map(bytesOf) as [Uint8Array, Uint8Array?];
  return group ? { bucket, groupedKey: { group, key: own } } : { bucket, key: own };
}
