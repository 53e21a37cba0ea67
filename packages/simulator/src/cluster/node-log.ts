import type { NodeId } from "@coterie/core";
import type { NodeEvent } from "@coterie/node";
import type { EventLog } from "../world/event-log.ts";

/**
 * Logs an event of a node. The stack of a fault names files of the installation. It is kept apart from the text of the
 * log, because the digest of a seed must not depend on the directory.
 */
export function logNodeEvent(log: EventLog, node: NodeId, event: NodeEvent): void {
  if (event.type !== "fault") {
    log.add(node, JSON.stringify(event));
    return;
  }
  // biome-ignore lint/plugin: the lines of a stack are only laid out
  const [detail = "", ...stack] = event.detail.split(/\n(?= {4}at )/);
  const aside = stack.length === 0 ? undefined : stack.join("\n");
  log.add(node, JSON.stringify({ ...event, detail }), undefined, aside);
}
