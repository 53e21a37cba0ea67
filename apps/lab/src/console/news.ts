import { groupByReason } from "@coterie/core";
import { list } from "../words.ts";
import type { ClusterLook, NodeLook } from "./cluster-look.ts";

/** Something that an operator should know, now or as a change. */
export interface News {
  /** The node that it is about. Undefined: the cluster. */
  readonly node: string | undefined;
  readonly text: string;
}

export function count(value: number, one: string, more = `${one}s`): string {
  return `${value.toLocaleString("en")} ${value === 1 ? one : more}`;
}

/** With more nodes, the page shows sums and what is wrong, in place of every node. */
export const CROWD = 12;

/** Many nodes with the same news share a line. */
export function grouped(news: readonly News[]): News[] {
  return groupByReason(news.map(({ node = "", text }) => ({ node, reason: text }))).map(
    ({ node, reason }) => ({
      node: node.includes(", ") ? `Each of ${node}` : node || undefined,
      text: reason,
    }),
  );
}

/** In a crowd, the nodes that need attention come first. */
export function illFirst(look: ClusterLook): NodeLook[] {
  const ill = new Set(look.nodes.length > CROWD ? problemsOf(look).map(({ node }) => node) : []);
  return look.nodes.toSorted((a, b) => Number(ill.has(b.id)) - Number(ill.has(a.id)));
}

/** The others call a node alive for some seconds after it has fallen silent. */
export function stateOf({ state, isAnswering }: NodeLook): string {
  return state === "alive" && !isAnswering ? "no answer" : state;
}

const STATES: Readonly<Record<string, string>> = {
  alive: "answers the others again",
  suspect: "is silent, and the others ask one another about it",
  dead: "is down, as far as the others can tell",
  left: "was stopped",
  unknown: "is not known to the others any more",
};

/** What has changed between two looks. */
export function changesBetween(before: ClusterLook, after: ClusterLook): News[] {
  const earlier = new Map(before.nodes.map((node) => [node.id, node]));
  const later = new Set(after.nodes.map(({ id }) => id));
  const gone = before.nodes.filter(({ id }) => !later.has(id));
  return [
    ...gone.map(({ id }) => ({ node: id, text: "belongs to the cluster no more" })),
    ...after.nodes.flatMap((node) =>
      changesOf(earlier.get(node.id), node).map((text) => ({ node: node.id, text })),
    ),
    ...repairChanges(before, after),
    ...[...ringChanges(before, after), ...capacityChanges(before, after)].map((text) => ({
      node: undefined,
      text,
    })),
  ];
}

function changesOf(before: NodeLook | undefined, after: NodeLook): string[] {
  if (before === undefined) return ["is a member now"];
  const changes: string[] = [];
  if (before.state !== after.state) changes.push(STATES[after.state] ?? `is ${after.state}`);
  if (after.isAnswering && after.uptimeMs < before.uptimeMs) changes.push("has started again");
  if (!before.avoided && after.avoided) changes.push("answers late, and is avoided");
  if (before.avoided && !after.avoided && after.isAnswering) changes.push("is no longer avoided");
  if (before.isOwner !== after.isOwner) {
    changes.push(after.isOwner ? "is to keep data from now on" : "keeps no data any more");
  }
  if (after.isAnswering && before.isAnswering) {
    if (before.hints === 0 && after.hints > 0) {
      // Only administrators learn for whom.
      const whom = after.hintsFor.length === 0 ? "other nodes" : list(after.hintsFor);
      changes.push(`keeps writes for ${whom}, which missed them`);
    }
    if (before.hints > 0 && after.hints === 0)
      changes.push("has delivered all writes that it kept");
    if (before.recoveringPartitions === 0 && after.recoveringPartitions > 0) {
      changes.push("copies from the others what it may lack");
    }
    if (before.recoveringPartitions > 0 && after.recoveringPartitions === 0) {
      changes.push("has all its data again");
    }
  }
  if (after.isAnswering && before.degraded !== after.degraded) {
    changes.push(after.degraded === "" ? "is well again" : `says: ${after.degraded}`);
  }
  return changes;
}

function ringChanges(before: ClusterLook, after: ClusterLook): string[] {
  const [was, is] = [before.ring.change, after.ring.change];
  if (was === undefined && is !== undefined) return [`A ring change begins: ${nameOfChange(is)}`];
  if (was !== undefined && is === undefined) {
    return [`The ring change has ended: ${nameOfChange(was)}`];
  }
  return [];
}

function repairChanges(before: ClusterLook, after: ClusterLook): News[] {
  return after.repairs.flatMap(({ node, isRunning, failed }) => {
    const was = before.repairs.find((each) => each.node === node);
    if (was === undefined || was.isRunning === isRunning) return [];
    const result = failed > 0 ? `, in which ${count(failed, "comparison")} failed` : "";
    return { node, text: isRunning ? "begins a repair" : `has ended its repair${result}` };
  });
}

function capacityChanges(before: ClusterLook, after: ClusterLook): string[] {
  if (!before.atCapacity === !after.atCapacity) return [];
  return [after.atCapacity ? "Calls begin to wait for room" : "Calls no longer wait for room"];
}

const KINDS: Readonly<Record<string, string>> = {
  join: "join",
  leave: "leave",
  replace: "replace one another",
  remove: "are removed",
  weight: "change their shares",
};

export function nameOfChange({ kind, nodes }: NonNullable<ClusterLook["ring"]["change"]>): string {
  const verb = KINDS[kind] ?? kind;
  const isOne = nodes.length === 1;
  const one = { join: "joins", leave: "leaves", remove: "is removed", weight: "changes its share" };
  return `${list(nodes)} ${isOne ? (one[kind as keyof typeof one] ?? verb) : verb}`;
}

/** What is unusual now, but needs no attention yet. */
export function remarksOn({ nodes, atCapacity, gaps }: ClusterLook): News[] {
  const ofNodes = nodes.flatMap(({ id, avoided, isAvoidedForLong }) =>
    avoided && !isAvoidedForLong ? [{ node: id, text: avoided }] : [],
  );
  const ofCluster = atCapacity ? [atCapacity, ...gaps] : gaps;
  return [...ofCluster.map((text) => ({ node: undefined, text })), ...ofNodes];
}

/** What is wrong now, node by node. */
export function problemsOf(look: ClusterLook): News[] {
  const waiting = (id: string): string => {
    const keepers = look.nodes.filter(({ hintsFor }) => hintsFor.includes(id));
    const verb = keepers.length === 1 ? "keeps" : "keep";
    // In a crowd, only some of the keepers were asked.
    return keepers.length === 0 || look.nodes.length > CROWD
      ? ""
      : ` ${list(keepers.map((each) => each.id))} ${verb} what it misses.`;
  };
  const problems = look.nodes.flatMap((node): News[] => {
    const texts: string[] = [];
    if (node.state === "dead") texts.push(`does not answer.${waiting(node.id)}`);
    else if (node.state === "left") {
      // A node that stores nothing may stay away.
      if (node.isOwner) texts.push(`was stopped.${waiting(node.id)}`);
    } else if (node.state === "suspect")
      texts.push("is silent. The others ask one another about it.");
    else if (node.state !== "alive") texts.push("is not known to the others.");
    else if (!node.isAnswering) texts.push("does not say how it is.");
    if (node.avoided && node.isAvoidedForLong) texts.push(node.avoided);
    if (node.problems.length > 0) texts.push(`needs attention: ${node.problems.join(", ")}.`);
    return texts.map((text) => ({ node: node.id, text }));
  });
  const { rivals } = look.ring;
  if (rivals.length === 0) return problems;
  const text = `${list(rivals)} follow another ring, which was forced on the other side of a cut.`;
  return [...problems, { node: undefined, text }];
}
