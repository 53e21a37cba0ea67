import { type NodeId, sleep } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { Tick } from "@coterie/peer-session";
import type { RingRegister } from "@coterie/rebalance";
import { type ClientSessions, clientSessions } from "./api/dispatch/client-sessions.ts";
import { type Call, serveOperation } from "./api/dispatch/operations.ts";
import { Relay } from "./api/dispatch/relay.ts";
import type { Monitoring } from "./api/operators/monitoring.ts";
import type { OperatorService } from "./api/operators/operator-service.ts";
import { PeerService } from "./api/peer-calls/peer-service.ts";
import { type PeerSessions, peerSessions } from "./api/peer-calls/peer-sessions.ts";
import type { Access } from "./cluster/access/access.ts";
import { buildCore, type Core } from "./cluster/core/core.ts";
import type { Feature } from "./cluster/core/feature.ts";
import { type RemovalNotice, whyRemovedIsRefused } from "./cluster/peers/removed-node.ts";
import type { RingReportPoller } from "./cluster/ring/register/ring-report-poller.ts";
import { JoinRefused } from "./cluster/start/ask-to-join.ts";
import { checkOwnAddress } from "./cluster/start/check-own-address.ts";
import type { Beginning } from "./cluster/start/check-start.ts";
import { connectCallbacks } from "./connect-callbacks.ts";
import { type Features, featuresOf } from "./feature-list.ts";
import type { FeedReader } from "./features/feed/feed-reader.ts";
import { withinTime } from "./local/background/within-time.ts";
import type { Lives } from "./local/storage/lives.ts";
import { type LocalState, openLocalState } from "./local/storage/local-state.ts";
import { StartRefused } from "./local/storage/node-facts.ts";
import type { RingRegisterState } from "./local/storage/ring-register-state.ts";
import { VALUE_BYTES_LARGEST } from "./local/wire/message-room.ts";
import { faultEvent } from "./node-event.ts";
import type { NodePorts } from "./node-ports.ts";
import type { ClientService } from "./requests/client-service.ts";
import type { StorageNodeConfig } from "./storage-node-config.ts";

/** When the node stops, running requests have this long to finish. */
const FINISH_TIMEOUT_MS = 5_000;
/** How long the last messages to other members have to leave. */
const GOODBYE_WAIT_MS = 50;

/**
 * One whole storage node, without sockets, disks or clocks of its own. The app runs it over gRPC and SQLite, the
 * simulator over virtual ports.
 *
 * `open` reads the data directory and does nothing that other nodes could notice. `begin` then founds a cluster, joins
 * one, or returns to the one that the node belongs to. It resolves when the node serves clients.
 *
 * A node is a `Core` and a list of features. Each `Feature` assembles its own parts over the core.
 */
export class StorageNode {
  /**
   * What a caller may do. `clients` and `operators` check no permissions, so whoever calls them for a user asks this
   * first.
   */
  readonly access: Access;
  /** Requests of clients. */
  readonly clients: ClientService;
  readonly feeds: FeedReader;
  readonly operators: OperatorService;
  /** Calls that name another node. */
  readonly relay: Relay;
  /** The condition of this node, in numbers. */
  readonly monitoring: Monitoring;
  readonly ringRegister: RingRegister & Pick<Core["ringRegister"], "renewAcceptors">;
  /** Asks the nodes how far a ring change has come. */
  readonly reportPoller: RingReportPoller;
  /** Sessions that SDKs opened to this node. */
  readonly clientSessions: ClientSessions;
  /** Sessions that other nodes opened to this one. */
  readonly sessions: PeerSessions;
  readonly #core: Core;
  readonly #features: Features;
  /** The running calls that came without a session. */
  readonly #calls = new Set<Promise<object>>();
  /** Set when the node stops serving. Resolves when no request runs any more. */
  #ending: Promise<void> | undefined;
  /** Set when the node hears that it was removed. Resolves when that is stored and reported. */
  #removal: Promise<void> | undefined;
  #isStoreClosed = false;

  private constructor(config: StorageNodeConfig, given: NodePorts, local: LocalState) {
    const onEvent: NodePorts["onEvent"] = (event) => {
      if (event.type === "wentBack") {
        if (this.#ending !== undefined) return;
        this.#ending = this.#stopServing();
      }
      // Background work that is still running finds the shards closed. That is no fault: the next start resumes it.
      if (event.type !== "fault" || !this.#isStoreClosed) given.onEvent(event);
    };
    const core = buildCore(config, { ...given, timers: Tick.of(given.timers), onEvent }, local);
    const started = new Set<Feature>();
    const features = featuresOf(core, {
      isStopped: () => this.#ending !== undefined,
      serve: ({ bootstrapNode }, members, isFounding) => {
        for (const feature of features.running()) {
          if (started.has(feature)) continue;
          started.add(feature);
          for (const each of feature.work ?? [])
            each.start?.({ bootstrapNode, members, isFounding });
        }
      },
    });
    const { answerers, requests, linearizable } = features;
    const { feeds, journalWaits } = features.feed;
    const { clients } = requests;
    const { operators, monitoring } = features.operators;
    const relay = new Relay({ ...core, clients, operators, feeds });
    const peerService = new PeerService({
      ...core,
      ...requests,
      ...linearizable,
      journalWaits,
      answerers,
      relay,
    });
    connectCallbacks(core, features, peerService, (notice) => {
      this.#removal ??= this.#endAsRemoved(notice, onEvent);
    });
    const onFault = (error: unknown, doing: string): void => onEvent(faultEvent(doing, error));
    this.access = core.access;
    this.clients = clients;
    this.clientSessions = clientSessions({ ...core, clients, operators, feeds, relay, onFault });
    this.feeds = feeds;
    this.operators = operators;
    this.relay = relay;
    this.monitoring = monitoring;
    this.sessions = peerSessions(core, peerService, clients);
    this.ringRegister = core.ringRegister;
    this.reportPoller = core.reportPoller;
    this.#core = core;
    this.#features = features;
  }

  /** Reads the data directory. Throws `StartRefused` or `StoreFailure`, and `JoinRefused` if the node was removed. */
  static async open(config: StorageNodeConfig, ports: NodePorts): Promise<StorageNode> {
    const { valueBytesMax } = config.limits;
    if (valueBytesMax > VALUE_BYTES_LARGEST) {
      throw new StartRefused(
        `values of ${valueBytesMax} bytes do not fit into messages: the limit is ${VALUE_BYTES_LARGEST}`,
      );
    }
    const local = await openLocalState(config, ports);
    if (await local.facts.wasRemoved())
      throw new JoinRefused(whyRemovedIsRefused(local.firstStart.nodeId));
    const node = new StorageNode(config, ports, local);
    if (local.firstStart.cluster !== undefined) {
      node.#core.readiness.heldPeerCalls = [];
      await node.#core.installedRing.restore();
    }
    await node.#refuseIfRemoved();
    for (const { load } of node.#features.list) if (load) await load();
    await local.store.refreshEras();
    // A recovery gets its epoch only when a majority has told the newest ring: see `RecoveryEpochs`.
    const unasked = (await local.store.recoveringPartitions()).filter(({ epoch }) => epoch === 0);
    local.store.writeGate.distrustRing(unasked.map(({ partition }) => partition));
    return node;
  }

  get id(): NodeId {
    return this.#core.firstStart.nodeId;
  }

  /** Placement under the current ring of this node. Undefined before it has one. */
  get ring(): RingView | undefined {
    return this.#core.installedRing.ring;
  }

  /** The newest state of the ring register that this node knows. Undefined before it has a ring. */
  get register(): RingRegisterState | undefined {
    return this.#core.installedRing.state;
  }

  /** This directory's acceptor of the ring register: its id, and the version of the newest value that it accepted. */
  get acceptor(): { readonly id: string; readonly acceptedVersion: number } {
    return this.#core.acceptor;
  }

  /** Empty before the node belongs to a cluster. */
  get clusterId(): Uint8Array {
    return this.#core.cluster.clusterId;
  }

  /** How nodes recognise copied data directories, their own included. */
  get lives(): Pick<Lives, "number" | "present" | "lastKnownOf" | "keptNumberOf"> {
    return this.#core.lives;
  }

  /** Whether it has heard the clocks of most owners since its start. Before that, it cannot tell what has expired. */
  get knowsTime(): boolean {
    return this.#core.clockCheck.clusterMs > 0;
  }

  /** Whether it has heard all owners since its start and the last jump of its clock. */
  get knowsAllClocks(): boolean {
    return this.#core.clockCheck.unheardOwners.length === 0;
  }

  /** Whether the node already belongs to a cluster. `begin` then needs no argument. */
  get belongs(): boolean {
    return this.#core.firstStart.cluster !== undefined;
  }

  /**
   * For a process that will listen at another address than it advertises, before it listens. Throws `JoinRefused` if
   * this node already runs there.
   */
  checkOwnAddress(): Promise<void> {
    return checkOwnAddress({ ...this.#core, address: this.#core.config.address });
  }

  /**
   * Resolves when the node serves clients or was stopped. Throws `StartRefused` or `JoinRefused` if it cannot start.
   */
  async begin(beginning: Beginning | undefined): Promise<void> {
    await this.#features.start.nodeStart.begin(beginning);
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
      if (notice === "certain") await this.#core.facts.markRemoved();
    } catch (error) {
      onEvent({
        type: "fault",
        doing: "storing that this node was removed",
        detail: String(error),
      });
    }
    onEvent({ type: "barred", reason: whyRemovedIsRefused(this.id) });
  }

  /**
   * Serves a call that came without a session, or passes it to the node that it names. Resolves to the response or to a
   * failure. Like the calls of sessions, it may finish when this node stops.
   */
  serve(method: string, request: object, call: Call, nodeId: NodeId = this.id): Promise<object> {
    const refusal = this.#ending && this.#core.readiness.refusal;
    if (refusal !== undefined) return Promise.resolve(refusal);
    const answer =
      nodeId === this.id
        ? serveOperation(this, method, request, call)
        : this.relay.pass(nodeId, method, request, call, call.leftMs).then(({ answer }) => answer);
    const forget = (): void => void this.#calls.delete(answer);
    this.#calls.add(answer);
    answer.then(forget, forget);
    return answer;
  }

  /** Refuses new requests, lets running ones finish, then closes sessions and shards. Idempotent. */
  async stop(): Promise<void> {
    this.#ending ??= this.#stopServing();
    await this.#ending;
    if (this.#isStoreClosed) return;
    this.#isStoreClosed = true;
    await this.#core.store.close();
  }

  async #stopServing(): Promise<void> {
    this.#core.readiness.refuseRequests();
    for (const { work = [] } of this.#features.list) for (const each of work) each.stop?.();
    const reason = "this node is stopping";
    await Promise.all([
      // The others must hear that this node leaves. Otherwise they wait for it until it counts as dead.
      sleep(this.#core.timers, GOODBYE_WAIT_MS),
      this.clientSessions.finish(reason, FINISH_TIMEOUT_MS),
      this.sessions.finish(reason, FINISH_TIMEOUT_MS),
      withinTime(this.#core.timers, FINISH_TIMEOUT_MS, [Promise.allSettled(this.#calls)]),
    ]);
    for (const feature of this.#features.list) feature.close?.();
    this.#core.peers.close();
    // Copies that were on their way have just failed. Their hints must reach the shards before these close.
    await sleep(this.#core.timers, 0);
  }
}
