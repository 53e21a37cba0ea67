import { bytesEqual, type NodeId } from "@coterie/core";
import type { ProcessTime } from "@coterie/wire/internal";
import type { MemberLinks } from "./member-links.ts";
import type { NodeLink } from "./node-link.ts";

/** Who got an attempt of a request with `Request.once`. */
export interface Receiver {
  readonly link: NodeLink;
  readonly nodeId: NodeId | undefined;
  readonly process: ProcessTime | undefined;
}

/** The link to the same process. None if that process is gone, or recognises no repeats. */
export function linksTo(
  { link: first, nodeId, process }: Receiver,
  links: MemberLinks,
): readonly NodeLink[] {
  if (process === undefined) return [];
  // Through a load balancer, the next connection leads to another node. That one relays the call.
  const link = links.linkFor(nodeId!) ?? first;
  if (link.relays && link.nodeId !== nodeId) return [link];
  const present = link.state === "closed" ? undefined : link.process;
  return present && bytesEqual(process.startId, present.startId) ? [link] : [];
}
