import type { NodeIdList } from "@coterie/core";
import type { Core } from "../cluster/core/core.ts";
import type { Answering } from "../cluster/core/feature.ts";
import { BatchingCoordinator } from "../cluster/overload/batching-coordinator.ts";
import { RowService } from "../cluster/replicas/row-service.ts";
import type { LinearizableFeature } from "../linearizable/linearizable-feature.ts";
import { RequestObservers } from "../local/observation/request-span.ts";
import { SlowRequests } from "../local/observation/slow-requests.ts";
import type { Spans } from "../local/observation/spans.ts";
import { TrafficCounter } from "../local/observation/traffic-counter.ts";
import { GRACE_MS } from "../storage-node-config.ts";
import type { CollectionFeature } from "../upkeep/collection/collection-feature.ts";
import type { HintsFeature } from "../upkeep/hints/hints-feature.ts";
import { ClientService } from "./client-service.ts";
import { CoordinatorAdapter } from "./coordinator-adapter.ts";
import { DataTypeRequests } from "./data-types/data-type-requests.ts";
import { RecentIncrements } from "./data-types/recent-increments.ts";
import { RemovalFinder } from "./data-types/removal-finder.ts";
import { Tallies } from "./data-types/tallies.ts";
import { KEY_OPERATIONS } from "./key-operations.ts";
import { RequestRouter } from "./routing/request-router.ts";

export interface RequestsFeature
  extends Answering<"mergePage" | "readRange" | "explain" | "traffic"> {
  readonly clients: ClientService;
  readonly rowService: RowService;
  readonly traffic: TrafficCounter;
  readonly spans: Spans | undefined;
}

/** Serves the requests of clients, as their coordinator and as a replica. */
export function requestsFeature(
  core: Core,
  { handoff }: HintsFeature,
  { eraSync, collectionLeader }: CollectionFeature,
  {
    linearizableBuckets,
    linearizableCoordinator,
    linearizableRequests,
    transactions,
  }: LinearizableFeature,
): RequestsFeature {
  const { config, ports, clock, timers, random, startId } = core;
  const { cluster, clockCheck, replicas, coordinator, gate, troubles } = core;
  const spans =
    config.slowRequestMs === undefined
      ? ports.spans
      : new SlowRequests({
          ...core,
          thresholdMs: config.slowRequestMs,
          troubles: () => Object.values(troubles()),
          running: () => gate.requests,
          traces: ports.spans,
        });
  const batching = new BatchingCoordinator(coordinator, clock, timers);
  const rows = new CoordinatorAdapter(coordinator, batching, clockCheck, replicas, core);
  const asFallback = {
    whyNotFallback: () => eraSync.whyNotFallback,
    onHintKept: (intendedFor: NodeIdList) => handoff.onHintKept(intendedFor),
  };
  const router = new RequestRouter({
    ...core,
    ...asFallback,
    coordinate: (routed) =>
      new Promise((finish, fail) => {
        const request = Object.assign({}, routed, { finish, fail });
        KEY_OPERATIONS[routed.kind].coordinate(request, rows)?.catch(fail);
      }),
  });
  const tallies = new Tallies(clock, timers, random, config.countersMax);
  const increments = new RecentIncrements(clock, startId, tallies);
  const removalFinder = new RemovalFinder(rows);
  const dataTypeRequests = new DataTypeRequests({ ...core, removalFinder, increments, router });
  const traffic = new TrafficCounter(clock, () => cluster.ring.record.partitions);
  const clients = new ClientService({
    ...core,
    linearizableBuckets,
    linearizableCoordinator,
    linearizableRequests,
    transactions,
    router,
    rows,
    dataTypeRequests,
    traffic,
    limits: config.limits,
    collectGraceMs: config.collection?.graceMs ?? GRACE_MS,
    knowsEras: () => eraSync.whyNotFallback === undefined,
    observers: new RequestObservers({
      clock,
      onRequest: ports.onRequest,
      spans,
      showKeys: config.showKeys === true,
    }),
  });
  const rowService = new RowService({
    ...core,
    ...asFallback,
    whyKept: (rowKey, n, versions) => collectionLeader.explain(rowKey, n, versions),
  });
  return {
    clients,
    rowService,
    traffic,
    spans,
    work: [clients.longPolls],
    onRing: () => clients.watches.checkPlaces(),
    onBucketsChanged: () => clients.watches.checkPlaces(),
    close: () => coordinator.stop(),
    answers: {
      mergePage: (page) => rowService.mergePage(page),
      readRange: (question) => rowService.readRange(question),
      explain: ({ rowKey }) => rowService.explain(rowKey),
      traffic: ({ period }) => traffic.report(period),
    },
  };
}
