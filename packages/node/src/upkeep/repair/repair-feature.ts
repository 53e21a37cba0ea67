import type { Core } from "../../cluster/core/core.ts";
import type { Feature } from "../../cluster/core/feature.ts";
import type { LinearizableFeature } from "../../linearizable/linearizable-feature.ts";
import { FirstVerification } from "./first-verification.ts";
import { PeerComparison } from "./peer-comparison.ts";
import { RegionComparison } from "./region-comparison.ts";
import { ReplicaComparison } from "./replica-comparison.ts";
import { ReplicaRecovery } from "./replica-recovery.ts";
import { UnrecordedStart } from "./unrecorded-start.ts";

export interface RepairFeature extends Feature {
  readonly recovery: ReplicaRecovery;
  readonly replicaComparison: ReplicaComparison;
  readonly regionComparison: RegionComparison;
}

/** Compares replicas, and fills those that were lost. Both cover rows and linearizable keys. */
export function repairFeature(
  core: Core,
  { linearizableCopier, linearizableComparison }: LinearizableFeature,
): RepairFeature {
  const { antiEntropy = {} } = core.config;
  const unrecordedStart = new UnrecordedStart(core);
  const parts = {
    ...core,
    linearizableCopier,
    linearizableComparison,
    unrecordedStart,
    peerComparison: new PeerComparison(core, "other"),
    isSlow: (): boolean => core.slowness.trouble !== undefined,
  };
  const recovery = new ReplicaRecovery({
    ...parts,
    peerComparison: new PeerComparison(core, "lostCopy"),
    damagedMs: core.comparisonIntervalMs,
  });
  const replicaComparison = new ReplicaComparison({ ...parts, options: antiEntropy });
  const regionComparison = new RegionComparison({ ...parts, ...antiEntropy });
  const firstVerification = new FirstVerification({ ...core, replicaComparison });
  return {
    recovery,
    replicaComparison,
    regionComparison,
    load: () => firstVerification.load(),
    work: [recovery, replicaComparison, regionComparison.loop, firstVerification.loop],
    onRing: () => {
      regionComparison.loop.start();
      unrecordedStart.onRing();
    },
  };
}
