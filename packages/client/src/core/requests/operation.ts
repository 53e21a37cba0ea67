import { fromHex, type Random, randomBytes, toHex } from "@coterie/core";
import type { WriteOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";

const OPERATION_ID = /^[0-9a-fA-F]{32}$/;

/** The identity of a write. Its retries have the same one. */
export interface Operation {
  readonly id: string;
  readonly bytes: Uint8Array;
  /** Whether the caller has given the id. */
  readonly isIdFromCaller: boolean;
}

/** The id may be that of an earlier call if the caller gives it. */
export function operationOf({ operationId }: WriteOptions, random: Random): Operation {
  if (operationId === undefined) {
    const bytes = randomBytes(random, 16);
    return { id: toHex(bytes), bytes, isIdFromCaller: false };
  }
  if (!OPERATION_ID.test(operationId)) {
    throw new CoterieError(
      "INVALID",
      `an operationId is 32 hexadecimal digits, not "${operationId}"`,
    );
  }
  return { id: operationId.toLowerCase(), bytes: fromHex(operationId)!, isIdFromCaller: true };
}
