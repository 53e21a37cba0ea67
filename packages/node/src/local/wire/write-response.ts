import type { Token } from "@coterie/core";
import type { Receipt, WriteOutcome } from "@coterie/quorum";
import { encodeContextToken } from "@coterie/versions";
import { type Receipt as WireReceipt, WriteEffect } from "@coterie/wire";

/** The answer to a put, a delete or an update that was carried out. They have the same fields. */
export interface WriteResponse<Name extends string> {
  readonly $typeName: Name;
  readonly context: Uint8Array;
  readonly receipt: WireReceipt;
  readonly attemptedAgain: boolean;
  readonly effect: WriteEffect;
  /** Only for linearizable keys. */
  readonly version?: number;
}

const EFFECTS = {
  written: WriteEffect.WRITTEN,
  unchanged: WriteEffect.UNCHANGED,
  superseded: WriteEffect.SUPERSEDED,
};

export function writeResponseOf<Name extends string>(
  $typeName: Name,
  outcome: Extract<WriteOutcome, { type: "ok" }>,
  keyToken: Token,
  isRetry: boolean,
): WriteResponse<Name> {
  const { encodedContext, timestamp, follows } = outcome;
  return {
    $typeName,
    context: encodeContextToken({ context: encodedContext, timestamp, follows }, keyToken),
    receipt: receiptToWire(outcome.receipt),
    attemptedAgain: isRetry,
    effect: EFFECTS[outcome.effect],
  };
}

export function receiptToWire(receipt: Receipt): WireReceipt {
  const { epoch, acknowledged, primaries, required, intersects, coordinator } = receipt;
  const wire: WireReceipt = {
    $typeName: "coterie.v1.Receipt",
    epoch,
    acknowledged: acknowledged.slice(),
    primaries,
    required,
    intersects,
    coordinator,
  };
  if (receipt.regions?.length)
    wire.regions = { $typeName: "coterie.v1.RegionNames", names: receipt.regions.slice() };
  return wire;
}
