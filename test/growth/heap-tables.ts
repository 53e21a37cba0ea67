// Measures every table in memory, without a list of tables: a snapshot of the heap also shows private fields.
import { json } from "node:stream/consumers";
import { getHeapSnapshot } from "node:v8";

/** V8's format. Nodes and edges are flat lists of numbers, and the edges are in the order of their nodes. */
interface Snapshot {
  readonly snapshot: {
    readonly meta: Record<"node_fields" | "edge_fields", string[]> &
      Record<"node_types" | "edge_types", [string[]]>;
  };
  readonly nodes: number[];
  readonly edges: number[];
  readonly strings: string[];
}

/** What these hold counts for the field that holds them. */
const CONTAINERS =
  /^(Object|Array|(Weak)?(Map|Set)|Promise|\w+Array|ArrayBuffer|Buffer|system .*)$/;
/** The engine's own data grows while it compiles, and leads to everything else. */
const OF_ENGINE = /^(system \/ (NativeContext|Map|FeedbackCell)|global|Object \/ )/;

/**
 * The bytes that can be reached from the objects of class `root`. Each object counts for the nearest field of a class
 * that leads to it, such as `Recent.#values in KvClient`. Objects of the `ignored` classes are not entered.
 */
export async function heapTables(root: string, ignored: RegExp): Promise<Map<string, number>> {
  const { snapshot, nodes, edges, strings } = (await json(getHeapSnapshot())) as Snapshot;
  const { node_fields: fields, edge_fields: edgeFields, node_types, edge_types } = snapshot.meta;
  const [type, name, size, edgeCount] = ["type", "name", "self_size", "edge_count"].map((field) =>
    fields.indexOf(field),
  ) as [number, number, number, number];
  const typeOf = (node: number): string => node_types[0][nodes[node + type]!]!;
  const nameOf = (node: number): string => strings[nodes[node + name]!]!;
  const firstEdges = new Uint32Array(nodes.length / fields.length + 1);
  const reached = new Map<number, { readonly table: string; readonly owner: string }>();
  for (let node = 0, i = 0; node < nodes.length; node += fields.length, i++) {
    firstEdges[i + 1] = firstEdges[i]! + nodes[node + edgeCount]! * edgeFields.length;
    if (typeOf(node) === "object" && nameOf(node) === root)
      reached.set(node, { table: root, owner: root });
  }
  const bytes = new Map<string, number>();
  // The loop also visits what it adds.
  for (const [node, place] of reached) {
    bytes.set(place.table, (bytes.get(place.table) ?? 0) + nodes[node + size]!);
    const isInstance = typeOf(node) === "object" && !CONTAINERS.test(nameOf(node));
    const i = node / fields.length;
    for (let edge = firstEdges[i]!; edge < firstEdges[i + 1]!; edge += edgeFields.length) {
      const [kind, to] = [edge_types[0][edges[edge]!], edges[edge + 2]!];
      if (kind === "weak" || reached.has(to) || /code|shape/.test(typeOf(to))) continue;
      const field = kind === "property" ? strings[edges[edge + 1]!]! : undefined;
      const isText = typeOf(to).includes("string");
      if (field === "__proto__" || (!isText && isLeftOut(nameOf(to), ignored))) continue;
      const owner = nameOf(node);
      const isField = isInstance && field !== undefined;
      reached.set(to, isField ? { table: `${owner}.${field} in ${place.owner}`, owner } : place);
    }
  }
  return bytes;
}

function isLeftOut(name: string, ignored: RegExp): boolean {
  return OF_ENGINE.test(name) || ignored.test(name);
}
