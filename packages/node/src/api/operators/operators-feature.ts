import { create, NodeReportSchema } from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import type { Answering, Feature } from "../../cluster/core/feature.ts";
import type { StartFeature } from "../../cluster/start/start-feature.ts";
import type { BackupFeature } from "../../features/backup/backup-feature.ts";
import { ConsumerSurvey } from "../../features/consumers/consumer-survey.ts";
import type { FeedFeature } from "../../features/feed/feed-feature.ts";
import type { LinearizableFeature } from "../../linearizable/linearizable-feature.ts";
import type { RequestsFeature } from "../../requests/requests-feature.ts";
import type { CollectionFeature } from "../../upkeep/collection/collection-feature.ts";
import type { HintsFeature } from "../../upkeep/hints/hints-feature.ts";
import type { RepairFeature } from "../../upkeep/repair/repair-feature.ts";
import type { RingChangesFeature } from "../../upkeep/ring-changes/ring-changes-feature.ts";
import { AvoidanceWatch } from "./avoidance-watch.ts";
import { countBuckets } from "./bucket-sizes.ts";
import { LogLevels } from "./log-levels.ts";
import { Monitoring } from "./monitoring.ts";
import { NodeReporter } from "./node-reporter.ts";
import { OperatorService } from "./operator-service.ts";
import { regionLags } from "./region-lags.ts";
import { RepairOperations } from "./repair-operations.ts";

export interface OperatorsFeature
  extends Answering<"repair" | "logLevel" | "countBuckets" | "report"> {
  readonly operators: OperatorService;
  readonly monitoring: Monitoring;
}

type Observed = Omit<
  StartFeature &
    HintsFeature &
    LinearizableFeature &
    RingChangesFeature &
    RepairFeature &
    CollectionFeature &
    FeedFeature &
    BackupFeature &
    RequestsFeature,
  keyof Feature
>;

/** What operators see of the other features, and what they can ask of them. */
export function operatorsFeature(core: Core, observed: Observed): OperatorsFeature {
  const { ports, troubles } = core;
  const { clients } = observed;
  const avoidance = new AvoidanceWatch({
    ...core,
    // A member that was stopped keeps its last verdict, and may stay away for ever.
    avoided: () =>
      core.peers.lateness.avoided().filter(({ id }) => core.membership.stateOf(id) !== "left"),
  });
  const parts = {
    ...core,
    ...observed,
    consumers: new ConsumerSurvey({ ...core, ...observed }),
    avoided: () => avoidance.look(),
    regionLags: () => regionLags({ ...core, ...observed }),
  };
  const reporter = new NodeReporter({
    ...parts,
    troubles: () => [core.readiness.whyNotRaised, ...Object.values(troubles())],
    featureLevel: core.cluster.featureLevel,
  });
  const logLevels = new LogLevels({ ...core, log: ports.log });
  const repairs = new RepairOperations(parts);
  const operators = new OperatorService({
    ...parts,
    defaultN: core.bucketFinder.defaultN,
    backUp: ports.backUp,
    reporter,
    repairs,
    logLevels,
  });
  const monitoring = new Monitoring({
    ...parts,
    requests: () => clients.requests,
    waiters: () => clients.longPolls.size,
  });
  return {
    operators,
    monitoring,
    work: [avoidance.loop],
    answers: {
      repair: (request) => repairs.answer(request),
      logLevel: (request) => logLevels.answer(request),
      countBuckets: () => countBuckets(core.store),
      report: async () => create(NodeReportSchema, await reporter.report()),
    },
  };
}
