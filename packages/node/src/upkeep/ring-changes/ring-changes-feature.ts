import type { Core } from "../../cluster/core/core.ts";
import type { Answering } from "../../cluster/core/feature.ts";
import type { LinearizableFeature } from "../../linearizable/linearizable-feature.ts";
import { reportToWire } from "../../local/wire/ring-report.ts";
import type { HintsFeature } from "../hints/hints-feature.ts";
import { CopiedPartitions } from "./copied-partitions.ts";
import { LeftoverRemover } from "./leftover-remover.ts";
import { PartitionCopier } from "./partition-copier.ts";
import { RedefinedRowMover } from "./redefined-row-mover.ts";
import { RingChangeDriver } from "./ring-change-driver.ts";
import { RingChangeReporter } from "./ring-change-reporter.ts";

export interface RingChangesFeature extends Answering<"ringReport"> {
  readonly leftoverRemover: LeftoverRemover;
  readonly changeReporter: RingChangeReporter;
}

/** Copies the partitions that this node gains, removes those that it loses, and moves a ring change on. */
export function ringChangesFeature(
  core: Core,
  { handoff }: HintsFeature,
  { linearizableCopier }: LinearizableFeature,
): RingChangesFeature {
  const copiedPartitions = new CopiedPartitions(core.store);
  const leftoverRemover = new LeftoverRemover(core);
  const parts = { ...core, copiedPartitions, leftoverRemover, linearizableCopier };
  const changeReporter = new RingChangeReporter({ ...parts, hints: () => handoff.report() });
  return {
    leftoverRemover,
    changeReporter,
    load: () => copiedPartitions.load(),
    work: [
      new PartitionCopier(parts).loop,
      leftoverRemover.loop,
      new RedefinedRowMover({ ...core, onMoved: () => leftoverRemover.lookAgain() }).loop,
      new RingChangeDriver(core).loop,
    ],
    onRing: (record) => leftoverRemover.onRing(record),
    answers: { ringReport: async () => reportToWire(await changeReporter.report()) },
  };
}
