import type { ClusterPicture, Line, NodePicture, WirePicture } from "../stage/cluster-picture.ts";
import type { ClusterLook, KeyLook, NodeLook } from "./cluster-look.ts";
import { CROWD, count, illFirst } from "./news.ts";

/** With more nodes, only the wires of the chosen one are drawn, and those that carry nothing. */
const WIRES_OF_ALL = 10;
const VERSIONS_MAX = 3;

/** The cluster, or, if somebody has asked for a key, where it is and what each replica has of it. */
export function consolePicture(
  look: ClusterLook,
  key: KeyLook | undefined,
  chosen: string | undefined,
): ClusterPicture {
  const shown = nodesToDraw(look, key, chosen);
  const nodes = shown.map((node) => nodePicture(node, key));
  return {
    nodes,
    people: [],
    messages: [],
    // Wires with a label are drawn last, so that no other one crosses it.
    wires: wiresOf({ ...look, nodes: shown }, chosen).sort(
      (a, b) => Number(a.label !== "") - Number(b.label !== ""),
    ),
    lines: Math.max(2, ...nodes.map(({ lines }) => lines.length)),
  };
}

/** A crowd has no room. Then these are the replicas of the key, or the chosen or ill node and those that see it. */
function nodesToDraw(
  look: ClusterLook,
  key: KeyLook | undefined,
  chosen: string | undefined,
): readonly NodeLook[] {
  if (look.nodes.length <= CROWD) return look.nodes;
  const ids = key?.replicas.map(({ node }) => node) ?? [
    chosen ?? illFirst(look)[0]!.id,
    ...look.links.map(({ from }) => from),
  ];
  return look.nodes.filter(({ id }) => ids.includes(id));
}

function nodePicture(node: NodeLook, key: KeyLook | undefined): NodePicture {
  const { id, state, degraded, isOwner } = node;
  const isDown = state === "dead" || state === "left";
  return {
    id,
    state: isDown ? "off" : "up",
    remark: isDown ? "down" : state === "suspect" ? "silent?" : degraded === "" ? "" : "degraded",
    isKeeper: key === undefined ? isOwner : key.replicas.some((each) => each.node === id),
    lines: key === undefined ? factsOf(node) : versionsAt(id, key),
  };
}

function factsOf({ isAnswering, isOwner, rows, hints, hintsFor }: NodeLook): Line[] {
  if (!isAnswering) return [];
  const plain = { isMarked: false, hintFor: [] };
  return [
    { ...plain, text: isOwner || rows > 0 ? count(rows, "row") : "keeps no data" },
    ...(hints === 0 ? [] : [{ ...plain, text: count(hints, "hint"), hintFor: hintsFor }]),
  ];
}

function operationName(operation: string): string {
  return `#${operation.slice(0, 6)}`;
}

function versionsAt(node: string, { replicas }: KeyLook): Line[] {
  const versions = replicas.find((each) => each.node === node)?.versions ?? [];
  if (versions.length > VERSIONS_MAX)
    return [{ text: count(versions.length, "version"), isMarked: true, hintFor: [] }];
  return versions.map(({ operation, version, isDeleted }) => ({
    // The last digits are those that differ.
    text: version === undefined ? operationName(operation) : `…${String(version).slice(-6)}`,
    isMarked: true,
    isDeleted,
    hintFor: [],
  }));
}

function wiresOf({ nodes, links }: ClusterLook, chosen: string | undefined): WirePicture[] {
  const ids = nodes.map(({ id }) => id);
  const linkOf = (from: string, to: string) =>
    links.find((link) => link.from === from && link.to === to);
  return ids.flatMap((from, index) =>
    ids.slice(index + 1).flatMap((to): WirePicture[] => {
      const both = [linkOf(from, to), linkOf(to, from)].filter((link) => link !== undefined);
      // Nobody has said how this wire is.
      if (both.length === 0) return [];
      const isCut = both.some(({ circuit, state }) => circuit === "open" || state === "dead");
      const isChosen = chosen === from || chosen === to;
      if (ids.length > WIRES_OF_ALL && !isChosen && !isCut) return [];
      const latencyMs = Math.max(...both.map((link) => link.latencyMs));
      const label = isChosen && !isCut && latencyMs > 0 ? `${latencyMs.toFixed(1)} ms` : "";
      return [{ from, to, isCut, label, name: "" }];
    }),
  );
}
