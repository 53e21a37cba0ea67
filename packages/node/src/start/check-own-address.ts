import type { NodeId } from "@coterie/core";
import type { Peers } from "../cluster/peers.ts";
import type { Lives } from "../storage/lives.ts";
import { JoinRefused } from "./ask-to-join.ts";

const ASK_MS = 1_000;

export interface OwnAddressParts {
  readonly self: NodeId;
  /** The address that this node advertises. The process does not listen yet. */
  readonly address: string;
  readonly peers: Pick<Peers, "helloAt">;
  readonly lives: Pick<Lives, "giveUp">;
}

/**
 * Throws `JoinRefused` if a process of this node's id already answers at its address, as it does for a clone of its
 * machine. The other nodes could not tell: to them, a new process at a known address is a restart. A node of another id
 * means nothing, because a name may still lead to an address that the other node has got since.
 */
export async function checkOwnAddress({
  self,
  address,
  peers,
  lives,
}: OwnAddressParts): Promise<void> {
  const there = await peers.helloAt(address, ASK_MS);
  if (there?.nodeId !== self) return;
  await lives.giveUp();
  throw new JoinRefused(
    `another process runs as node ${self} at ${address}, which this one advertises: were its settings copied? To test with a copy, make it with \`coterie restore --new-cluster\`, and give it its own --advertise`,
  );
}
