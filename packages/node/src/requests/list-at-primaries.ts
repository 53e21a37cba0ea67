import type { NodeId } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { create, ScanRowsSchema } from "@coterie/wire";
import type { Core } from "../cluster/core/core.ts";
import { askInEpoch } from "../cluster/ring/installed/ask-in-epoch.ts";
import { type ListedPage, unitePages } from "../linearizable/list-at-home.ts";
import type { Obstacle } from "../local/background/obstacle.ts";

const CALL_TIMEOUT_MS = 1_500;

/**
 * Lists a page of a partition in place of its primaries, for a client that has asked the wrong node. The request does
 * not say how many replicas that client wants to hear. So the page has the rows of all that answer, and these must be
 * enough for any read with the bucket's settings.
 */
export async function listAtPrimaries(
  parts: Pick<Core, "peers" | "ringGossip">,
  primaries: readonly NodeId[],
  { r, rMin }: Pick<Bucket, "r" | "rMin">,
  range: { epoch: number; partition: number; from: Uint8Array | undefined },
): Promise<ListedPage | Obstacle> {
  const required = Math.min(Math.max(r, rMin), primaries.length);
  const up = primaries.filter((id) => parts.peers.isUp(id));
  const scan = create(ScanRowsSchema, { ...range, from: range.from ?? new Uint8Array() });
  const answers = await Promise.all(
    (up.length < required ? primaries : up).map((id) =>
      askInEpoch(parts, id, "scan", scan, CALL_TIMEOUT_MS),
    ),
  );
  const pages = answers.flatMap((asked) => (asked.type === "answer" ? asked.value : []));
  const whole = pages.filter(({ recovering, damaged }) => !recovering && !damaged).length;
  if (whole >= required) return unitePages(pages);
  return `only ${whole} of the primaries ${primaries.join(", ")} can list partition ${range.partition}, and ${required} must`;
}
