import { Error_Code } from "@coterie/wire";
import type { CoreWith } from "../../core/core.ts";
import { type Failure, failure } from "../../wire/failure.ts";

/**
 * Makes the caller ask another node for linearizable keys. Whoever reads or writes one whose time is over deletes its
 * value for the whole cluster, so a node that knows of its wrong clock leaves that to others. One that does not know
 * deletes nothing too early: see `ClockCheck.clusterMs`.
 */
export function clockRefusal({ clockCheck }: CoreWith<"clockCheck">): Failure | undefined {
  const { trouble } = clockCheck;
  if (trouble === undefined) return undefined;
  const detail = `this node cannot tell which linearizable keys have expired: ${trouble}`;
  return failure(Error_Code.UNAVAILABLE, detail);
}
