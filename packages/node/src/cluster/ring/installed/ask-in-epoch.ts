import type { NodeId } from "@coterie/core";
import { Refusal } from "@coterie/wire";
import type { PeerAnswers, PeerRequests } from "../../../local/wire/request-kinds.ts";
import { askPeer } from "../../peers/ask-peer.ts";
import type { Peers } from "../../peers/peers.ts";
import { AS_TRANSFER } from "../../peers/transfer-window.ts";
import type { RingGossip } from "./ring-gossip.ts";

export interface AskInEpochParts {
  readonly peers: Pick<Peers, "call">;
  readonly ringGossip: Pick<RingGossip, "agreeWith">;
}

type PagedKind = "scan" | "scanLinearizableKeys";

/** `otherRing`: the rings differed. They agree now or soon, so the question can be asked again. */
type AskedInEpoch<Value> =
  | { readonly type: "answer"; readonly value: Value }
  | { readonly type: "unavailable"; readonly reason: string; readonly otherRing?: true };

/** Asks a question that a replica answers only under the same ring. If the rings differ, both take the newer one. */
export async function askInEpoch<
  Kind extends
    | PagedKind
    | "journal"
    | "leasedJournal"
    | "namedRows"
    | "cut"
    | "readIndex"
    | "roots"
    | "leaves"
    | "linearizableRange",
>(
  { peers, ringGossip }: AskInEpochParts,
  node: NodeId,
  kind: Kind,
  request: PeerRequests[Kind],
  timeoutMs: number,
): Promise<AskedInEpoch<PeerAnswers[Kind]>> {
  const asked = await askPeer(peers, node, kind, request, timeoutMs);
  if (asked.type === "error") return { type: "unavailable", reason: asked.reason };
  if (asked.type !== "answer") return { type: "unavailable", reason: "it does not answer" };
  if (asked.value.refusal === Refusal.EPOCH) await ringGossip.agreeWith(node);
  const { value } = asked;
  const { refusal, detail: reason } = value;
  if (refusal === Refusal.UNSPECIFIED) return { type: "answer", value };
  return { type: "unavailable", reason, ...(refusal === Refusal.EPOCH && { otherRing: true }) };
}

/** Reads a partition at another node, page by page. A page that is unavailable is the last one. */
export async function* pagesAt<Kind extends PagedKind>(
  parts: AskInEpochParts,
  node: NodeId,
  kind: Kind,
  requestFrom: (from: Uint8Array) => PeerRequests[Kind],
): AsyncGenerator<AskedInEpoch<PeerAnswers[Kind]>> {
  let from = new Uint8Array();
  do {
    const page = await askInEpoch(parts, node, kind, requestFrom(from), AS_TRANSFER);
    yield page;
    if (page.type !== "answer") return;
    from = page.value.next.slice();
  } while (from.length > 0);
}
