// What an operator is told while a node belongs to no cluster, and the command that creates one.
import type { NodeHello } from "@coterie/wire";

/** A node, as it names itself. */
export type Contact = Pick<NodeHello, "nodeId" | "address">;

/** What became of the attempt to meet another node. */
export interface SeedAnswer {
  readonly seed: string;
  /** Undefined if the node does not answer. */
  readonly hello: NodeHello | undefined;
  /** Why there is no answer. Undefined also if the time was up. */
  readonly fault: string | undefined;
}

/** Why `self` is in no cluster. `met` are the nodes that it was to join, and none of them belongs to one. */
export function whyNotJoined(self: Contact, met: readonly SeedAnswer[]): string {
  const silent = met.filter(({ hello }) => hello === undefined);
  const present = met.flatMap(({ hello }) => hello ?? []);
  const fact = "this node belongs to no cluster yet";
  const refused = present.find((each) => each.refused !== undefined)?.refused;
  if (refused !== undefined) return `${fact}: ${refused.message}`;
  if (present.length === 0) {
    const found =
      silent.length === 0 ? "--join leads only to this node itself" : doNotAnswer(silent);
    return `${fact}, and ${found}: start a node there, or start this one with --join and the address of a member that runs`;
  }
  const others = present.map(({ nodeId, address }) => `${nodeId} at ${address}`).join(", ");
  const missing = silent.length === 0 ? "" : ` (${doNotAnswer(silent)}: start that first)`;
  // The same is found after a restart without the disks, and then a new cluster would hide the data of the old one.
  const warning = "If these nodes had data before, check first that their disks are mounted";
  return `${fact}, and neither does ${others}. ${warning}. To create a new cluster, run once: ${initCommand(self, present, seedsOf(silent))}${missing}`;
}

/**
 * Why `self` does not found a cluster with these nodes yet. Undefined if it can. `first` is another node that is to
 * found one, and comes before this node.
 */
export function whyNotFounded(
  self: Contact,
  wanted: readonly SeedAnswer[],
  first: Contact | undefined,
): string | undefined {
  const silent = wanted.filter(({ hello }) => hello === undefined);
  const present = wanted.flatMap(({ hello }) => hello ?? []);
  const command = initCommand(self, [...(first === undefined ? [] : [first]), ...present]);
  if (silent.length > 0) {
    return `the cluster is created when all its nodes are there, and ${doNotAnswer(silent)}: start what is missing, or create the cluster without it: ${command}`;
  }
  if (first !== undefined) {
    return `node ${first.nodeId} is to create the cluster, as it was started with --init, too. To have it done now, name it first: ${command}`;
  }
  return undefined;
}

/**
 * The command that creates a cluster of these nodes. The node at the first address carries it out. That is the first
 * node by id. So all nodes name the same command, and that node waits for no other that is meant to create a cluster.
 */
function initCommand(
  self: Contact,
  others: readonly Contact[],
  silent: readonly string[] = [],
): string {
  const known = new Map(others.map((each) => [each.nodeId, each.address]));
  known.set(self.nodeId, self.address);
  const ids = [...known.keys()].sort();
  const alone = ids.length + silent.length === 1 ? ` --owners ${self.nodeId}` : "";
  const members = [...ids.map((id) => known.get(id)!), ...silent];
  return `coterie init --cluster ${members.join(",")}${alone}`;
}

/** "a:1, b:1 do not answer", and the reasons that are known. */
function doNotAnswer(silent: readonly SeedAnswer[]): string {
  const reasons = new Set(silent.flatMap(({ fault }) => fault ?? []));
  const why = reasons.size === 0 ? "" : ` (${[...reasons].join("; ")})`;
  const seeds = seedsOf(silent);
  return `${seeds.join(", ")} ${seeds.length === 1 ? "does" : "do"} not answer${why}`;
}

function seedsOf(met: readonly SeedAnswer[]): string[] {
  return [...new Set(met.map(({ seed }) => seed))];
}
