import { CoterieError } from "../coterie-error.ts";
import type { NodeLink } from "./node-link.ts";
import type { Topology } from "./topology.ts";

export interface LocalityOptions {
  readonly seeds: readonly string[];
  readonly region?: string | undefined;
  readonly zone?: string | undefined;
  readonly failover?: boolean | undefined;
  readonly onWarning?: (sentence: string) => void;
}

/**
 * A primary of the own zone is passed over if it takes this much longer than the best one. The slack is needed because
 * the latency of a node that gets no calls fades to 0.
 */
const ZONE_FACTOR = 3;
const ZONE_SLACK_MS = 50;

/** A node is as near as the nearest one if its distance is at most this factor of that one's, plus these ms. */
const NEAR = { factor: 1.5, ms: 5 };
/** A far node is worth its way if calls at the nearest one take this many times that way, because of their load. */
const LOAD_FACTOR = 4;
/** A client measures distances while it makes a call in this time. */
const ACTIVE_MS = 10_000;

/** Whether the distance of a node is too short to matter. */
export function isClose({ health }: NodeLink): boolean {
  return health.latency.distanceMs <= NEAR.ms;
}

/**
 * Which nodes are near to a client. It keeps one region as long as the cluster has it, because quorums of two regions
 * do not intersect. While no node there answers, another region stands in for it.
 *
 * A client may never reach its region directly, because its one address leads elsewhere. Then the nodes that it does
 * reach are *bridges*: they relay its calls to its region.
 */
export class Locality {
  readonly #options: LocalityOptions;
  #topology: Topology | undefined;
  /** The region that a node has answered with. A node that owns nothing forwards its calls there. */
  readonly #answered = new WeakMap<NodeLink, string>();
  /** Undefined if the cluster has only one region. */
  #near: readonly NodeLink[] | undefined;
  /** Empty while calls wait for the first region that answers. Undefined if none does. */
  #far: readonly NodeLink[] | undefined;
  #standIn: Topology | undefined;
  #isAway = false;
  #bridges: readonly NodeLink[] = [];
  /** Whether a node of the own region has ever answered at its advertised address. */
  #wasReached = false;

  constructor(options: LocalityOptions) {
    this.#options = options;
  }

  /** Whether the connections to all nodes of the own region have failed, and calls may go to another one. */
  get isFailingOver(): boolean {
    return this.#isAway && this.#options.failover !== false;
  }

  /** Takes the answer of any node, and returns the topology of the own region. */
  choose(answer: Topology, from: NodeLink): Topology {
    this.#answered.set(from, answer.region);
    const wanted = this.#options.region ?? this.#topology?.region ?? this.#regionOfSeeds(answer);
    const named = (name?: string) => answer.regions.find(({ region }) => region === name);
    return named(wanted) ?? named(this.#topology?.region) ?? answer;
  }

  /** The first seed decides, and not the first answer. So all processes with the same seeds share a region. */
  #regionOfSeeds(answer: Topology): string | undefined {
    const { seeds, onWarning } = this.#options;
    const names = [...new Set(seeds.flatMap((address) => answer.regionOf({ address }) ?? []))];
    if (names.length > 1) {
      onWarning?.(
        `the addresses are in the regions ${names.join(", ")}, and this client uses ${names[0]}: name the nearest one in COTERIE_REGION or the option region`,
      );
    }
    return names[0];
  }

  /**
   * Throws a `CoterieError` if the cluster lacks the region of the options. An unknown zone only gets a warning, so
   * that programs still start when its last node has left.
   */
  check({ region: chosen, regions, zones }: Topology): void {
    const { region, zone, onWarning } = this.#options;
    if (region !== undefined && region !== chosen) {
      const names = regions.map((each) => each.region);
      throw new CoterieError("INVALID", unknown("region", region, "the cluster", names));
    }
    if (zone !== undefined && ![...zones.values()].includes(zone))
      onWarning?.(
        unknown("zone", zone, chosen ? `region ${chosen}` : "the cluster", zones.values()),
      );
  }

  /**
   * To be called when the topology, the links or the state of one has changed. Only `usable` links get calls.
   */
  update(topology: Topology, all: Iterable<NodeLink>, usable: readonly NodeLink[]): void {
    this.#topology = topology;
    const links = Array.from(all, (link) => {
      return { link, region: topology.regionOf(link) ?? this.#answered.get(link) };
    });
    const linksIn = (region: string | undefined): NodeLink[] =>
      links.filter((each) => each.region === region).map(({ link }) => link);
    const others = topology.regions.filter((each) => each !== topology);
    const own = linksIn(topology.region);
    const ownUp = own.filter(isUp);
    this.#wasReached ||= ownUp.some(
      (link) => topology.addresses.get(link.nodeId!) === link.address,
    );
    const needsBridge = !this.#wasReached && ownUp.length === 0 && topology.answering.length > 0;
    // A bridge whose connection is lost will be one again. So calls wait for it.
    this.#bridges =
      others.length > 0 && needsBridge
        ? usable.filter((link) => link.nodeId !== undefined && !own.includes(link))
        : [];
    const near = [...this.#bridges, ...own.filter((link) => usable.includes(link))];
    this.#near = others.length === 0 ? undefined : near.length > 0 ? near : own;
    // A seed that has not said yet who it is gets no calls, but may turn out to be near.
    const unknown = this.#wasReached ? [] : linksIn(undefined);
    this.#isAway =
      others.length > 0 && !this.#bridges.some(isUp) && [...own, ...unknown].every(hasFailed);
    const answering = this.#isAway ? others.filter(({ region }) => linksIn(region).some(isUp)) : [];
    const distanceMs = ({ region }: Topology): number =>
      Math.min(
        ...linksIn(region)
          .filter(isUp)
          .map(({ health }) => health.latency.distanceMs),
      );
    this.#standIn =
      answering.find(({ region }) => region === this.#standIn?.region) ??
      answering.sort((a, b) => distanceMs(a) - distanceMs(b))[0];
    const hopeful = ({ region }: Topology) => linksIn(region).filter((link) => !hasFailed(link));
    if (this.#standIn !== undefined) this.#far = hopeful(this.#standIn);
    else this.#far = others.flatMap(hopeful).length > 0 ? [] : undefined;
  }

  isBridge(link: NodeLink): boolean {
    return this.#bridges.length > 0 && this.#bridges.includes(link);
  }

  /** The links that may get a call. Undefined: all. `isBound`: the call relies on earlier quorums of its region. */
  linksFor(isBound: boolean): readonly NodeLink[] | undefined {
    return this.#failsOver(isBound) ? (this.#far ?? this.#near) : this.#near;
  }

  /** For the error of a call that another region could have answered. */
  whyNoFailover(isBound: boolean): string | undefined {
    if (this.#standIn === undefined || this.#failsOver(isBound)) return undefined;
    return `no node of region ${this.#topology!.region} answers, and this call goes to another region only with the option failover: true, because it could miss recent writes there`;
  }

  #failsOver(isBound: boolean): boolean {
    return this.#isAway && (this.#options.failover ?? !isBound);
  }

  /**
   * Among the first `count` links, moves the far ones behind the others. It does not matter how many calls are open at
   * a near one: on a long link, open calls stand in no queue.
   */
  preferNear(ranked: NodeLink[], count: number, monotonicMs: number): void {
    if (count < 2) return;
    const best = ranked.slice(0, count);
    const { health, credits } = best.reduce((a, b) =>
      b.health.latency.distanceMs < a.health.latency.distanceMs ? b : a,
    );
    const nearest = health.latency;
    // Calls of many round trips are slow without any load, and no quicker at a far node.
    const isLoaded = health.calls > 0 || credits.isLimited;
    const byLoadMs = isLoaded ? nearest.expectedMs(monotonicMs) / LOAD_FACTOR : 0;
    const limitMs = Math.max(NEAR.factor * nearest.distanceMs + NEAR.ms, byLoadMs);
    const beyondMs = ({ health }: NodeLink): number => Math.max(limitMs, health.latency.distanceMs);
    ranked.splice(0, count, ...best.sort((a, b) => beyondMs(a) - beyondMs(b)));
    // A client that only asks for the topology now and then need not know.
    if (!best.some(({ health }) => health.calledMs > monotonicMs - ACTIVE_MS)) return;
    for (const link of best) if (!isClose(link)) link.measureDistance(monotonicMs);
  }

  /** Moves the best link of the own zone to the front, if it is among the first `count` and not slow. */
  preferZone(ranked: NodeLink[], count: number, monotonicMs: number): void {
    const { zone } = this.#options;
    if (zone === undefined) return;
    const at = ranked.findIndex(({ nodeId = "" }) => this.#topology?.zones.get(nodeId) === zone);
    if (at < 1 || at >= count) return;
    const limitMs = ZONE_FACTOR * ranked[0]!.latencyMs(monotonicMs) + ZONE_SLACK_MS;
    if (ranked[at]!.latencyMs(monotonicMs) <= limitMs) ranked.unshift(...ranked.splice(at, 1));
  }
}

function isUp({ state }: NodeLink): boolean {
  return state === "up";
}

function hasFailed({ whyEnded }: NodeLink): boolean {
  return whyEnded !== undefined;
}

function unknown(kind: string, name: string, where: string, all: Iterable<string>): string {
  const known = [...new Set(all)].filter((each) => each !== "").sort();
  const advice = known.length === 0 ? "leave it out" : `use one of ${known.join(", ")}`;
  return `${where} serves no ${kind} "${name}" (from the option ${kind} or COTERIE_${kind.toUpperCase()}): ${advice}`;
}
