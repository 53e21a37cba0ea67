import type { NodeId } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import type { PeerCall, PeerReply } from "@coterie/wire";
import type { Failure } from "../../local/wire/failure.ts";
import type { PeerAnswers, PeerCallKind, PeerRequests } from "../../local/wire/request-kinds.ts";
import type { PeerCallOptions, Peers } from "./peers.ts";

/** `notSent`: the peer has certainly done nothing. `lost`: it may have executed the call. */
export type Asked<Value> =
  | { readonly type: "answer"; readonly value: Value; readonly latencyMs: number }
  | { readonly type: "error"; readonly reason: string; readonly value: Failure }
  | { readonly type: "notSent" | "lost"; readonly reason: string };

/** Calls a member, which may be this node, and unpacks its reply. Never rejects. */
export async function askPeer<Kind extends PeerCallKind>(
  peers: Pick<Peers, "call">,
  node: NodeId,
  kind: Kind,
  value: PeerRequests[Kind],
  timeoutMs: number,
  options?: PeerCallOptions,
): Promise<Asked<PeerAnswers[Kind]>> {
  const body = { case: kind, value } as PeerCall["body"];
  return askedOf(kind, await peers.call(node, body, timeoutMs, options));
}

/** Unpacks the result of a call of this kind. */
export function askedOf<Kind extends PeerCallKind>(
  kind: Kind,
  result: CallResult<PeerReply>,
): Asked<PeerAnswers[Kind]> {
  if (result.type !== "reply") return result;
  const { body } = result.reply;
  if (body.case === "error")
    return { type: "error", reason: body.value.message, value: body.value };
  if (body.case !== kind) return { type: "lost", reason: "its answer is of an unknown kind" };
  return { type: "answer", value: body.value as PeerAnswers[Kind], latencyMs: result.latencyMs };
}
