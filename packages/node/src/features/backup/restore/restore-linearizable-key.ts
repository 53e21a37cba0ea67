import { randomBytes, toHex } from "@coterie/core";
import type { LinearizableContent, LinearizableKey } from "@coterie/quorum";
import { visibleVersion } from "@coterie/quorum/internal";
import { decodeVersions } from "@coterie/versions";
import type { Obstacle } from "../../../local/background/obstacle.ts";
import { KEY_TIMEOUT_MS, type LinearizableRowsParts } from "../scan/linearizable-rows.ts";

/** Gives a key the saved value if it is absent, and the saved fence if that is higher than its own. */
export async function restoreLinearizableKey(
  parts: LinearizableRowsParts,
  key: LinearizableKey,
  versions: Uint8Array,
  fence: number,
): Promise<Obstacle | undefined> {
  const { transferCoordinator, transactions, random, clock } = parts;
  const { intents } = transactions;
  const untilMs = clock.monotonicMs() + KEY_TIMEOUT_MS;
  // A key without a version was saved for its fence alone.
  const [version] = decodeVersions(versions).siblings;
  let saved: LinearizableContent | undefined;
  if (version !== undefined) {
    const { value, encoding, expiresAtMs, timestamp } = version;
    if (encoding === "entry")
      return "it has a value of a data type, which a linearizable key cannot have";
    saved = { value, encoding, expiresAtMs, writtenAtMs: timestamp.wallMs };
  }
  const rival = { deadlineMs: untilMs };
  const read =
    fence > 0
      ? await intents.lookThrough(key, await transferCoordinator.read(key, untilMs), rival)
      : undefined;
  if (read?.type === "failed") return read.detail;
  const raisesFence = fence > (read?.state?.fence ?? 0);
  if (saved === undefined && !raisesFence) return undefined;
  // Only a write raises a fence, so a value that stays is written again.
  const kept = raisesFence ? read?.state : undefined;
  const change = {
    // A new one, because the same backup may be restored again after the key was deleted.
    operationId: toHex(randomBytes(random, 16)),
    retry: false,
    sinceEpoch: 0,
    ifVersion: visibleVersion(kept),
    fence: raisesFence ? fence : undefined,
    content: kept?.content ?? saved,
  };
  const outcome = await intents.pass(key, rival, () =>
    transferCoordinator.change(key, change, untilMs),
  );
  const isOutrun = outcome.type === "versionMismatch" || outcome.type === "fenced";
  if (raisesFence && isOutrun) return "a client has changed the key meanwhile";
  return outcome.type === "failed" || outcome.type === "inDoubt" ? outcome.detail : undefined;
}
