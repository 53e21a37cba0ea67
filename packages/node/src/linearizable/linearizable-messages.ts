// Translates between the messages of linearizable keys and the types of `@coterie/quorum` and `@coterie/shard-engine`.
import { COUNTERS, NO_BALLOT } from "@coterie/caspaxos";
import type { RowKey } from "@coterie/core";
import type { Failed, LinearizableState } from "@coterie/quorum";
import { visibleVersion } from "@coterie/quorum/internal";
import type { LinearizableProposal, PaxosReply, PaxosRequest } from "@coterie/shard-engine";
import {
  Error_Code,
  type KeyBallot,
  type LinearizableCall,
  type LinearizableResult,
  LinearizableStep,
  type RangeEntry,
  Refusal,
} from "@coterie/wire";
import { siblingOf } from "../local/wire/content.ts";
import { type Failure, failure } from "../local/wire/failure.ts";

type Ballot = LinearizableProposal["ballot"];

const NOTHING = new Uint8Array(0);

export function ballotToWire({ counter, proposer }: Ballot): KeyBallot {
  return { $typeName: "coterie.v1.KeyBallot", counter, proposer };
}

/** Whether a number of a peer can be a ballot or a version. Each needs room for the next one. */
export function isCounter(value = 0): boolean {
  return Number.isInteger(value) && value >= 0 && value < Number.MAX_SAFE_INTEGER - COUNTERS;
}

/** A ballot that no node can have made counts as the lowest one. */
export function ballotFromWire({ counter, proposer }: KeyBallot): Ballot {
  return isCounter(counter) ? { counter, proposer } : NO_BALLOT;
}

export function callToWire(
  epoch: number,
  rowKey: RowKey,
  request: PaxosRequest | { readonly type: "state" | "ballot" },
): LinearizableCall {
  const call: LinearizableCall = {
    $typeName: "coterie.v1.LinearizableCall",
    epoch,
    rowKey,
    step: STEPS[request.type],
    state: NOTHING,
    agreedIn: 0,
  };
  if (request.type === "prepare") call.ballot = ballotToWire(request.ballot);
  if (request.type === "accept") {
    call.ballot = ballotToWire(request.proposal.ballot);
    call.state = request.proposal.state;
  }
  return call;
}

const STEPS = {
  prepare: LinearizableStep.PREPARE,
  accept: LinearizableStep.ACCEPT,
  state: LinearizableStep.READ,
  ballot: LinearizableStep.READ_BALLOT,
} as const;

/** What this node says after a vote, or of what it has accepted. */
export function resultToWire(
  epoch: number,
  reply:
    | PaxosReply
    | { readonly type: "told"; readonly accepted: LinearizableProposal | undefined },
): LinearizableResult {
  const result: LinearizableResult = {
    $typeName: "coterie.v1.LinearizableResult",
    refusal: Refusal.UNSPECIFIED,
    epoch,
    detail: "",
    state: NOTHING,
    droppedBefore: 0,
    dormant: false,
  };
  if (reply.type === "outvoted") result.outvotedBy = ballotToWire(reply.promised);
  if (reply.type === "promise") result.droppedBefore = reply.droppedBefore ?? 0;
  if (reply.type === "promise" || reply.type === "told") {
    const { accepted } = reply;
    if (accepted !== undefined) {
      result.accepted = ballotToWire(accepted.ballot);
      result.state = accepted.state;
    }
  }
  return result;
}

export function acceptedFromWire({
  accepted,
  state,
}: LinearizableResult): LinearizableProposal | undefined {
  return accepted && { ballot: ballotFromWire(accepted), state };
}

/** `asked` is the request that the result answers. */
export function replyFromWire(result: LinearizableResult, asked: PaxosRequest["type"]): PaxosReply {
  const { outvotedBy, droppedBefore } = result;
  if (outvotedBy !== undefined) return { type: "outvoted", promised: ballotFromWire(outvotedBy) };
  if (asked === "accept") return { type: "accepted" };
  return { type: "promise", accepted: acceptedFromWire(result), droppedBefore };
}

/** A key as an entry of a page. */
export function entryOf(
  key: Uint8Array,
  state: LinearizableState | undefined,
  keysOnly: boolean,
): RangeEntry {
  const content = keysOnly ? undefined : state?.content;
  return {
    $typeName: "coterie.v1.RangeEntry",
    key,
    siblings: content === undefined ? [] : [siblingOf(content, content.writtenAtMs)],
    siblingCount: keysOnly && state?.content !== undefined ? 1 : undefined,
    context: NOTHING,
    tooLarge: false,
    version: visibleVersion(state),
  };
}

export function failureOf({ reason, required, received, detail }: Failed): Failure {
  const code = reason === "overloaded" ? Error_Code.OVERLOADED : Error_Code.UNAVAILABLE;
  return failure(code, detail, { required, received });
}
