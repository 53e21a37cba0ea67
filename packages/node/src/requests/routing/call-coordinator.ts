import type { NodeId } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import { Error_Code, type PeerReply } from "@coterie/wire";
import type { PeerCallOptions, Peers } from "../../cluster/peers.ts";
import { resultOf } from "../../observation/answered-request.ts";
import { callBody, type RequestKind } from "../../wire/request-kinds.ts";
import type { RoutedRequest } from "./routed-request.ts";

/** Share of the remaining time that the coordinator gets. The rest is for its answer to come back. */
const COORDINATOR_SHARE = 0.9;

/** Whether a refusal holds for one node only. `NOT_PRIMARY` means that the two nodes have different rings. */
const IS_OF_ONE_NODE: Readonly<Record<Error_Code, boolean>> = {
  [Error_Code.UNSPECIFIED]: false,
  [Error_Code.INVALID]: false,
  [Error_Code.UNAVAILABLE]: true,
  [Error_Code.IN_DOUBT]: false,
  [Error_Code.OVERLOADED]: true,
  [Error_Code.BUCKET_EXISTS]: false,
  [Error_Code.BUCKET_UNKNOWN]: false,
  [Error_Code.NOT_READY]: true,
  [Error_Code.WRONG_CLUSTER]: false,
  [Error_Code.INTERNAL]: false,
  [Error_Code.NOT_PRIMARY]: true,
  [Error_Code.VERSION_MISMATCH]: false,
  [Error_Code.FENCED]: false,
  [Error_Code.FORBIDDEN]: false,
};

/** Whether another node may accept a request that was refused with this code. Newer nodes may send unknown codes. */
export function mayBeAcceptedElsewhere(code: Error_Code): boolean {
  return IS_OF_ONE_NODE[code] ?? false;
}

/** Asks another node to coordinate the request, and waits for `patienceMs`. This is a part of the request's span. */
export async function callCoordinator<Kind extends RequestKind>(
  peers: Pick<Peers, "call">,
  node: NodeId,
  { kind, request, target, isInDoubt }: RoutedRequest<Kind>,
  patienceMs: number,
  asFallback = false,
): Promise<CallResult<PeerReply>> {
  const timeoutMs = Math.ceil(patienceMs * COORDINATOR_SHARE);
  const body = callBody(kind, { ...request, timeoutMs, ...(isInDoubt && { retry: true }) });
  const options: PeerCallOptions = { era: target.era, asFallback };
  if (target.span === undefined) return peers.call(node, body, patienceMs, options);
  const span = target.span.begin("forward", { node });
  const { traceparent } = span;
  const result = await peers.call(node, body, patienceMs, { ...options, traceparent });
  if (result.type !== "reply") span.end(result.type, result.reason);
  else if (result.reply.body.case !== "error") span.end("ok");
  else span.end(resultOf(result.reply.body.value), result.reply.body.value.message);
  return result;
}
