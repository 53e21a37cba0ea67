import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../connection/cluster-admin.ts";
import type { ClusterAccess } from "../connection/cluster-options.ts";

/** A command that has ended waits this long at most for its last question. */
const TIMEOUT_MS = 3_000;

/**
 * Calls `onFull` once, when a node is first seen at its capacity. Calls wait for room inside the SDK and the nodes, so
 * a command learns of it only by asking. Returns a function that ends the watch.
 */
export function watchCapacity(
  access: ClusterAccess,
  everyMs: number,
  onFull: () => void,
): () => void {
  let isOver = false;
  const stop = (): void => {
    isOver = true;
    clearInterval(timer);
  };
  const look = async (): Promise<void> => {
    try {
      const cluster = new ClusterAdmin({ ...access, timeoutMs: TIMEOUT_MS });
      const { nodes } = await cluster.ask("getStatus", {});
      if (isOver || nodes.every(({ atCapacity }) => atCapacity === undefined)) return;
      stop();
      onFull();
    } catch (error) {
      // The work itself reports a cluster that does not answer.
      if (!(error instanceof CliError)) throw error;
    }
  };
  const timer = setInterval(look, everyMs).unref();
  return stop;
}
