// What an operator is told about cells, in a plan and in the status. The only cures are a join and a regrouping,
// because Kubernetes can neither remove nor replace a pod of the operator's choice.

import { nodesInWords } from "@coterie/core";
import { compareRings, type Owner, type Ring, type RingRecord } from "@coterie/hash-ring";
import { cellsOf, ownersIn, regionsOf } from "@coterie/hash-ring/internal";
import {
  type CellRules,
  incompleteCells,
  isBalanced,
  lackOf,
  loadsOf,
  ringOf,
  zonesOf,
} from "./cell-rules.ts";
import { changeAsOrdered } from "./change-orders.ts";
import { chooseCells } from "./choose-cells.ts";
import { formCells, regroupCells } from "./form-cells.ts";

const REGROUP = "`coterie ring regroup`";

/** Sentences about the cells of a stable ring, or about those that its change will leave. It builds several rings. */
export function cellAdvice(record: RingRecord, n = 3): string[] {
  const all = record.change === undefined ? record.owners : record.next;
  const regions = regionsOf(all);
  return regions.flatMap((region) => {
    const owners = ownersIn(all, region);
    const sentences = [
      ...(record.change === undefined ? [] : changeInWords(record, owners, n)),
      ...layoutInWords(owners, { n, partitions: record.partitions }),
    ];
    if (sentences.length === 0) return [];
    return `${regions.length > 1 ? `In ${region}: ` : ""}${sentences.join(" ")}`;
  });
}

/** Says where a change does something else than its operator would expect. */
function changeInWords(record: RingRecord, owners: readonly Owner[], n: number): string[] {
  const { kind, nodes } = changeAsOrdered(record);
  const old = new Map(record.owners.map(({ id, cell }) => [id, cell]));
  const apart = owners.find(({ id, cell }) => (old.get(id) ?? cell) !== cell);
  if (apart !== undefined && kind !== "regroup" && kind !== "join")
    return [
      `${apart.id} gets a cell of its own, because its old cell would make the loads uneven.`,
    ];
  const isHeldBack =
    kind === "weight" &&
    owners.some(({ id }) => nodes.includes(id)) &&
    Math.min(...loadsOf(owners, n).values()) < 0.95;
  return isHeldBack
    ? [
        "A cell gets only as many partitions as all its owners can hold. To change its share, give them all the same weight.",
      ]
    : [];
}

function layoutInWords(owners: readonly Owner[], rules: CellRules): string[] {
  const { n } = rules;
  // Each of so few owners has every partition.
  if (owners.length <= n) return [];
  if (incompleteCells(owners, n).length > 0) return incompleteInWords(owners, rules);
  if (!isBalanced(owners, n)) {
    const times = Math.max(...loadsOf(owners, n).values()).toFixed(1);
    return [
      `These cells give some owners ${times} times the share that they would have without cells.`,
      `${REGROUP} evens that out, ${priceOf(owners, regroupCells(owners, rules), rules)}.`,
    ];
  }
  const [only, ...others] = cellsOf(owners).keys();
  if (only !== "" || others.length > 0 || formCells(owners, n).length === 1) return [];
  return [
    "Each owner shares partitions with all others. With cells, requests are cheaper and more nodes may fail.",
    `${REGROUP} forms them, ${priceOf(owners, regroupCells(owners, rules), rules)}.`,
  ];
}

function incompleteInWords(owners: readonly Owner[], rules: CellRules): string[] {
  const names = incompleteCells(owners, rules.n).map(([name]) => name || "unnamed");
  const subject = names.length === 1 ? `Cell ${names[0]} is` : `Cells ${nodesInWords(names)} are`;
  const join = joinInWords(owners, rules);
  if (owners.length < 2 * rules.n)
    return [
      `${subject} incomplete, which costs neither speed nor safety in so small a cluster.`,
      ...join,
    ];
  const spread = percent(spreadShare(ringOf(owners, rules)));
  const regrouped = regroupCells(owners, rules);
  const regrouping =
    regrouped === owners
      ? "With their zones and weights, the present owners can form no better cells."
      : `If the cluster is to keep its size, ${REGROUP} forms complete cells, ${priceOf(owners, regrouped, rules)}.`;
  return [
    `${subject} incomplete, so ${spread} of the partitions have replicas in several cells.`,
    "Their requests take more CPU, and two failures in different cells can cost them their majority.",
    ...join,
    regrouping,
  ];
}

/** Names the nodes whose join would complete all cells. It tries that join, so that the advice is true. */
function joinInWords(owners: readonly Owner[], rules: CellRules): string[] {
  const added: Owner[] = [];
  for (const [, members] of incompleteCells(owners, rules.n)) {
    const { cell: _, seat: __, ...like } = members[0]!;
    const cell = [...members];
    while (lackOf(cell, zonesOf(owners), rules.n) > 0) {
      const zone = rarestZone(owners, added, cell);
      cell.push({ ...like, id: `new-${owners.length + added.length}.x`, zone });
      added.push(cell.at(-1)!);
    }
  }
  // So many nodes are no cure that an operator would choose.
  if (added.length > Math.max(rules.n, owners.length / 2)) return [];
  const after = chooseCells(owners, [...owners, ...added], rules);
  if (incompleteCells(after, rules.n).length > 0) return [];
  const price = priceOf(owners, after, rules);
  return [`A \`coterie ring join\` of ${newcomersInWords(added)} completes the cells, ${price}.`];
}

/** "one more node in zone a and 2 more nodes with weight 3 in zone b" */
function newcomersInWords(added: readonly Owner[]): string {
  const kinds = added.map(
    ({ weight, zone }) =>
      `${weight > 1 ? ` with weight ${weight}` : ""}${zone && ` in zone ${zone}`}`,
  );
  const counted = [...new Set(kinds)].sort().map((kind) => {
    const { length } = kinds.filter((each) => each === kind);
    return `${length === 1 ? "one more node" : `${length} more nodes`}${kind}`;
  });
  return counted.join(" and ");
}

/** The zone that a cell needs most, and among those the one with the fewest owners. */
function rarestZone(owners: readonly Owner[], added: readonly Owner[], cell: Owner[]): string {
  const all = [...owners, ...added];
  const count = (some: readonly Owner[], name: string): number =>
    some.filter(({ zone }) => zone === name).length;
  return zonesOf(owners).sort(
    (a, b) => count(cell, a) - count(cell, b) || count(all, a) - count(all, b),
  )[0]!;
}

function spreadShare(ring: Ring): number {
  const cells = new Map(ring.owners.map(({ id, cell }) => [id, cell]));
  let spread = 0;
  for (let partition = 0; partition < ring.partitions; partition++)
    if (new Set(ring.primaries(partition).map((id) => cells.get(id))).size > 1) spread++;
  return spread / ring.partitions;
}

function priceOf(before: readonly Owner[], after: readonly Owner[], rules: CellRules): string {
  const { movedReplicas } = compareRings(ringOf(before, rules), ringOf(after, rules));
  const replicas = rules.partitions * Math.min(rules.n, after.length);
  return `and moves about ${percent(movedReplicas / replicas)} of the data`;
}

function percent(share: number): string {
  return `${Math.round(100 * share)} %`;
}
