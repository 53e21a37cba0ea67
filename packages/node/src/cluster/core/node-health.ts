import type { LocalState } from "../../local/storage/local-state.ts";
import type { NodePorts } from "../../node-ports.ts";
import type { StorageNodeConfig } from "../../storage-node-config.ts";
import { DiskWatch } from "../overload/disk-watch.ts";
import { LoadMeter } from "../overload/load-meter.ts";
import { type Load, OverloadGate } from "../overload/overload-gate.ts";
import { SlownessMonitor } from "../overload/slowness-monitor.ts";
import { NodeReadiness } from "../peers/node-readiness.ts";
import type { NodeNetwork } from "./node-network.ts";

/** Whether this node takes requests, and how well it can work at present. */
export interface NodeHealth {
  readonly readiness: NodeReadiness;
  readonly slowness: SlownessMonitor;
  readonly loadMeter: LoadMeter;
  readonly load: Load;
  readonly disk: DiskWatch;
  /** Admits as many requests of clients as this node can answer in time. */
  readonly gate: OverloadGate;
  /** Whether clients leave this node alone, so that background work need not yield to them. */
  readonly isQuiet: () => boolean;
  /** How slow the event loop or the disk is at present. Background work pauses by it. */
  readonly slownessMs: () => number;
  /** What is wrong, each as a sentence. */
  readonly troubles: () => Readonly<Record<"disk" | "clock" | "slow", string | undefined>>;
}

export function buildNodeHealth(
  { limits }: StorageNodeConfig,
  { clock, timers, freeBytes, onEvent }: NodePorts,
  { store, firstStart }: LocalState,
  { clockCheck, membership, peers }: NodeNetwork,
): NodeHealth {
  const slowness = new SlownessMonitor({
    clock,
    timers,
    onLag: (lagMs) => membership.noteLag(lagMs),
    onChange: (reason) => onEvent({ type: "degraded", reason }),
  });
  peers.lateness.addOwnShards(firstStart.nodeId, () => store.untilAnswering());
  const disk = new DiskWatch({
    timers,
    store,
    freeBytes,
    onChange: (reason) => onEvent({ type: "disk", reason }),
    onReadFault: (detail) => onEvent({ type: "fault", doing: "reading from the disk", detail }),
  });
  const slownessMs = (): number => slowness.slownessMs;
  const loadMeter = new LoadMeter(firstStart.nodeId, clock, timers, (monotonicMs) =>
    store.questionWaitMs(monotonicMs),
  );
  store.followWork(clock, {
    began: (kind, monotonicMs) => {
      if (kind !== "question") peers.lateness.ownWorkBegan(monotonicMs);
      if (kind === "write") slowness.commitBegan(monotonicMs);
    },
    answered: (queueMs, monotonicMs) => loadMeter.noteShardWait(queueMs, monotonicMs),
    ended: (kind, beganMs, monotonicMs) => {
      if (kind !== "question") peers.lateness.ownWorkEnded(beganMs, monotonicMs);
      if (kind === "write") slowness.commitEnded(monotonicMs);
    },
  });
  const load: Load = {
    noteCall: () => loadMeter.noteCall(),
    busy: (isFar) => peers.busiest(loadMeter.busy, isFar),
    backlogMs: (monotonicMs) => slowness.backlogMs(monotonicMs),
  };
  const gate = new OverloadGate(clock, timers, load, limits.requestsMax);
  const isQuiet = (): boolean => gate.isQuiet;
  const troubles = () => ({
    disk: disk.trouble,
    clock: clockCheck.trouble,
    slow: slowness.trouble,
  });
  const readiness = new NodeReadiness();
  return { readiness, slowness, loadMeter, load, disk, gate, isQuiet, slownessMs, troubles };
}
