// The cells of a cluster, and the failures that it can survive, for `coterie status` and the console.
import { nodesInWords } from "@coterie/core";
import type { Bucket, FailureMargin, GetStatusResponse, NodeStatus } from "@coterie/wire";
import { countToText, quantityToText } from "../../shared/output/table.ts";
import { hasAnswered } from "./node-silence.ts";
import { byId } from "./node-status.ts";

/** More cells are counted, and only those that lack a node are named. */
const LISTED_MAX = 6;

export interface CellStatus {
  /** Empty for the owners that have no cell. */
  readonly name: string;
  readonly region: string | undefined;
  readonly owners: readonly string[];
  readonly answering: number;
}

/** Empty if no owner has a cell. */
export function cellStatus(nodes: readonly NodeStatus[]): CellStatus[] {
  const owners = nodes.filter(({ owner }) => owner).sort(byId);
  if (!owners.some(({ cell }) => cell)) return [];
  const idOf = ({ region = "", cell = "" }: NodeStatus): string => `${region} ${cell}`;
  const ids = [...new Set(owners.map(idOf))].sort((a, b) => byId({ id: a }, { id: b }));
  return ids.map((id) => {
    const members = owners.filter((owner) => idOf(owner) === id);
    return {
      name: members[0]!.cell ?? "",
      region: members[0]!.region,
      owners: members.map((member) => member.id),
      answering: members.filter(hasAnswered).length,
    };
  });
}

/** One sentence for the cells, if there are any, and those about majorities. */
export function survivalInWords(
  { nodes, margins, partitions }: GetStatusResponse,
  buckets: readonly Bucket[],
): string[] {
  const cells = cellStatus(nodes);
  const regionsBySentence = new Map<string, string[]>();
  for (const margin of margins) {
    const { region } = margin;
    const hasCells = cells.filter((cell) => !region || cell.region === region).length > 1;
    const sentence = marginInWords(margin, partitions, hasCells);
    regionsBySentence.set(sentence, [...(regionsBySentence.get(sentence) ?? []), region]);
  }
  const sentences = [...regionsBySentence].map(([sentence, regions]) => {
    const names = regions.map((name) => (name === "all" ? 'buckets with the home "all"' : name));
    return names[0] === "" ? sentence : `In ${names.join(", ")}: ${sentence}`;
  });
  // The margins leave these buckets out.
  const fragile = buckets.filter(({ n }) => n < 3).map(({ name }) => name);
  if (fragile.length > 0 && margins.some(({ spareNodes }) => spareNodes > 0))
    sentences.push(
      `Keys of ${nodesInWords(fragile)} have fewer than 3 replicas, and lose their majority if one of these fails.`,
    );
  return cells.length === 0 ? sentences : [cellsInWords(cells), ...sentences];
}

function cellsInWords(cells: readonly CellStatus[]): string {
  const nameOf = ({ name, region }: CellStatus): string =>
    `${name || "unnamed"}${region ? ` in ${region}` : ""}`;
  if (cells.length <= LISTED_MAX) {
    const listed = cells.map((cell) => `${nameOf(cell)} (${nodesInWords(cell.owners, " ")})`);
    return `${quantityToText(cells.length, "cell")}: ${listed.join(", ")}.`;
  }
  const sizes = cells.map(({ owners }) => owners.length);
  const range = [...new Set([Math.min(...sizes), Math.max(...sizes)])].join(" to ");
  const lacking = cells
    .filter(({ owners, answering }) => answering < owners.length)
    .sort((a, b) => b.owners.length - b.answering - (a.owners.length - a.answering))
    .map((cell) => `${nameOf(cell)} (${cell.answering} of ${cell.owners.length})`);
  const more = lacking.length === 0 ? "" : ` Not all answer in ${nodesInWords(lacking)}.`;
  return `${cells.length} cells of ${range} owners.${more}`;
}

function marginInWords(margin: FailureMargin, partitions: number, hasCells: boolean): string {
  const { partitionsWithoutMajority: lost, criticalNodes, spareNodes } = margin;
  if (spareNodes > 0) {
    const some = spareNodes === 1 ? "any one node fails" : `any ${spareNodes} nodes fail`;
    const inEachCell = hasCells && margin.survivesOnePerCell;
    const failures = [
      ...(inEachCell && spareNodes === 1 ? [] : [some]),
      ...(inEachCell ? ["one node of each cell fails"] : []),
      ...(margin.survivesZone ? ["one zone fails"] : []),
    ];
    const limit = `${spareNodes + 1} nodes${inEachCell ? " of one cell" : ""}`;
    return `Every key keeps its majority if ${failures.join(", or if ")}. If ${limit} fail, some keys can lose it.`;
  }
  const ids = criticalNodes.toSorted((a, b) => byId({ id: a }, { id: b }));
  const who = ids.length === 1 ? ids[0] : `one of ${nodesInWords(ids)}`;
  return [
    lost > 0 &&
      `${countToText(lost)} of ${quantityToText(partitions, "partition")} ${lost === 1 ? "has" : "have"} no majority: strict and linearizable requests for their keys fail.`,
    ids.length > 0 && `If ${who} fails, ${lost > 0 ? "more" : "some"} keys lose their majority.`,
    lost === 0 &&
      ids.length === 0 &&
      "Some keys have a majority only when their nodes have recovered.",
  ]
    .filter(Boolean)
    .join(" ");
}
