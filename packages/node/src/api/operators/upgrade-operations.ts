import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import { type RingRegister, raiseFeatureLevel } from "@coterie/rebalance";
import {
  type FinalizeUpgradeResponse,
  FinalizeUpgradeResponseSchema,
  type GetStatusResponse,
  type NodeStatus,
  type RingBlocker,
  RingBlockerSchema,
} from "@coterie/wire";
import type { Cluster } from "../../cluster/peers/cluster.ts";
import {
  featureLevelKnownBy,
  featureLevelOf,
  releaseOf,
} from "../../cluster/peers/feature-levels.ts";
import { type Failure, isFailure } from "../../local/wire/failure.ts";
import { failureOf, forcedTwice } from "./ring-operations.ts";

export interface UpgradeOperationsParts {
  readonly cluster: Pick<Cluster, "ring" | "rivals" | "isOldOrNewOwner">;
  readonly ringRegister: Pick<RingRegister, "replaceRecord">;
  /** Asks every node what it runs. */
  readonly status: () => Promise<GetStatusResponse | Failure>;
}

type UpgradeReport = Pick<
  GetStatusResponse,
  "featureLevel" | "nextFeatureLevel" | "oldestRelease" | "nextOldestRelease" | "upgradeBlockers"
>;

/**
 * The end of an upgrade. After the nodes have got a new release one by one, the cluster still writes the formats of the
 * old one, so that each node can go back to it. `finalize` raises the feature level in the ring record. From then on
 * nodes write the new formats, and refuse those that cannot read them.
 */
export class UpgradeOperations {
  readonly #parts: UpgradeOperationsParts;

  constructor(parts: UpgradeOperationsParts) {
    this.#parts = parts;
  }

  /** The fields of a status that are about upgrades. */
  report(nodes: readonly NodeStatus[]): UpgradeReport {
    const featureLevel = featureLevelOf(this.#parts.cluster.ring.record);
    const nextFeatureLevel = Math.max(featureLevel, ...nodes.map(featureLevelKnownBy));
    const isFinal = featureLevel === nextFeatureLevel;
    return {
      featureLevel,
      nextFeatureLevel,
      oldestRelease: releaseOf(featureLevel),
      nextOldestRelease: firstRelease(nextFeatureLevel, nodes),
      upgradeBlockers: isFinal ? [] : this.#blockers(nodes, nextFeatureLevel),
    };
  }

  async finalize(): Promise<FinalizeUpgradeResponse | Failure> {
    const { cluster, ringRegister, status } = this.#parts;
    const told = await status();
    if (isFailure(told)) return told;
    if (cluster.rivals.length > 0) return forcedTwice(cluster.rivals);
    const { nodes, nextFeatureLevel: next, upgradeBlockers: blockers } = told;
    const answer = (existed: boolean): FinalizeUpgradeResponse => {
      const featureLevel = featureLevelOf(cluster.ring.record);
      const oldestRelease = releaseOf(featureLevel);
      const facts = { featureLevel, oldestRelease, existed, blockers };
      return create(FinalizeUpgradeResponseSchema, facts);
    };
    if (told.featureLevel >= next) return answer(true);
    if (blockers.length > 0) return answer(false);
    const ready = new Set(nodes.filter(isAnswering).map(({ id }) => id));
    const outcome = await ringRegister.replaceRecord((record) =>
      raiseFeatureLevel(record, next, ready),
    );
    if (outcome.type === "done") return answer(false);
    // Another operator was faster.
    return featureLevelOf(cluster.ring.record) >= next ? answer(true) : failureOf(outcome, nodes);
  }

  /**
   * The nodes that could not read the formats of the level. An owner that is down may have run any release, so it must
   * be started or given up first. A member without data that is dead or was stopped is not waited for: it is refused if
   * it comes back unchanged.
   */
  #blockers(nodes: readonly NodeStatus[], level: number): RingBlocker[] {
    const release = firstRelease(level, nodes);
    return nodes.flatMap((node) => {
      const { id } = node;
      if (isAnswering(node)) {
        if (featureLevelKnownBy(node) >= level) return [];
        return blocker(id, `it runs release ${node.version}: install ${release} or newer on it`);
      }
      if (node.nameFault !== undefined) return blocker(id, node.nameFault);
      if (this.#parts.cluster.isOldOrNewOwner(id)) {
        return blocker(
          id,
          `it does not answer: start it with release ${release} or newer. If it is lost for ever: \`coterie ring remove ${id}\``,
        );
      }
      if (node.state === "dead" || node.state === "left") return [];
      return blocker(id, "it does not answer: start it, or wait until it counts as dead");
    });
  }
}

/** The release that brought the level. If this node is older than that, one that knows the level. */
function firstRelease(level: number, nodes: readonly NodeStatus[]): string {
  const newer = nodes.find((node) => featureLevelKnownBy(node) === level)?.version;
  return level > FEATURE_LEVEL && newer !== undefined ? newer : releaseOf(level);
}

function blocker(node: NodeId, reason: string): RingBlocker[] {
  return [create(RingBlockerSchema, { node, reason })];
}

/** If a node does not answer, its status has only what others know. */
function isAnswering({ uptimeMs }: NodeStatus): boolean {
  return uptimeMs > 0;
}
