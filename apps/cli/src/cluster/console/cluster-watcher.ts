import type { BucketInfo } from "@coterie/client";
import { nodeIdsIn, toHex } from "@coterie/core";
import type {
  BucketLook,
  ClusterLook,
  LinkLook,
  Name,
  NodeLook,
  PlacementLook,
  RankingLook,
  RepairLook,
  RingLook,
  TopLook,
} from "@coterie/lab/console";
import type { ListConsumersResponse } from "@coterie/wire";
import {
  Error_Code,
  type GetRingResponse,
  type GetStatusResponse,
  type ListBucketsResponse,
  type NodeStatus,
  type RepairState,
  type RingChangeState,
} from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { clusterAddresses } from "../../shared/connection/cluster-address.ts";
import { type Admin, ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { commandToPaste } from "../../shared/connection/command-to-paste.ts";
import { bucketToJson } from "../../shared/output/bucket-text.ts";
import type { Terminal } from "../../shared/output/terminal.ts";
import { hearsMajority } from "../other-views.ts";
import { avoidanceInWords, isAvoidedForLong } from "../status/avoided-nodes.ts";
import { capacityInWords } from "../status/capacity-text.ts";
import { CONSUMER_COLUMNS, consumerProblem, consumerRow } from "../status/consumer-text.ts";
import { nextStepsInWords } from "../status/next-steps.ts";
import { byId, problemsOf } from "../status/node-status.ts";
import { outagesOf, ringOf } from "../status/outages.ts";
import { type Ranked, type Ranking, readTop, type Top } from "../status/read-top.ts";
import { REGION_COLUMNS, regionRow, regionStatus } from "../status/region-status.ts";
import { survivalInWords } from "../status/survival-text.ts";
import { nameOf } from "./stored-text.ts";

/** This many nodes are asked for their own view. In larger clusters, these speak for all. */
const VIEWS_MAX = 9;
/** How long one node may take. Nodes ask one another for a second before they answer. */
const VIEW_MS = 2_000;
/** For its advice, a node asks the others twice. */
const ADVICE_MS = 2 * VIEW_MS;
/** This many hints of a node are read to learn for whom they are. */
const HINTS_READ = 20;
/** An advised command names this many nodes in place of given ones that do not answer. */
const ADVISED_MAX = 3;
const REPLICAS = 3;
const TOP_ENTRIES = 5;
const CONSUMERS_MAX = 50;
/** The picture of the ring has no room for more partitions. */
const SLICES_MAX = 1_024;

/** What one node says. */
interface View {
  readonly admin: Admin;
  /** Set if another node relays the calls. */
  readonly nodeId: string | undefined;
  readonly status: GetStatusResponse;
  readonly hintsFor: readonly string[];
}

/** Looks at a real cluster again and again, through the eyes of several of its nodes. It only reads. */
export class ClusterWatcher {
  readonly #options: ClusterOptions;
  readonly #terminal: Pick<Terminal, "env">;
  readonly #cluster: ClusterAdmin;
  readonly #given: readonly string[];
  readonly #clients = new Map<string, Admin>();
  /** The node behind each address that answered last time. */
  readonly #nodeAt = new Map<string, string>();
  /** False when a node has refused it: the user is no administrator. */
  #mayListHints = true;
  /** When each address was last found silent. */
  readonly #silentAtMs = new Map<string, number>();
  #clusterId = "";
  /** These stay as they were if a call fails, and the look says so. Otherwise a ring change would seem to end. */
  #placed: GetRingResponse | undefined;
  #listed: ListBucketsResponse | undefined;
  #change: RingChangeState | undefined;
  #repairs: readonly RepairState[] = [];

  constructor(options: ClusterOptions, terminal: Pick<Terminal, "env">) {
    this.#terminal = terminal;
    this.#options = options;
    this.#cluster = new ClusterAdmin(options);
    this.#given = clusterAddresses(options.cluster);
  }

  /** `reports` has what each node says of itself. Throws `CliError` if no node answers. */
  async look(): Promise<{ look: ClusterLook; reports: NodeStatus[]; seenAtMs: number }> {
    let seen = await this.#views();
    if (seen.size === 0) {
      // The same request as of every other command, which says why there is no answer.
      this.#learnAddresses(await new ClusterAdmin(this.#options).ask("getStatus", {}));
      seen = await this.#views();
    }
    const seenAtMs = Date.now();
    const views = [...seen.values()];
    if (views.length === 0) throw new CliError("unavailable", "no node has answered in time");
    // A node that was cut off knows an older ring.
    const ofMajority = views.filter((view) => hearsMajority(view.status));
    const newest = (ofMajority.length > 0 ? ofMajority : views).reduce((a, b) =>
      b.status.epoch > a.status.epoch ? b : a,
    );
    const { status, admin, nodeId } = newest;
    status.nodes.sort(byId);
    this.#learnAddresses(status);
    const call = { timeoutMs: VIEW_MS, nodeId };
    const isSameCluster = this.#clusterId === toHex(status.clusterId);
    this.#clusterId = toHex(status.clusterId);
    const [placement, change, placed, repairs, listed, top, surveyed] = await Promise.all([
      ringOf(status, () => new ClusterAdmin(this.reachable).topology()),
      admin.getRingChange({ advice: true }, { ...call, timeoutMs: ADVICE_MS }),
      this.#placed?.epoch === status.epoch && isSameCluster
        ? undefined
        : admin.getRing({ n: REPLICAS, withPartitions: true }, call),
      admin.getRepair({}, call),
      admin.listBuckets({ withSizes: true }, call),
      readTop(admin, call, TOP_ENTRIES),
      admin.listConsumers({ recent: true }, call),
    ]);
    if (placed?.type === "ok") this.#placed = placed.response;
    if (listed.type === "ok") this.#listed = listed.response;
    if (change.type === "ok") this.#change = change.response.state;
    if (repairs.type === "ok") this.#repairs = repairs.response.nodes;
    const owners = this.#placed?.owners ?? [];
    const shares = new Map(owners.map(({ id, share }) => [id, share]));
    const reports = status.nodes.map((node) => reportOf(node, seen));
    const cutOff = status.nodes.flatMap(({ id, owner, uptimeMs }) =>
      owner && uptimeMs === 0 && seen.has(id) ? id : [],
    );
    const ring = change.type === "ok" ? change.response : undefined;
    const consumers = surveyed.type === "ok" ? consumersLook(surveyed.response) : undefined;
    const circumstances = { ring, placed: this.#placed, cutOff };
    const advised = this.#optionsFor(ofMajority.length > 0 ? ofMajority : views);
    const advice = nextStepsInWords(this.#terminal, advised, status, circumstances);
    if (consumers?.problems[0] !== undefined)
      advice.push(`See ${commandToPaste(this.#terminal, ["consumer", "list"], advised)}`);
    const parts = {
      "ring changes": change,
      "the ring": placed,
      repairs,
      buckets: listed,
      consumers: surveyed,
    };
    const buckets = this.#listed?.buckets ?? [];
    const sides = [...new Set([newest, ...views])].map((view) => view.status.nodes);
    const look: ClusterLook = {
      outages: outagesOf(placement, sides, buckets).map(({ text }) => text),
      advice,
      gaps: Object.entries(parts).flatMap(([part, result]) =>
        result?.type === "failed" ? `There is no news of ${part}: ${result.error.message}` : [],
      ),
      nodes: status.nodes.map((node, index) => ({
        ...nodeLook(node, seen, shares.get(node.id) ?? 0),
        avoided: avoidanceInWords(reports[index]!, reports),
        isAvoidedForLong: isAvoidedForLong(reports[index]!, reports),
      })),
      links: views.flatMap((view) => linksOf(view.status)),
      ring: ringLook(status, this.#change),
      repairs: repairLooks(this.#repairs),
      buckets: this.#listed ? bucketLooks(this.#listed) : [],
      top: top.type === "ok" ? topLook(top.response) : top.error.message,
      regions: {
        columns: REGION_COLUMNS,
        rows: regionStatus(reports, this.#listed?.buckets).map(regionRow),
      },
      consumers,
      atCapacity: capacityInWords(reports),
      survival: survivalInWords(status, buckets),
      placements: this.#placed && placementLooks(this.#placed),
    };
    return { look, reports, seenAtMs };
  }

  /** The options with the nodes that have answered last. The ones that the user has named may be down by now. */
  get reachable(): ClusterOptions {
    const answering = this.#addresses().filter((address) => this.#nodeAt.has(address));
    return answering.length === 0 ? this.#options : { ...this.#options, cluster: answering.join() };
  }

  /** The options for advised commands. They name only nodes that have these views, if possible the given ones. */
  #optionsFor(views: readonly View[]): ClusterOptions {
    const isGood = (address: string): boolean =>
      views.some(({ status }) => status.answeredBy === this.#nodeAt.get(address));
    const given = this.#given.filter(isGood);
    const good = given.length > 0 ? given : this.#addresses().filter(isGood).slice(0, ADVISED_MAX);
    // A command needs no flag for the addresses in the environment, and passes over the silent ones.
    const isImplied = this.#options.cluster === this.#terminal.env["COTERIE_CLUSTER"];
    return good.length === 0 || (isImplied && given.length > 0)
      ? this.#options
      : { ...this.#options, cluster: good.join() };
  }

  close(): void {
    this.#cluster.close();
    for (const client of this.#clients.values()) client.close();
  }

  #learnAddresses({ clusterId, nodes }: GetStatusResponse): void {
    this.#cluster.nodes.meet(clusterId, nodes);
    for (const { address, uptimeMs } of nodes)
      if (uptimeMs === 0 && !this.#nodeAt.has(address))
        this.#silentAtMs.set(address, performance.now());
  }

  /**
   * One address for each node, even if the user has named it differently from the node itself. Silent ones come last,
   * so that a lost zone does not take all places.
   */
  #addresses(): readonly string[] {
    const chosen = new Map<string, string>();
    for (const address of this.#cluster.nodes.reachable()) {
      const node = this.#nodeAt.get(address) ?? address;
      if (!chosen.has(node)) chosen.set(node, address);
    }
    const rank = (address: string): number => this.#silentAtMs.get(address) ?? 0;
    return [...chosen.values()].sort((a, b) => rank(a) - rank(b)).slice(0, VIEWS_MAX);
  }

  /** Nodes that run, but do not answer at any address here, are asked through one that does. */
  async #views(): Promise<Map<string, View>> {
    const byNode = (views: readonly (View | undefined)[]) =>
      views.flatMap((view) => (view ? [[view.status.answeredBy, view] as const] : []));
    const direct = new Map(
      byNode(await Promise.all(this.#addresses().map((each) => this.#viewAt(each)))),
    );
    const relay = [...direct.values()].find(({ status }) => status.relays);
    if (relay === undefined) return direct;
    const relayed = relay.status.nodes
      .filter(({ id, uptimeMs }) => uptimeMs > 0 && !direct.has(id))
      .sort(byId)
      .slice(0, VIEWS_MAX - direct.size)
      .map(({ id }) => this.#view(relay.admin, id));
    return new Map([...byNode(await Promise.all(relayed)), ...direct]);
  }

  async #viewAt(address: string): Promise<View | undefined> {
    const admin = this.#clients.get(address) ?? this.#cluster.open(address);
    this.#clients.set(address, admin);
    const view = await this.#view(admin, undefined);
    // An advertised address may lead to another cluster by now.
    const isGiven = this.#given.includes(address);
    if (view !== undefined && (isGiven || toHex(view.status.clusterId) === this.#clusterId)) {
      this.#nodeAt.set(address, view.status.answeredBy);
      return view;
    }
    this.#nodeAt.delete(address);
    this.#silentAtMs.set(address, performance.now());
    return undefined;
  }

  async #view(admin: Admin, nodeId: string | undefined): Promise<View | undefined> {
    const call = { timeoutMs: VIEW_MS, nodeId };
    const answer = await admin.getStatus({}, call);
    if (answer.type === "failed") return undefined;
    const status = answer.response;
    const own = status.nodes.find(({ id }) => id === status.answeredBy);
    const hasHints = own !== undefined && own.hints > 0;
    if (!hasHints || !this.#mayListHints) return { admin, nodeId, status, hintsFor: [] };
    const listed = await admin.listHints({ limit: HINTS_READ }, call);
    if (listed.type === "failed" && listed.error.code === Error_Code.FORBIDDEN) {
      this.#mayListHints = false;
    }
    const hints = listed.type === "ok" ? listed.response.hints : [];
    const hintsFor = new Set(hints.flatMap(({ intendedFor }) => nodeIdsIn(intendedFor)));
    return { admin, nodeId, status, hintsFor: [...hintsFor].sort() };
  }
}

/** Prefers what a node says of itself to what it has told others. */
function reportOf(node: NodeStatus, views: ReadonlyMap<string, View>): NodeStatus {
  const { id } = node;
  const reports = [...views.values()].flatMap(({ status }) =>
    status.nodes.filter((each) => each.id === id),
  );
  const own = views.get(id)?.status.nodes.find((each) => each.id === id);
  return own ?? reports.find(({ uptimeMs }) => uptimeMs > 0) ?? node;
}

/** The state of a node is what most of the others say. */
function nodeLook(node: NodeStatus, views: ReadonlyMap<string, View>, share: number): NodeLook {
  const { id } = node;
  const told = reportOf(node, views);
  const opinions = [...views]
    .filter(([by]) => by !== id)
    .flatMap(([, { status }]) => status.nodes.filter((each) => each.id === id))
    .map(({ state }) => state);
  const votes = (state: string): number => opinions.filter((each) => each === state).length;
  const states = [...new Set(opinions)].sort((a, b) => votes(b) - votes(a));
  return {
    id,
    address: told.address,
    isOwner: node.owner,
    cell: node.cell,
    state: states[0] ?? "alive",
    isAnswering: told.uptimeMs > 0,
    version: told.version,
    uptimeMs: told.uptimeMs,
    share,
    rows: told.rows,
    diskBytes: told.diskBytes,
    diskFreeBytes: told.diskSizeBytes > 0 ? told.diskFreeBytes : undefined,
    hints: told.hints,
    hintsFor: views.get(id)?.hintsFor ?? [],
    recoveringPartitions: told.recoveringPartitions,
    degraded: told.degraded,
    unrepairedMs: told.unrepairedMs,
    repairFailure: told.repairFailure,
    problems: told.uptimeMs > 0 ? problemsOf(told) : [node.nameFault ?? []].flat(),
  };
}

function linksOf({ answeredBy, nodes }: GetStatusResponse): LinkLook[] {
  return nodes
    .filter(({ id }) => id !== answeredBy)
    .map(({ id, state, phi, latencyMs, latencyP95Ms, circuit }) => ({
      from: answeredBy,
      to: id,
      state,
      phi,
      latencyMs,
      latencyP95Ms,
      circuit,
    }));
}

function repairLooks(nodes: readonly RepairState[]): RepairLook[] {
  return nodes.flatMap(({ nodeId, error, running, comparisons, compared, failed }) =>
    error ? [] : { node: nodeId, isRunning: running, comparisons, compared, failed },
  );
}

function ringLook(
  { epoch, partitions }: GetStatusResponse,
  state: RingChangeState | undefined,
): RingLook {
  const { id = "", kind = "", nodes = [], copied = 0, toCopy = 0 } = state ?? {};
  const { paused: isPaused = false, aborting: isAborting = false } = state ?? {};
  return {
    epoch,
    partitions,
    phase: state?.phase ?? "phase unknown",
    change: id === "" ? undefined : { kind, nodes, copied, toCopy, isPaused, isAborting },
    blockers: (state?.blockers ?? []).map(({ node, reason }) => ({ node, reason })),
    rivals: state?.rivals ?? [],
  };
}

function placementLooks({ owners, partitions, firstPrimaries }: GetRingResponse): PlacementLook[] {
  const step = Math.ceil(partitions / SLICES_MAX);
  return [...new Set(owners.map(({ region }) => region))].map((region) => {
    const own = owners.filter((owner) => owner.region === region);
    const ids = new Set(own.map(({ id }) => id));
    return {
      region: region ?? "",
      owners: own.map(({ id, zone, share, fair }) => ({ id, zone, share, fair })),
      slices: firstPrimaries.filter((id, index) => index % step === 0 && ids.has(id)),
    };
  });
}

function bucketLooks({ buckets, sizes }: ListBucketsResponse): BucketLook[] {
  const sizeOf = new Map(
    sizes.map(({ name, keys, bytes, whyEstimated }) => [name, { keys, bytes, whyEstimated }]),
  );
  return buckets.map((each) => ({
    size: sizeOf.get(each.name),
    ...(bucketToJson(each) as BucketInfo),
  }));
}

/** Of too many consumers, the page has those that are furthest behind. */
function consumersLook({
  consumers,
  whyIncomplete,
}: ListConsumersResponse): ClusterLook["consumers"] {
  const byLag = consumers.toSorted((a, b) => (b.lagMs ?? 0) - (a.lagMs ?? 0));
  const isCut = consumers.length > CONSUMERS_MAX;
  const cut = isCut ? `the ${CONSUMERS_MAX} of ${consumers.length} with the highest lag` : "";
  return {
    columns: CONSUMER_COLUMNS,
    rows: (isCut ? byLag.slice(0, CONSUMERS_MAX) : consumers).map(consumerRow),
    aside: whyIncomplete === "" ? cut : `some may be missing: ${whyIncomplete}`,
    problems: byLag.flatMap((each) => consumerProblem(each) ?? []).slice(0, TOP_ENTRIES),
  };
}

function topLook(top: Top): TopLook {
  const named = (name: Ranked["key"]): Name | undefined =>
    name === undefined
      ? undefined
      : nameOf(typeof name === "string" ? Buffer.from(name) : Buffer.from(name.base64, "base64"));
  const ranking = ({ keys, groups, partitions, ...counts }: Ranking): RankingLook => ({
    ...counts,
    entries: [...keys, ...groups, ...partitions].map((entry) => ({
      ...entry,
      group: named(entry.group),
      key: named(entry.key),
    })),
  });
  return { ...top, reads: ranking(top.reads), writes: ranking(top.writes) };
}
