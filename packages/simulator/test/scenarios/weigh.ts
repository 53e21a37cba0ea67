import { type PeerCall, type PeerReply, weighPeerCall, weighPeerReply } from "@coterie/wire";

/** The bytes of a frame between nodes: the sizes of its large fields. */
export function weigh(frame: unknown): number {
  const { requests = [], responses = [] } = frame as {
    requests?: PeerCall[];
    responses?: PeerReply[];
  };
  const sizes = [...requests.map(weighPeerCall), ...responses.map(weighPeerReply)];
  return sizes.reduce((sum, bytes) => sum + bytes, 50);
}
