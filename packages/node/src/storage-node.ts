import { type NodeId, sleep, type Timers } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import type { SessionServer } from "@coterie/peer-session";
import type { RingChanges, RingRegister } from "@coterie/rebalance";
import type { AnyMailbox } from "@coterie/shard-engine/internal";
import type { NodeHello, PeerCall, PeerReply } from "@coterie/wire";
import type { Access } from "./access/access.ts";
import { commonParts } from "./assembly/common-parts.ts";
import { connectCallbacks } from "./assembly/connect-callbacks.ts";
import { buildNodeHealth } from "./assembly/node-health.ts";
import {
  buildNodeLinearizableKeys,
  type NodeLinearizableKeys,
} from "./assembly/node-linearizable-keys.ts";
import { buildNodeNetwork, type NodeNetwork } from "./assembly/node-network.ts";
import { buildNodeReplication, type NodeReplication } from "./assembly/node-replication.ts";
import { buildNodeServices } from "./assembly/node-services.ts";
import type { Cluster } from "./cluster/cluster.ts";
import type { NodeReadiness } from "./cluster/node-readiness.ts";
import { type RemovalNotice, whyRemovedIsRefused } from "./cluster/removed-node.ts";
import type { FeedReader } from "./feed/feed-reader.ts";
import type { NodePorts } from "./node-ports.ts";
import type { ClientSessions } from "./operations/client-sessions.ts";
import type { Monitoring } from "./operators/monitoring.ts";
import type { OperatorService } from "./operators/operator-service.ts";
import type { RepairOperations } from "./operators/repair-operations.ts";
import type { ClientService } from "./requests/client-service.ts";
import type { RingReportPoller } from "./ring-changes/ring-report-poller.ts";
import { AdmissionService } from "./start/admission-service.ts";
import { JoinRefused } from "./start/ask-to-join.ts";
import { checkOwnAddress } from "./start/check-own-address.ts";
import { FoundingGrants } from "./start/founding-grants.ts";
import { type Beginning, NodeStart } from "./start/node-start.ts";
import type { Lives } from "./storage/lives.ts";
import { type LocalState, openLocalState } from "./storage/local-state.ts";
import type { JoinedCluster } from "./storage/node-birth.ts";
import { StartRefused } from "./storage/node-facts.ts";
import type { RingRegisterState } from "./storage/ring-register-state.ts";
import type { StorageNodeConfig } from "./storage-node-config.ts";
import { VALUE_BYTES_LARGEST } from "./wire/message-room.ts";

/** When the node stops, running requests have this long to finish. */
const FINISH_TIMEOUT_MS = 5_000;
/** How long the last messages to other members have to leave. */
const GOODBYE_WAIT_MS = 50;

/** A part that works in the background while the node serves. */
interface Background {
  start(): void;
  stop(): void;
}

/**
 * One whole storage node, without sockets, disks or clocks of its own. The app runs it over gRPC and SQLite, the
 * simulator over virtual ports.
 *
 * `open` reads the data directory and does nothing that other nodes could notice. `begin` then founds a cluster, joins
 * one, or returns to the one that the node belongs to. It resolves when the node serves clients.
 *
 * `buildNodeNetwork`, `buildNodeHealth`, `buildNodeReplication`, `buildNodeLinearizableKeys` and `buildNodeServices`
 * make its parts, in this order. Each part comes after those that it uses. Where an earlier one has to tell a later one
 * something, `connectCallbacks` links the two.
 */
export class StorageNode {
  /**
   * What a caller may do. `clients` and `operators` check no rights, so whoever calls them for a user asks this first.
   */
  readonly access: Access;
  /** Requests of clients. */
  readonly clients: ClientService;
  readonly feeds: FeedReader;
  readonly operators: OperatorService;
  /** The condition of this node, in numbers. */
  readonly monitoring: Monitoring;
  /** @deprecated Use `operators.repairs`. */
  readonly repairs: RepairOperations;
  readonly ringRegister: RingRegister;
  /** Asks the nodes how far a ring change has come. */
  readonly reportPoller: RingReportPoller;
  /** @deprecated Use `ringRegister` and `reportPoller`. */
  readonly ringChanges: RingChanges;
  /** Sessions that SDKs opened to this node. */
  readonly clientSessions: ClientSessions;
  /** Sessions that other nodes opened to this one. */
  readonly sessions: SessionServer<NodeHello, PeerCall, PeerReply>;
  readonly #address: string;
  readonly #local: LocalState;
  readonly #network: NodeNetwork;
  readonly #cluster: Cluster;
  readonly #readiness: NodeReadiness;
  readonly #replication: NodeReplication;
  readonly #linearizable: NodeLinearizableKeys;
  readonly #timers: Timers;
  readonly #admissionService: AdmissionService;
  readonly #nodeStart: NodeStart;
  /** Started before the first member is dialled. */
  readonly #startedBeforeDialling: readonly Background[];
  /** Started after the first member has been dialled. */
  readonly #startedAfterDialling: readonly Background[];
  /** Set when the node stops serving. Resolves when no request runs any more. */
  #ending: Promise<void> | undefined;
  /** Set when the node hears that it was removed. Resolves when that is stored and reported. */
  #removal: Promise<void> | undefined;
  #isStoreClosed = false;

  private constructor(config: StorageNodeConfig, given: NodePorts, local: LocalState) {
    // Background work that is still running finds the shards closed. That is no fault: the next start resumes it.
    const onEvent: NodePorts["onEvent"] = (event) => {
      if (event.type !== "fault" || !this.#isStoreClosed) given.onEvent(event);
    };
    const ports = { ...given, onEvent };
    this.#timers = ports.timers;
    const { address } = config;
    const { store, facts, birth, acceptor, lives, remembered } = local;
    const network = buildNodeNetwork(config, ports, local);
    const { ringGossip, cluster } = network;
    const common = commonParts(ports, local, network);
    const health = buildNodeHealth(config, ports, local, network);
    const { readiness } = health;
    const replication = buildNodeReplication(config, common, local, health);
    const {
      buckets,
      partitionCopier,
      leftoverRemover,
      redefinedRowMover,
      ringChangeDriver,
      handoff,
      recovery,
    } = replication;

    // The start of this node, and of others that join.
    const grants = new FoundingGrants(store);
    const admissionService = new AdmissionService({ ...common, readiness, buckets, grants });
    const nodeStart = new NodeStart({
      ...common,
      defaultN: replication.bucketFinder.defaultN,
      birth,
      address,
      facts,
      lives,
      remembered,
      buckets,
      grants,
      acceptor,
      readiness,
      isStopped: () => this.#ending !== undefined,
      serve: (...entry) => this.#serve(...entry),
    });

    const linearizable = buildNodeLinearizableKeys(config, common, local, replication);
    const services = buildNodeServices({
      config,
      ports,
      local,
      common,
      health,
      replication,
      linearizable,
      admissionService,
      nodeStart,
    });
    connectCallbacks(network, replication, linearizable, services, (notice) => {
      this.#removal ??= this.#endAsRemoved(notice, onEvent);
    });
    this.access = network.access;
    this.clients = services.clients;
    this.clientSessions = services.clientSessions;
    this.feeds = services.feeds;
    this.operators = services.operators;
    this.monitoring = services.monitoring;
    this.repairs = services.operators.repairs;
    this.sessions = services.sessions;
    this.ringRegister = replication.ringRegister;
    this.reportPoller = replication.reportPoller;
    this.ringChanges = {
      amend: (decide) => this.ringRegister.replaceRecord(decide),
      force: (gone) => this.ringRegister.force(gone),
      reports: () => this.reportPoller.poll(),
    };
    this.#address = address;
    this.#local = local;
    this.#network = network;
    this.#cluster = cluster;
    this.#readiness = readiness;
    this.#replication = replication;
    this.#linearizable = linearizable;
    this.#admissionService = admissionService;
    this.#nodeStart = nodeStart;
    this.#startedBeforeDialling = [
      ringGossip,
      partitionCopier,
      leftoverRemover,
      redefinedRowMover,
      ringChangeDriver,
      lives,
    ];
    const { linearizableUpkeep, abandonedReservations } = linearizable;
    this.#startedAfterDialling = [
      health.slowness,
      health.disk,
      handoff,
      recovery,
      services.replicaComparison,
      services.regionComparison,
      linearizableUpkeep,
      abandonedReservations,
      replication.bucketReminders,
      replication.droppedRowRemover,
      replication.journalMaintenance,
    ];
  }

  /** Reads the data directory. Throws `StartRefused` or `StoreFailure`, and `JoinRefused` if the node was removed. */
  static async open(config: StorageNodeConfig, ports: NodePorts<AnyMailbox>): Promise<StorageNode> {
    const { valueBytesMax } = config.limits;
    if (valueBytesMax > VALUE_BYTES_LARGEST) {
      throw new StartRefused(
        `values of ${valueBytesMax} bytes do not fit into messages: the limit is ${VALUE_BYTES_LARGEST}`,
      );
    }
    const local = await openLocalState(config, ports);
    if (await local.facts.wasRemoved())
      throw new JoinRefused(whyRemovedIsRefused(local.birth.nodeId));
    // From here on, the mailboxes are used only through `local.store`, which adapts those of earlier releases.
    const node = new StorageNode(config, ports as NodePorts, local);
    if (local.birth.cluster !== undefined) await node.#network.installedRing.restore();
    await node.#refuseIfRemoved();
    await node.#replication.buckets.load();
    await node.#network.users.load();
    await node.#replication.copiedPartitions.load();
    await local.store.refreshEras();
    // A recovery gets its epoch only when a majority has told the newest ring: see `RecoveryEpochs`.
    const unasked = (await local.store.recoveringPartitions()).filter(({ epoch }) => epoch === 0);
    local.store.writeGate.distrustRing(unasked.map(({ partition }) => partition));
    return node;
  }

  get id(): NodeId {
    return this.#local.birth.nodeId;
  }

  /** Placement under the current ring of this node. Undefined before it has one. */
  get ring(): RingView | undefined {
    return this.#network.installedRing.ring;
  }

  /** The newest state of the ring register that this node knows. Undefined before it has a ring. */
  get register(): RingRegisterState | undefined {
    return this.#network.installedRing.state;
  }

  /** This directory's acceptor of the ring register: its id, and the version of the newest value that it accepted. */
  get acceptor(): { readonly id: string; readonly acceptedVersion: number } {
    return this.#local.acceptor;
  }

  /** Empty before the node belongs to a cluster. */
  get clusterId(): Uint8Array {
    return this.#cluster.clusterId;
  }

  /** How nodes recognise copied data directories, their own included. */
  get lives(): Pick<Lives, "number" | "keptNumberOf"> {
    return this.#local.lives;
  }

  /** Whether the node already belongs to a cluster. `begin` then needs no argument. */
  get belongs(): boolean {
    return this.#local.birth.cluster !== undefined;
  }

  /**
   * For a process that will listen at another address than it advertises, before it listens. Throws `JoinRefused` if
   * this node already runs there.
   */
  checkOwnAddress(): Promise<void> {
    const { peers } = this.#network;
    return checkOwnAddress({
      self: this.id,
      address: this.#address,
      peers,
      lives: this.#local.lives,
    });
  }

  /**
   * Resolves when the node serves clients or was stopped. Throws `StartRefused` or `JoinRefused` if it cannot start.
   */
  async begin(beginning: Beginning | undefined): Promise<void> {
    await this.#nodeStart.begin(beginning);
    await this.#refuseIfRemoved();
  }

  async #refuseIfRemoved(): Promise<void> {
    if (this.#removal === undefined) return;
    await this.#removal;
    throw new JoinRefused(whyRemovedIsRefused(this.id));
  }

  /** Stops serving at once. The event comes last, because its receiver ends the process. */
  async #endAsRemoved(notice: RemovalNotice, onEvent: NodePorts["onEvent"]): Promise<void> {
    this.#ending ??= this.#stopServing();
    try {
      if (notice === "certain") await this.#local.facts.markRemoved();
    } catch (error) {
      onEvent({
        type: "fault",
        doing: "storing that this node was removed",
        detail: String(error),
      });
    }
    onEvent({ type: "barred", reason: whyRemovedIsRefused(this.id) });
  }

  /** Refuses new requests, lets running ones finish, then closes sessions and shards. Idempotent. */
  async stop(): Promise<void> {
    this.#ending ??= this.#stopServing();
    await this.#ending;
    if (this.#isStoreClosed) return;
    this.#isStoreClosed = true;
    await this.#local.store.close();
  }

  async #stopServing(): Promise<void> {
    this.#readiness.refuseRequests();
    this.clients.longPolls.stop();
    this.#network.membership.stop();
    const { collectionLeader, eraSync } = this.#replication;
    for (const each of [
      ...this.#startedAfterDialling,
      collectionLeader,
      eraSync,
      ...this.#startedBeforeDialling,
    ])
      each.stop();
    this.#network.ringRegisterClient.stop();
    const reason = "this node is stopping";
    await Promise.all([
      // The others must hear that this node leaves. Otherwise they wait for it until it counts as dead.
      sleep(this.#timers, GOODBYE_WAIT_MS),
      this.clientSessions.finish(reason, FINISH_TIMEOUT_MS),
      this.sessions.finish(reason, FINISH_TIMEOUT_MS),
    ]);
    this.#replication.coordinator.stop();
    this.#linearizable.linearizableCoordinator.stop();
    this.#network.peers.close();
    // Copies that were on their way have just failed. Their hints must reach the shards before these close.
    await sleep(this.#timers, 0);
  }

  #serve({ founder }: JoinedCluster, members: readonly string[], isFounding: boolean): void {
    this.#admissionService.start(founder);
    for (const each of this.#startedBeforeDialling) each.start();
    for (const [id, address] of this.#local.remembered) {
      // All owners are dialled, also silent ones. An owner that comes back with an empty disk learns from this that its
      // cluster exists.
      if (this.#cluster.isOldOrNewOwner(id)) this.#network.peers.connectTo(id, address);
    }
    this.#network.membership.start(members);
    for (const each of this.#startedAfterDialling) each.start();
    this.#replication.eraSync.start(isFounding);
    this.#replication.collectionLeader.start();
  }
}
