import type { Core } from "../core/core.ts";
import { JoinRefused } from "./ask-to-join.ts";

const ASK_MS = 1_000;

export interface OwnAddressParts extends Pick<Core, "self" | "peers" | "lives"> {
  /** The address that this node advertises. The process does not listen yet. */
  readonly address: string;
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
