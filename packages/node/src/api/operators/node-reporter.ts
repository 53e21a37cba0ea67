import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Clock, Timers } from "@coterie/core";
import type { ShardStats } from "@coterie/shard-engine";
import type { NodeReport, NodeReportSchema, RegionLag } from "@coterie/wire";
import type { OverloadGate } from "../../cluster/overload/overload-gate.ts";
import type { Membership } from "../../cluster/peers/membership.ts";
import type { AvoidedMember } from "../../cluster/peers/peer-lateness.ts";
import type { LinearizableUpkeep } from "../../linearizable/linearizable-upkeep.ts";
import { withinTime } from "../../local/background/within-time.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import type { NodePorts } from "../../node-ports.ts";
import type { CollectionLeader } from "../../upkeep/collection/collection-leader.ts";
import type { ReplicaComparison } from "../../upkeep/repair/replica-comparison.ts";
import type { ReplicaRecovery } from "../../upkeep/repair/replica-recovery.ts";
import { VERSION } from "../../version.ts";
import { type ShownAsRecoveringParts, shownAsRecovering } from "./shown-as-recovering.ts";

/** What a node reports about itself to operators. `NodeStatus` has the same fields. */
type NodeStatusFacts = Exclude<MessageInitShape<typeof NodeReportSchema>, NodeReport>;

export interface NodeReporterParts extends ShownAsRecoveringParts {
  readonly store: Pick<NodeStore, "stats" | "lastStats">;
  readonly membership: Pick<Membership, "localHealth">;
  /** What is wrong with the node at present, as phrases. Undefined entries are skipped. */
  readonly troubles: () => readonly (string | undefined)[];
  readonly gate: Pick<OverloadGate, "atCapacity">;
  readonly regionLags: () => RegionLag[];
  readonly avoided: () => readonly AvoidedMember[];
  readonly replicaComparison: Pick<ReplicaComparison, "facts">;
  readonly recovery: Pick<ReplicaRecovery, "waitsFor" | "isStuck">;
  readonly collectionLeader: Pick<CollectionLeader, "facts">;
  readonly linearizableUpkeep: Pick<LinearizableUpkeep, "backlog">;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly featureLevel: number;
  readonly ports: Pick<NodePorts, "freeBytes" | "diskBytes" | "log" | "requestCounts">;
}

/** Other nodes wait a second for the report. It is needed most when the disk is slow, so it does not wait for that. */
const DISK_TIMEOUT_MS = 500;

/** Collects what this node reports about itself. */
export class NodeReporter {
  readonly #parts: NodeReporterParts;
  readonly #startedMs: number;

  constructor(parts: NodeReporterParts) {
    this.#parts = parts;
    this.#startedMs = parts.clock.monotonicMs();
  }

  async report(): Promise<NodeStatusFacts> {
    const {
      store,
      membership,
      troubles,
      replicaComparison,
      recovery,
      collectionLeader,
      clock,
      ports,
    } = this.#parts;
    const asked = Promise.all([
      store.stats(),
      ports.freeBytes?.().catch(() => undefined),
      ports.diskBytes?.().catch(() => undefined),
    ]);
    const [inTime] = await withinTime(this.#parts.timers, DISK_TIMEOUT_MS, [asked]);
    const [shards, diskFreeBytes = 0, diskSizeBytes = 0] = inTime ?? [
      store.lastStats ?? (await store.stats()),
    ];
    const sum = (figure: (shard: (typeof shards)[number]) => number): number =>
      shards.reduce((total, shard) => total + figure(shard), 0);
    const recovering = shownAsRecovering(this.#parts, shards);
    return {
      version: VERSION,
      uptimeMs: Math.round(clock.monotonicMs() - this.#startedMs),
      recoveringPartitions: recovering.length,
      recoveringPartitionList: recovering,
      recoveryWaitsFor: recovery.waitsFor,
      recoveryStuck: recovery.isStuck,
      ...storedIn(shards),
      linearizableKeys: sum((shard) => shard.linearizableKeys),
      removalBacklog: this.#parts.linearizableUpkeep.backlog,
      diskBytes: sum(({ storage }) => (storage?.fileBytes ?? 0) + (storage?.walBytes ?? 0)),
      hints: sum((shard) => shard.hints),
      hintBytes: sum((shard) => shard.hintBytes),
      localHealth: membership.localHealth,
      degraded: troubles()
        .filter((reason) => reason !== undefined)
        .join("; "),
      suspectRows: sum((shard) => shard.suspectRows),
      featureLevel: this.#parts.featureLevel,
      diskFreeBytes: diskFreeBytes + sum(({ storage }) => storage?.reusableBytes ?? 0),
      diskSizeBytes,
      diskSilent: inTime === undefined,
      diskFull: shards.some(({ storage }) => storage?.whyFull !== undefined),
      logLevel: ports.log?.level ?? "",
      requests: ports.requestCounts?.(),
      regionLags: this.#parts.regionLags(),
      avoids: { nodes: [...this.#parts.avoided()] },
      atCapacity: this.#parts.gate.atCapacity,
      linkedShare: linkedShareOf(shards),
      wasLinking: shards.some(({ storage }) => storage?.wasLinking),
      ...replicaComparison.facts,
      ...collectionLeader.facts,
    };
  }
}

/** The rows of all modes, and the size of their keys and values. A shard counts linearizable keys apart. */
export function storedIn(shards: readonly ShardStats[]): { rows: number; rowBytes: number } {
  const stored = { rows: 0, rowBytes: 0 };
  for (const { rows, rowBytes, linearizableKeys, linearizableBytes = 0 } of shards) {
    stored.rows += rows + linearizableKeys;
    stored.rowBytes += rowBytes + linearizableBytes;
  }
  return stored;
}

function linkedShareOf(shards: readonly ShardStats[]): number {
  let keys = 0;
  let unlinked = 0;
  for (const { rows, linearizableKeys, hints, storage } of shards) {
    // The metadata is small. With one more key for each space, also a space without a count has some weight.
    const counts = { rows, linearizableKeys, hints, meta: 0 };
    for (const space of Object.keys(counts) as (keyof typeof counts)[]) {
      keys += counts[space] + 1;
      unlinked += (counts[space] + 1) * (storage?.unlinked?.[space] ?? 0);
    }
  }
  return unlinked === 0 ? 1 : Math.min(0.99, 1 - unlinked / keys);
}
