import type { LinearizableProposal, Voted, WriteLinearizableCommand } from "@coterie/shard-engine";
import type { FrameReader, FrameWriter } from "./frame.ts";

/** Commands on linearizable keys, and their results, between the event loop and a shard's thread. */

type Ballot = WriteLinearizableCommand["ballot"];

const STEPS = ["prepare", "accept", "copy", "drop", "forget"] as const;

export function encodeLinearizableCommand(
  frame: FrameWriter,
  command: WriteLinearizableCommand,
): void {
  frame.uint8(STEPS.indexOf(command.step));
  frame.uint32(command.epoch);
  frame.block(command.rowKey);
  frame.uint8(command.n);
  encodeBallot(frame, command.ballot);
  frame.block(command.state);
  frame.uint32(command.agreedIn ?? 0);
}

export function decodeLinearizableCommand(frame: FrameReader): WriteLinearizableCommand {
  return {
    type: "linearizable",
    step: STEPS[frame.uint8()]!,
    epoch: frame.uint32(),
    rowKey: frame.block(),
    n: frame.uint8(),
    ballot: decodeBallot(frame),
    state: frame.block(),
    agreedIn: frame.uint32(),
  };
}

const PROMISE = 0;
const ACCEPTED = 1;
const OUTVOTED = 2;

export function encodeVoted(frame: FrameWriter, { reply }: Voted): void {
  switch (reply.type) {
    case "promise":
      frame.uint8(PROMISE);
      encodeProposal(frame, reply.accepted);
      frame.uint32(reply.droppedBefore ?? 0);
      break;
    case "accepted":
      frame.uint8(ACCEPTED);
      break;
    case "outvoted":
      frame.uint8(OUTVOTED);
      encodeBallot(frame, reply.promised);
  }
}

export function decodeVoted(frame: FrameReader): Voted {
  switch (frame.uint8()) {
    case PROMISE: {
      const accepted = decodeProposal(frame);
      const droppedBefore = frame.uint32() || undefined;
      return { type: "voted", reply: { type: "promise", accepted, droppedBefore } };
    }
    case ACCEPTED:
      return { type: "voted", reply: { type: "accepted" } };
    default:
      return { type: "voted", reply: { type: "outvoted", promised: decodeBallot(frame) } };
  }
}

type Proposal = LinearizableProposal | undefined;

export function encodeProposal(frame: FrameWriter, proposal: Proposal): void {
  frame.uint8(proposal === undefined ? 0 : 1);
  if (proposal === undefined) return;
  encodeBallot(frame, proposal.ballot);
  frame.block(proposal.state);
}

export function decodeProposal(frame: FrameReader): Proposal {
  if (frame.uint8() === 0) return undefined;
  return { ballot: decodeBallot(frame), state: frame.block() };
}

function encodeBallot(frame: FrameWriter, { counter, proposer }: Ballot): void {
  frame.number(counter);
  frame.text(proposer);
}

function decodeBallot(frame: FrameReader): Ballot {
  return { counter: frame.number(), proposer: frame.text() };
}
