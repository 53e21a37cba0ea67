import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type Command, Option } from "@commander-js/extra-typings";
import { nodesInWords } from "@coterie/core";
import {
  AmendRingChangeRequest_Order as Order,
  type RingChangeState,
  type RingPlan,
} from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import {
  addClusterOptions,
  type ClusterOptions,
  wholeNumber,
} from "../../shared/connection/cluster-options.ts";
import { notEmpty } from "../../shared/input/not-empty.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { note, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { refuseToGiveUpServing } from "../other-views.ts";
import { adviceInWords, adviceToJson, askCheckedAdvice, noteRisks } from "./advice.ts";
import { type Amendment, amendChange } from "./amend-change.ts";
import type { AskedChange } from "./asked-change.ts";
import { followChange } from "./follow-change.ts";
import { defineForce } from "./force-command.ts";
import { whyTooFewPartitions } from "./partition-count.ts";
import { noteAwaited, noteFullDisks, planToJson, printPlan } from "./plan-text.ts";
import { emptyVolumeFor, isPod } from "./pods.ts";
import { nodesOrRegion, type RegionOptions } from "./regions.ts";
import { printState, stateToJson } from "./state-text.ts";
import { throttle } from "./throttle.ts";
import { TimeLeft } from "./time-left.ts";

/** An order that begins a ring change. */
type Change =
  | {
      case: "join";
      value: {
        nodes: string[];
        zone: string;
        zones: string[];
        weight: number;
        region?: string;
        cell?: string;
      };
    }
  | { case: "leave" | "remove"; value: { nodes: string[] } }
  | { case: "replace"; value: { old: string; by: string } }
  | { case: "replaceAll"; value: { pairs: { old: string; by: string }[] } }
  | { case: "weigh"; value: { node: string; weight: number } }
  | { case: "regroup"; value: { cells: { name: string; owners: string[] }[]; cell?: string } };

/** Long, because a step needs majorities of owners, and each owner may be slow. */
const STEP_TIMEOUT_MS = 30_000;
const LOOK_AGAIN_MS = 2_000;
const WHOLE_REGION = "all owners of this region, in place of their ids";
const ACCEPT_LOSS = "continue although too few old replicas are left, and writes may be lost";
const FOR_EVER = "confirm that no pod of Kubernetes will ever have this id again";

function declareChange(command: Command, name: string, summary: string) {
  return addClusterOptions(command.command(name).summary(summary), STEP_TIMEOUT_MS)
    .option("--plan", "only show which data would move, and how much")
    .option("--accept-loss", ACCEPT_LOSS)
    .addOption(
      new Option(
        "--throttle <bytes>",
        "bytes per second that each node may copy, such as 20MB. auto: copying gives way to clients",
      )
        .argParser(throttle)
        .default(0, "auto"),
    )
    .option("--no-wait", "return as soon as the change has started");
}

/** Only some changes have `--region` and `--yes`. */
type ChangeOptions = OptionsOf<typeof declareChange> & RegionOptions & { readonly yes?: true };

/** Defines the subcommands of `ring` that change the ring or show the progress of a change. */
export function defineChanges(command: Command, terminal: Terminal): void {
  const define = (name: string, summary: string) => declareChange(command, name, summary);
  const act = (change: Change, options: ChangeOptions) => changeRing(terminal, options, change);
  const takeOut = async (kind: "leave" | "remove", named: string[], options: ChangeOptions) => {
    const nodes = await nodesOrRegion(named, options);
    if (nodes.length === 0)
      throw new CliError("usage", "name at least one node, or a region with --region");
    await act({ case: kind, value: { nodes } }, options);
  };
  define("join", "let new members store their share of the data")
    .argument(
      "<node...>",
      "ids of running nodes that were started with --join, each as ID or ID:ZONE",
    )
    .option(
      "--region <region>",
      "region of the nodes. A new name adds a region, which gets copies of all data",
    )
    .option("--zone <zone>", "zone of the nodes, such as a rack or data centre", "")
    .option(
      "--weight <weight>",
      "share of the data for each node, relative to others",
      wholeNumber(1, 100),
      1,
    )
    .option("--cell <cell>", "cell of the nodes (default: the cluster chooses)", notEmpty)
    .action((nodes, options) => act(joinOf(nodes, options.zone, options.weight, options), options));
  define("leave", "move all data away from nodes, so that they can be stopped")
    .argument("[node...]")
    .option("--region <region>", WHOLE_REGION)
    .action((nodes, options) => takeOut("leave", nodes, options));
  define("replace", "let a new member replace a node that will never come back")
    .argument("<old>")
    .argument("<new>")
    .argument(
      "[more...]",
      "further pairs of OLD and NEW. Nodes that were lost together need one command",
    )
    .option("--yes", FOR_EVER)
    .action((old, by, more, options) => act(replacementOf([old, by, ...more]), options));
  define("remove", "remove nodes that will never come back; their ids can never be used again")
    .argument("[dead...]")
    .option("--region <region>", WHOLE_REGION)
    .option("--yes", FOR_EVER)
    .action((nodes, options) => takeOut("remove", nodes, options));
  define("weight", "change the share of the data that a node stores")
    .argument("<node>")
    .argument("<weight>", "share relative to other nodes, 1 to 100", wholeNumber(1, 100))
    .action((node, weight, options) => act({ case: "weigh", value: { node, weight } }, options));
  define("regroup", "form cells: small groups of owners that share data only with each other")
    .argument(
      "[node...]",
      "owners and their new cells, each as ID/CELL (default: the cluster chooses)",
    )
    .option(
      "--cell <cell>",
      "cell of all owners that are not named. Alone, it makes one cell",
      notEmpty,
    )
    .action((nodes, options) => act(regroupingOf(nodes, options), options));
  defineOrders(command, terminal);
}

interface CellOptions extends RegionOptions {
  readonly cell?: string;
}

function regroupingOf(named: readonly string[], options: CellOptions): Change {
  const cells = named.map((each) => {
    const [, id, name] = /^([^/]+)\/(.+)$/.exec(each) ?? [];
    if (id !== undefined && name !== undefined) return { name, owners: [id] };
    throw new CliError("usage", `"${each}" names no cell: write ID/CELL, such as n4/c2`);
  });
  const { cell } = options;
  return { case: "regroup", value: { cells, ...(cell !== undefined && { cell }) } };
}

function joinOf(
  named: readonly string[],
  zone: string,
  weight: number,
  options: CellOptions,
): Change {
  const { region, cell } = options;
  const parts = named.map((each) => each.split(":"));
  // An address, and the ID:WEIGHT:ZONE of `init`, must not pass for ID:ZONE.
  const wrong = named.find((each) => /:.*:|:$|:\d{4,5}$|[@/]/.test(each));
  if (wrong !== undefined) {
    throw new CliError(
      "usage",
      `"${wrong}" is not a node id or ID:ZONE. See also --weight, --zone, --region and --cell`,
    );
  }
  const nodes = parts.map(([id]) => id!);
  const zones = parts.some(({ length }) => length > 1) ? parts.map(([, own = zone]) => own) : [];
  return {
    case: "join",
    value: {
      nodes,
      zone,
      zones,
      weight,
      ...(region !== undefined && { region }),
      ...(cell && { cell }),
    },
  };
}

function replacementOf(nodes: readonly string[]): Change {
  if (nodes.length % 2 === 1) {
    throw new CliError("usage", `${nodes.at(-1)} has no successor: name pairs of OLD and NEW`);
  }
  const pairs = nodes.flatMap((old, i) => (i % 2 === 0 ? [{ old, by: nodes[i + 1]! }] : []));
  return pairs.length === 1
    ? { case: "replace", value: pairs[0]! }
    : { case: "replaceAll", value: { pairs } };
}

function defineOrders(command: Command, terminal: Terminal): void {
  const define = (name: string, summary: string) =>
    addClusterOptions(command.command(name).summary(summary), STEP_TIMEOUT_MS);
  const act = (options: ClusterOptions, order: Order, detail: Omit<Amendment, "order"> = {}) =>
    amendChange(terminal, options, { order, ...detail });
  define("pause", "pause the current change").action((options) => act(options, Order.PAUSE));
  define("resume", "continue a change that is paused or waits for lost nodes")
    .option("--accept-loss", ACCEPT_LOSS)
    .action((options) => act(options, Order.RESUME, { acceptLoss: options.acceptLoss ?? false }));
  define("throttle", "change the copying speed of the current change")
    .argument(
      "<bytes>",
      "bytes per second that each node may copy, such as 20MB; or auto",
      throttle,
    )
    .action((bytes, options) => act(options, Order.THROTTLE, { throttle: bytes }));
  define("abort", "cancel the current change and undo it").action((options) =>
    act(options, Order.ABORT),
  );
  define("name-region", "name the region of the present owners, so that another region can join")
    .argument("<region>")
    .action((region, options) => act(options, Order.NAME_REGION, { region }));
  defineForce(command, terminal);
  define("status", "show the progress of the current change, and what it waits for")
    .option("--follow", "follow the change until it is complete")
    .action((options) =>
      options.follow ? followChange(terminal, options) : showState(terminal, options),
    );
}

async function changeRing(
  terminal: Terminal,
  options: ChangeOptions,
  change: Change,
): Promise<void> {
  const { plan: planOnly = false, acceptLoss = false, wait, yes } = options;
  const id = randomBytes(8).toString("hex");
  if (!planOnly) await refuseToGiveUpServing(options, givenUpBy(change));
  if (acceptLoss || planOnly) await noteRisks(terminal, options, !planOnly);
  const cluster = new ClusterAdmin(options);
  if (!planOnly && !yes) await refusePods(cluster, givenUpBy(change));
  const seen = planOnly ? undefined : await cluster.ask("getRingChange", { newest: true });
  const seenEpoch = seen?.state?.epoch ?? 0;
  const request = { change, acceptLoss, throttle: options.throttle, id, seenEpoch };
  const planned = cluster.ask("beginRingChange", { ...request, plan: true });
  const noted = change.case === "join" && warnBeforeJoin(terminal, cluster, change.value);
  // A plan is made from one node's ring, which may be old. So its refusal does not keep the order from being given.
  const foreseen = (await planned.catch(() => undefined))?.plan;
  noteAwaited(terminal, foreseen);
  noteFullDisks(terminal, foreseen);
  await noted;
  const { plan, state } = await (planOnly ? planned : cluster.command("beginRingChange", request));
  if (options.json) {
    printJson(terminal, { plan: planToJson(plan!), ...(state && stateToJson(state)) });
  } else {
    printPlan(terminal, plan!, acceptLoss);
    if (state !== undefined && !wait) printState(terminal, state);
  }
  if (planOnly || !wait) return;
  await followChange(terminal, options, {
    asked: askedOf(change, plan!),
    epoch: state?.epoch ?? 0,
  });
}

async function warnBeforeJoin(
  terminal: Terminal,
  cluster: ClusterAdmin,
  { nodes, region, zone, zones }: Extract<Change, { case: "join" }>["value"],
): Promise<void> {
  const ring = await cluster.ask("getRing", {}).catch(() => undefined);
  const joining = nodes.map(() => ({ region }));
  const few = ring && whyTooFewPartitions(ring.partitions, [...ring.owners, ...joining]);
  const cure =
    "The join is safe. To grow much further, use larger machines, or restore a backup into a new cluster";
  if (few !== undefined) note(terminal, `warning: ${few}. ${cure}.`);
  const near = ring?.owners.filter((each) => (region ?? each.region) === each.region) ?? [];
  const known = [...new Set(near.map((each) => each.zone))].filter(Boolean).sort();
  if (known.length === 0) return;
  const cancel = "`coterie ring abort` cancels a change that has begun.";
  const zoneless = nodes.filter((_, i) => (zones[i] ?? zone) === "");
  if (zoneless.length > 0) {
    const example = zoneless.map((id, i) => `${id}:${known[i % known.length]}`).join(" ");
    note(
      terminal,
      `warning: the owners have zones, but not ${nodesInWords(zoneless)}, so two replicas of a key may fail together. Name the zone of each node, as in ${example}. ${cancel}`,
    );
  }
  const added = [...new Set([zone, ...zones])].filter((name) => name && !known.includes(name));
  if (added.length > 0) {
    note(
      terminal,
      `note: no owner is in the zone ${added.join(" or ")} yet. The owners are in ${known.join(", ")}. ${cancel}`,
    );
  }
}

/** The nodes that the cluster would refuse for ever. */
function givenUpBy(change: Change): readonly string[] {
  if (change.case === "remove") return change.value.nodes;
  if (change.case === "replace") return [change.value.old];
  return change.case === "replaceAll" ? change.value.pairs.map(({ old }) => old) : [];
}

/** Throws `CliError` if Kubernetes starts one of these nodes again. */
async function refusePods(cluster: ClusterAdmin, gone: readonly string[]): Promise<void> {
  if (gone.length === 0) return;
  const { nodes } = await cluster.ask("getStatus", {});
  const pod = nodes.find((node) => gone.includes(node.id) && isPod(node));
  if (pod === undefined) return;
  const { id } = pod;
  throw new CliError(
    "usage",
    `${id} is a pod, which Kubernetes starts again under this id, and the cluster would refuse it for ever. If its volume is lost: ${emptyVolumeFor(id)}. For fewer pods, use \`ring leave\`. If no pod will ever have this id again, add --yes`,
  );
}

function askedOf(change: Change, { cells }: RingPlan): AskedChange {
  switch (change.case) {
    case "replace":
      return { kind: change.case, nodes: [change.value.old, change.value.by] };
    case "replaceAll":
      return { kind: "replace", nodes: change.value.pairs.flatMap(({ old, by }) => [old, by]) };
    case "weigh":
      return { kind: "weight", nodes: [change.value.node], weight: change.value.weight };
    case "regroup":
      return { kind: change.case, nodes: [], cells };
    default:
      return { kind: change.case, nodes: change.value.nodes };
  }
}

/** While data is copied, the state is read twice, to tell how long it will take. */
async function showState(terminal: Terminal, options: ClusterOptions): Promise<void> {
  const timeLeft = new TimeLeft();
  const look = async (): Promise<RingChangeState> => {
    const { state } = await new ClusterAdmin(options).ask("getRingChange", {});
    timeLeft.see(state!, performance.now());
    return state!;
  };
  let state = await look();
  if (state.phase === "joining" && !state.paused && !state.aborting) {
    await sleep(LOOK_AGAIN_MS);
    state = await look();
  }
  const secondsLeft = timeLeft.secondsLeft(state);
  const advice = await askCheckedAdvice(options);
  if (options.json) {
    const json = { ...stateToJson(state, secondsLeft), advice: advice && adviceToJson(advice) };
    return printJson(terminal, json);
  }
  printState(terminal, state, secondsLeft);
  for (const line of adviceInWords(terminal, options, advice)) print(terminal, line);
}
