import type { NodeId } from "@coterie/core";
import { LatenessJudge, LINK_LIMITS } from "@coterie/peer-session";
import { NodeLink, type NodeLinkOptions } from "./node-link.ts";
import type { Topology } from "./topology.ts";

export interface MemberLinksOptions
  extends Pick<
    NodeLinkOptions,
    "dialer" | "clock" | "timers" | "random" | "name" | "limits" | "failFast"
  > {
  /** `host:port` of some nodes. The client learns the others from them. */
  readonly seeds: readonly string[];
  /** Whether the client also connects to the members that the seeds name. */
  readonly discover: boolean;
}

/** While the seeds serve the client, an address that it cannot reach is tried again after this time. */
const UNREACHABLE_AGAIN_MS = 5_000;
/** A gateway may reconnect this often in each window. If it leads to only one node, that gains nothing. */
const RECONNECTS = { max: 3, windowMs: 2_000 };
/** A client is busy if its calls would fill this share of one session. By default, that takes 64 calls. */
const BUSY_SHARE = 1 / 16;

/**
 * The links of a client, and which member each leads to.
 *
 * A seed that no member advertises is a *gateway*: a tunnel, a load balancer, or another spelling of an address. The
 * client uses its gateways whenever no member of its region answers at its advertised address, and closes them when one
 * does. An address proves nothing, so only the hello says which node of which cluster a link leads to.
 */
export class MemberLinks {
  readonly judge: LatenessJudge;
  /** Each is called when a node was found late. */
  readonly onLate = new Set<() => void>();
  /** Called at the end of a turn in which a session has opened or ended. */
  onSession: () => void = () => {};
  readonly #options: MemberLinksOptions;
  readonly #onState: (link: NodeLink) => void;
  readonly #byAddress = new Map<string, NodeLink>();
  /** Links that get no more calls, and still wait for answers. */
  readonly #retired = new Set<NodeLink>();
  #usable: readonly NodeLink[];
  #topology: Topology | undefined;
  /** The advertised addresses of all regions. */
  #advertised: ReadonlySet<string> = new Set();
  /** Whether a node has ever answered at an address that is no seed. */
  #reachesMembers = false;
  #reconnectedMs: readonly number[] = [];
  #closed = false;

  constructor(options: MemberLinksOptions, onState: (link: NodeLink) => void) {
    this.#options = options;
    this.#onState = onState;
    const onLate = (): void => {
      for (const link of this.all) link.withdrawIfLate();
      // By then, the calls that were given back have their results.
      options.timers.endOfTurn(() => {
        for (const listener of [...this.onLate]) listener();
      });
    };
    const isBusy = (): boolean =>
      this.#usable.every((link) => link.credits.isLimited || !isUp(link));
    this.judge = new LatenessJudge({ ...options, othersMin: 1, trips: 2, isBusy, onLate });
    this.#usable = [...new Set(options.seeds)].map((seed) => this.#at(seed));
  }

  get all(): Iterable<NodeLink> {
    return this.#byAddress.values();
  }

  /**
   * The links that may get calls. Those that seem to lead nowhere from this machine are left out. A call that waited
   * for one of them would miss the moment at which a seed answers again.
   */
  get usable(): readonly NodeLink[] {
    return this.#usable;
  }

  /** Until this time, bytes are on their way to some node or from it. */
  get movesUntilMs(): number {
    return Math.max(...Array.from(this.all, (link) => link.movesUntilMs));
  }

  /** Whether the client has enough calls to fill frames. */
  get isBusy(): boolean {
    const { inFlightMax = LINK_LIMITS.inFlightMax } = this.#options.limits;
    return this.judge.openCalls > BUSY_SHARE * inFlightMax;
  }

  /** Whether every node has forbidden this client to connect, for example because its certificate is revoked. */
  get isShutOut(): boolean {
    return this.#usable.every((link) => link.whyForbidden !== undefined);
  }

  /** Why a node has forbidden this client to connect. Undefined if none has, or if another one serves it. */
  get whyForbidden(): string | undefined {
    if (this.#usable.some(isUp)) return undefined;
    return this.#usable.find((link) => link.whyForbidden !== undefined)?.whyForbidden;
  }

  /** Connects to the members of the topology's own region. */
  adopt(topology: Topology): void {
    this.#topology = topology;
    this.#advertised = new Set(topology.regions.flatMap((each) => [...each.addresses.values()]));
    if (!this.#options.discover) return;
    for (const address of topology.addresses.values()) this.#at(address).connect();
  }

  /** To be called after `adopt`, and when a link has come up or gone down. */
  update(): void {
    if (this.#options.discover) this.#updateGateways();
    const links = [...this.all];
    const hasGateway = links.some((link) => this.isGateway(link));
    this.#usable = links.filter((link) => {
      if (isUp(link) || this.#options.seeds.includes(link.address)) return true;
      return !hasGateway && (this.#reachesMembers || link.whyEnded === undefined);
    });
  }

  connectToAllRegions(): void {
    if (!this.#options.discover) return;
    for (const address of this.#advertised) {
      const link = this.#at(address);
      if (link.state === "idle") link.connect();
    }
    this.update();
  }

  /** Does not wait for the next attempts to connect to the seeds. */
  connectToSeeds(): void {
    for (const seed of this.#options.seeds) this.#byAddress.get(seed)?.connect();
  }

  /**
   * The session to a member. Undefined if its address is not known, or leads to another node. One to another region
   * opens on demand.
   */
  linkTo(id: NodeId): NodeLink | undefined {
    const address = this.#addressOf(id);
    const mayOpen = address !== undefined && this.#options.discover && !this.#closed;
    const own = mayOpen ? this.#at(address) : this.#byAddress.get(address ?? "");
    if (isUp(own) && own?.nodeId === id) return own;
    const others = this.#usable.filter(({ nodeId }) => nodeId === id);
    return others.find(isUp) ?? (isUp(own) ? undefined : own) ?? others[0];
  }

  /** The link for a call that only this member can answer: its own, or that of another node, which relays it. */
  linkFor(id: NodeId): NodeLink | undefined {
    const own = this.linkTo(id);
    if (isUp(own)) return own;
    const relay = this.#usable.find(isUp);
    if (relay !== undefined) return relay;
    // The call must wait for a connection.
    if (own !== undefined && this.#usable.includes(own)) return own;
    return this.#usable.find(({ nodeId }) => nodeId !== undefined) ?? own;
  }

  isGateway({ address }: NodeLink): boolean {
    return !this.#advertised.has(address) && this.#options.seeds.includes(address);
  }

  /**
   * Called when the node of a link cannot serve. If the client has only that gateway, it connects again, so that a load
   * balancer can choose another node. Returns whether it does.
   */
  tryAnotherNode(link: NodeLink): boolean {
    const isOnlyOne = this.#usable.length === 1 && this.#usable[0] === link && this.isGateway(link);
    if (!isOnlyOne || !isUp(link)) return false;
    const monotonicMs = this.#options.clock.monotonicMs();
    const recent = this.#reconnectedMs.filter((ms) => monotonicMs - ms < RECONNECTS.windowMs);
    if (recent.length >= RECONNECTS.max) return false;
    this.#reconnectedMs = [...recent, monotonicMs];
    link.reconnect(`node ${link.nodeId} cannot serve at present`);
    return true;
  }

  /**
   * What has cut off one node may have cut off others whose links are idle. They are all tried at once, so that a call
   * does not wait for one timeout after the other.
   */
  wakeAll(): void {
    for (const link of this.all) link.wake(this.#options.clock.monotonicMs());
  }

  close(): void {
    this.#closed = true;
    for (const link of [...this.all, ...this.#retired]) link.close();
    this.#options.dialer.close?.();
  }

  #addressOf(id: NodeId): string | undefined {
    return this.#topology?.regions.find(({ addresses }) => addresses.has(id))?.addresses.get(id);
  }

  /** Opens the gateways or closes them, and closes the links to addresses that no member has any more. */
  #updateGateways(): void {
    const near = [...(this.#topology?.addresses.values() ?? [])];
    const isDirect = near.some((address) => isUp(this.#byAddress.get(address)));
    for (const seed of isDirect ? [] : this.#options.seeds) {
      if (!this.#byAddress.has(seed)) this.#at(seed).connect();
    }
    for (const [address, link] of this.#byAddress) {
      if (this.#advertised.has(address) || (!isDirect && this.isGateway(link))) continue;
      this.#byAddress.delete(address);
      this.#retired.add(link);
      link.retire(`no member of the cluster gives ${address} as its address`);
    }
  }

  #at(address: string): NodeLink {
    const known = this.#byAddress.get(address);
    if (known !== undefined) return known;
    const { clock, seeds } = this.#options;
    const isSeed = seeds.includes(address);
    let failedMs = 0;
    const link: NodeLink = new NodeLink({
      ...this.#options,
      judge: this.judge,
      region: () => this.#topology?.regionOf(link),
      address,
      isSeed,
      isFar: this.#topology?.regionOf({ address }) !== this.#topology?.region,
      clusterId: () => this.#topology?.clusterId ?? new Uint8Array(0),
      skipsAttempt: () =>
        clock.monotonicMs() - failedMs < UNREACHABLE_AGAIN_MS &&
        !this.#usable.includes(link) &&
        this.#usable.some(isUp),
      onDoubt: () => this.wakeAll(),
      onState: ({ state }) => {
        if (state === "closed") this.#retired.delete(link);
        if (state === "down") failedMs = clock.monotonicMs();
        if (state === "up" && !isSeed) this.#reachesMembers = true;
        this.#onState(link);
        if (state === "up" || state === "down") this.#options.timers.endOfTurn(this.onSession);
      },
    });
    this.#byAddress.set(address, link);
    return link;
  }
}

function isUp(link: NodeLink | undefined): boolean {
  return link?.state === "up";
}
