import type { NodeId } from "@coterie/core";
import {
  type Message,
  Scenario,
  type ScenarioClient,
  type ScenarioOptions,
  type StoredKey,
  type StoredVersion,
  type Told,
  type ToldValues,
} from "@coterie/simulator/scenario";
import { plainText } from "../words.ts";
import type { Act } from "./act.ts";
import { Follower } from "./follower.ts";
import { Load, type LoadSettings } from "./load.ts";
import { Observations } from "./observations.ts";
import { Wires } from "./wires.ts";

/** What a key can be besides a value with siblings. The nodes merge sets and counters by themselves. */
export type KeyKind = "set" | "counter" | "linearizable";

/** What a world begins with. */
export interface Settings {
  readonly seed: number;
  readonly nodes: number;
  /** How many of them keep data at first. Default: all. */
  readonly owners?: number;
  /** How many of the nodes stand in each region. They are named after it. */
  readonly regions?: Readonly<Record<"eu" | "us", number>>;
  /** Whether the owners form cells. By default, each of them shares keys with all others. */
  readonly hasCells?: boolean;
  /** The node that each client asks at first: its id, or a key and which of the nodes that keep it. */
  readonly clients: Readonly<Record<string, NodeId | readonly [key: string, replica: number]>>;
  /** The number of equal parts of the hash space. Default 16. */
  readonly partitions?: number;
  /** How many replicas must answer a read, unless an act says otherwise. Default 2, as for a write. */
  readonly r?: number;
  /** The least number of copies that a write may ask for. Default 1. */
  readonly wMin?: number;
  /** The same for a strict read. With the default of 1, a ring change waits even for a machine that is lost. */
  readonly rMin?: number;
  /** How long a client waits for an answer. Default `TIMEOUT_MS`. */
  readonly timeoutMs?: number;
  /** What happens to concurrent writes. Default: they are kept as siblings. */
  readonly mode?: "siblings" | "lww";
  /** Keys of other kinds. */
  readonly kinds?: Readonly<Record<string, KeyKind>>;
  /** When tombstones may be forgotten. Default: after an hour. */
  readonly collection?: ScenarioOptions["collection"];
  /** What the act `load` begins. Without it, the work of machines takes no time. */
  readonly load?: LoadSettings;
}

/** A call of a client, from its beginning. */
export interface ShownCall {
  readonly client: string;
  readonly node: NodeId;
  /** Data types are updated, other keys are put. */
  readonly kind: "put" | "get" | "delete" | "update" | "commit";
  readonly key: string;
  /** What a put writes. */
  readonly value: string | undefined;
  /** The second key that a transaction writes. */
  readonly other?: { readonly key: string; readonly value: string };
  /** What is added to a set. */
  readonly added?: string;
  /** Only the machines that keep the key may answer. */
  readonly isStrict: boolean;
  /** It sends an earlier put again. */
  readonly isRepeat?: true;
  readonly beganMs: number;
  /** Undefined while there is no answer. */
  endMs?: number;
  told?: Told | ToldValues;
  /** The id of a put or a delete. Its repeats have the same one. */
  operation?: string | undefined;
}

/** What a person has ordered about the ring. */
export interface Order {
  readonly client: string;
  readonly node: NodeId;
  readonly beganMs: number;
  /** "done" or the reason why not. Undefined while nobody knows. */
  outcome?: string;
  endMs?: number;
}

/** What became of an order, in a word or two. */
export function endOf({ outcome }: Order): "open" | "done" | "refused" | "not confirmed" {
  if (outcome === undefined) return "open";
  if (outcome === "done") return outcome;
  return outcome.startsWith("refused") ? "refused" : "not confirmed";
}

/** An act and when it was done, on the clock of `elapsedMs`. */
export interface TimedAct {
  readonly atMs: number;
  /** The beginning of a step counts too. Number 0 is something that the visitor tries. */
  readonly act: Act | { type: "step"; number: number };
}

export const TIMEOUT_MS = 1_000;
/** Milliseconds that a message takes: long enough to be seen, and different from wire to wire. */
const NODES_MS = 18;
const NODES_SPREAD_MS = 14;
const CLIENTS_MS = 12;
const REGIONS_ROUND_TRIP_MS = 140;
const NAIVE_ATTEMPTS_MAX = 10;

/**
 * A real cluster on virtual time, and what was done to it. The same acts at the same times give the same run.
 * Time passes only in `advance`, in whole milliseconds.
 */
export class Experiment {
  readonly settings: Settings;
  readonly scenario: Scenario;
  readonly observed: Observations;
  readonly wires: Wires;
  readonly calls: ShownCall[] = [];
  readonly orders: Order[] = [];
  readonly loads: Load[] = [];
  readonly followers = new Map<string, Follower>();
  /** What each node held when the last one joined. */
  readonly heldBefore = new Map<NodeId, readonly string[]>();
  readonly homes = new Map<string, NodeId>();
  /** Nodes whose disk was lost, until they start again. */
  readonly burnt = new Set<NodeId>();
  readonly timeline: TimedAct[] = [];
  /** The numbers of the messages that are held back. */
  readonly caught = new Set<number>();
  /** The last put of each client, and the answer to its latest call. */
  readonly #lastPuts = new Map<
    string,
    { readonly client: ScenarioClient; readonly call: ShownCall; answer: Promise<Told> }
  >();
  #elapsedMs = 0;

  private constructor(settings: Settings, scenario: Scenario, observed: Observations) {
    this.settings = settings;
    this.scenario = scenario;
    const { world, cluster } = scenario;
    this.observed = observed;
    observed.begin(() => world.time.monotonicMs());
    cluster.watch.onMint = (node, key) => observed.onMint(node, key);
    this.wires = new Wires(world.network, Object.keys(settings.clients));
    const ids = cluster.nodes.map(({ id }) => id);
    const random = world.random.fork();
    for (const [index, from] of ids.entries()) {
      for (const to of ids.slice(index + 1)) {
        this.wires.delay(from, to, NODES_MS + (random.uint32() % NODES_SPREAD_MS));
      }
      for (const client of Object.keys(settings.clients))
        this.wires.delay(client, from, CLIENTS_MS);
    }
    for (const [client, home] of Object.entries(settings.clients)) {
      this.homes.set(client, typeof home === "string" ? home : scenario.nodesOf(home[0])[home[1]]!);
    }
  }

  /** Founds the cluster and waits until it is at rest. */
  static async begin(settings: Settings): Promise<Experiment> {
    const { seed, nodes, r = 2, rMin = 1, wMin = 1, mode = "siblings" } = settings;
    const {
      collection,
      owners,
      partitions,
      regions,
      kinds = {},
      timeoutMs = TIMEOUT_MS,
    } = settings;
    const observed = new Observations();
    const scenario = await Scenario.begin({
      seed,
      nodes,
      timeoutMs,
      ...(regions && { regions, roundTripMs: REGIONS_ROUND_TRIP_MS }),
      ...(!settings.hasCells && { cell: "all" }),
      ...(collection && { collection }),
      ...(owners === undefined ? {} : { owners }),
      ...(partitions === undefined ? {} : { partitions }),
      bucket: { r, w: 2, rMin, wMin, mode },
      otherKeys: new Map(
        Object.entries(kinds).map(([key, kind]) => [key, kind === "linearizable" ? kind : "types"]),
      ),
      onMessage: (message) => observed.onMessage(message),
      onEvent: (node, event) => observed.onEvent(node, event),
    });
    const { world, cluster } = scenario;
    // The first node has founded the cluster. If it loses its disk, it is to come back to it, not to found another one.
    const seeds = cluster.nodes.slice(1).map(({ address }) => address);
    cluster.nodes[0]!.beginWith({ type: "join", seeds });
    if (settings.load) for (const node of cluster.nodes) node.useProcessor(settings.load);
    // From a whole millisecond on, sums of whole milliseconds are exact. So the size of a frame changes nothing.
    const monotonicMs = world.time.monotonicMs();
    await world.run(Math.ceil(monotonicMs) - monotonicMs);
    return new Experiment(settings, scenario, observed);
  }

  /** Virtual milliseconds since the cluster came to rest. */
  get elapsedMs(): number {
    return this.#elapsedMs;
  }

  get nodes(): readonly NodeId[] {
    return this.scenario.cluster.nodes.map(({ id }) => id);
  }

  /** Does something now, and remembers it. */
  do(act: TimedAct["act"]): void {
    this.timeline.push({ atMs: this.#elapsedMs, act });
    if (act.type === "step") this.observed.beginStep(act.number);
    else this.#perform(act);
  }

  /** Whole milliseconds until something happens in the cluster. At least 1. */
  get quietMs(): number {
    // An act sets some of its timers only in a later turn of the event loop.
    if (this.timeline.at(-1)?.atMs === this.#elapsedMs) return 1;
    const { time } = this.scenario.world;
    return Math.max(1, Math.ceil(time.nextMs - time.monotonicMs()));
  }

  /** Lets whole milliseconds pass. */
  async advance(ms: number): Promise<void> {
    await this.scenario.run(ms);
    this.#elapsedMs += ms;
    this.observed.forgetDelivered();
  }

  /** When a frame was sent or arrives, on the clock of `elapsedMs`. */
  elapsedAt(worldMs: number): number {
    return this.observed.elapsedAt(worldMs);
  }

  isCaught({ number }: Message): boolean {
    return this.caught.has(number);
  }

  /** What a node's disk has of a key. */
  held(node: NodeId, key: string): StoredKey[] {
    return this.scenario.stored(node).filter((row) => row.key === key);
  }

  /** Whether a node's disk has a value of a key, as its own copy or as a hint. */
  hasValue(node: NodeId, key: string, value: string): boolean {
    const versions = this.held(node, key).flatMap((row) => row.versions);
    return versions.some((version) => this.valueOf(version) === value);
  }

  /** Undefined for a key that has siblings. */
  kindOf(key: string): KeyKind | undefined {
    return new Map(Object.entries(this.settings.kinds ?? {})).get(key);
  }

  /** What readers see of a version. */
  valueOf({ operation, json }: StoredVersion): string {
    return json === undefined ? (this.scenario.valueOf(operation) ?? operation) : plainText(json);
  }

  /** The keys of which a node has a copy of its own. */
  keysOn(node: NodeId): string[] {
    const own = this.scenario.stored(node).filter(({ hintFor }) => hintFor.length === 0);
    return own.map(({ key }) => key).sort();
  }

  /** The nodes that are to keep a key, in the order of preference. */
  primaries(key: string): NodeId[] {
    return this.scenario.nodesOf(key).slice(0, this.settings.regions ? 6 : 3);
  }

  close(): void {
    this.scenario.close();
  }

  #perform(act: Act): void {
    const { scenario } = this;
    // An address may name whatever it likes.
    const places = [
      ...("client" in act ? [act.client] : []),
      ...("from" in act ? [act.from, act.to] : []),
      ...("node" in act ? [act.node] : []),
    ];
    if (!places.every((place) => this.#isPlace(place))) return;
    if (isCallOfClient(act)) {
      void this.#call(act);
      return;
    }
    switch (act.type) {
      case "move":
        this.homes.set(act.client, act.node);
        break;
      case "cut":
        this.wires.cut(act.from, act.to);
        this.wires.cut(act.to, act.from);
        break;
      case "hold":
        this.wires.cut(act.from, act.to);
        break;
      case "mend":
        this.wires.mend(act.from, act.to);
        this.wires.mend(act.to, act.from);
        break;
      case "heal":
        this.wires.mendAll();
        break;
      case "delay":
        this.wires.setDistance(act.from, act.to, act.ms);
        break;
      case "disk":
        scenario.machine(act.node).disk.commitMs = act.ms;
        break;
      case "clock":
        scenario.machine(act.node).clock.offsetMs = act.ms;
        break;
      case "catch":
        this.observed.message(act.message)?.carrier.hold();
        this.caught.add(act.message);
        break;
      case "let":
        this.observed.message(act.message)?.carrier.release();
        this.caught.delete(act.message);
        break;
      case "follow":
        this.#follow(act.client);
        break;
      case "join":
      case "replace":
        void this.#join(
          this.nodes.find((id) => id !== act.node && scenario.machine(id).isRunning) ?? act.node,
          act.node,
          "old" in act ? act.old : undefined,
        );
        break;
      case "order":
        void this.#order(act.client, act.node);
        break;
      case "load":
        this.#load(act.naiveAttempts);
        break;
      default:
        this.#onMachine(act.type, scenario.machine(act.node));
    }
  }

  #follow(client: string): void {
    if (!this.homes.has(client) || this.followers.has(client)) return;
    this.followers.set(client, new Follower(this.scenario, client, () => this.homes.get(client)!));
  }

  #load(attempts: number): void {
    const { scenario, loads, observed } = this;
    const { load: settings, timeoutMs = TIMEOUT_MS } = this.settings;
    if (settings === undefined || loads.at(-1)?.isOver === false) return;
    const name = `load${loads.length + 1}`;
    // An address may ask for any number.
    const naiveAttempts = Math.min(attempts, NAIVE_ATTEMPTS_MAX);
    const sentPuts = (): number => observed.sentPuts;
    loads.push(new Load({ scenario, settings, name, naiveAttempts, timeoutMs, sentPuts }));
  }

  /** With `old`, the node takes the place of that one. */
  #join(at: NodeId, id: NodeId, old?: NodeId): Promise<string> {
    for (const each of this.nodes) this.heldBefore.set(each, this.keysOn(each));
    const request =
      old !== undefined
        ? ({ kind: "replace", old, by: id } as const)
        : ({ kind: "join", nodes: [{ id, weight: 1, zone: "" }] } as const);
    return this.scenario.cluster.changeRing(at, request, false);
  }

  async #order(client: string, node: NodeId): Promise<void> {
    const order: Order = { client, node, beganMs: this.#elapsedMs };
    this.orders.push(order);
    order.outcome = await this.#join(this.homes.get(client)!, node);
    order.endMs = this.elapsedAt(this.scenario.world.time.monotonicMs());
  }

  #onMachine(
    type: "kill" | "unplug" | "start" | "pause" | "resume" | "burn",
    machine: ReturnType<Scenario["machine"]>,
  ): void {
    switch (type) {
      case "start":
        this.burnt.delete(machine.id);
        this.scenario.cluster.bringUp(machine);
        break;
      case "pause":
        if (machine.isRunning) machine.pause();
        break;
      case "resume":
        if (machine.isPaused) machine.resume();
        break;
      case "kill":
        if (machine.isRunning) machine.crash();
        break;
      case "unplug":
        if (machine.isRunning) machine.crash(true);
        break;
      case "burn":
        if (machine.isRunning) machine.crash(true);
        machine.wipe();
        this.burnt.add(machine.id);
    }
  }

  async #call(act: CallAct): Promise<void> {
    const node = this.homes.get(act.client);
    if (node === undefined) return;
    const last = this.#lastPuts.get(act.client);
    if (act.type === "retry" && last === undefined) return;
    const { key, value, isStrict } =
      act.type === "retry"
        ? last!.call
        : { value: undefined, ...act, isStrict: "strict" in act && act.strict };
    const client = this.scenario.client(act.client, key).via(node).inBackground;
    const kind = KINDS[act.type];
    const beganMs = this.#elapsedMs;
    const call: ShownCall = {
      ...{ client: act.client, node, kind, key, value, isStrict, beganMs },
      ...(act.type === "retry" && { isRepeat: true }),
      ...(act.type === "add" && { added: act.item }),
      ...(act.type === "commit" && { other: { key: act.other, value: act.otherValue } }),
    };
    this.calls.push(call);
    if (act.type === "retry") {
      call.operation = last!.call.operation;
      // As in the SDK, the calls of one write run one after the other.
      last!.answer = last!.answer.then(() => last!.client.retry(node));
      call.told = await last!.answer;
    } else {
      const answer = this.#ask(client, act);
      call.operation = client.lastOperation;
      if (kind === "put") this.#lastPuts.set(act.client, { client, call, answer });
      call.told = await answer;
    }
    call.endMs = this.elapsedAt(this.scenario.world.time.monotonicMs());
  }

  async #ask(
    client: ScenarioClient,
    act: Exclude<CallAct, { type: "retry" }>,
  ): Promise<Told | ToldValues> {
    const { key } = act;
    const kind = this.kindOf(key);
    // A visitor may send any put again, also one that has succeeded.
    const hasOwnId = true;
    switch (act.type) {
      case "put": {
        const { value, strict, w, isBlind } = act;
        // A linearizable key leaves no choice.
        const isFree = kind !== "linearizable";
        return client.put(key, value, isFree ? { strict, w, blind: isBlind, hasOwnId } : {});
      }
      case "getAtLeast":
        return client.get(key, { atLeastSeen: true });
      case "putEach":
        return client.put(key, act.value, { regions: "each", hasOwnId });
      case "fenced":
        return client.put(key, act.value, { fence: act.fence });
      case "commit":
        return client.commit({ [key]: act.value, [act.other]: act.otherValue });
      case "get": {
        const { strict, r, isMonotonic: monotonic } = act;
        if (kind === "linearizable") return client.get(key);
        const told = await client.get(key, { strict, r, monotonic });
        return kind === undefined ? told : { ...told, values: told.values.map(plainText) };
      }
      case "delete":
        return client.delete(key);
      default:
        return client.update(key, act);
    }
  }

  #isPlace(name: string): boolean {
    return this.nodes.includes(name) || Object.hasOwn(this.settings.clients, name);
  }
}

type CallAct = Extract<Act, { type: keyof typeof KINDS }>;

const KINDS = {
  put: "put",
  putEach: "put",
  fenced: "put",
  retry: "put",
  commit: "commit",
  get: "get",
  getAtLeast: "get",
  delete: "delete",
  add: "update",
  remove: "update",
  increment: "update",
} as const;

/** Whether a client asks the store something, and waits for the answer. */
export function isCallOfClient(act: Act): act is CallAct {
  return act.type in KINDS;
}
