// The pictures of docs/concepts.md. The shipped packages decide where each key is and which values stay.
import { Ring } from "../../packages/hash-ring/src/index.ts";
import { Versioned } from "../../packages/vector-clock/src/index.ts";

const KEY = "alice";
const NODES = ["n1", "n2", "n3", "n4", "n5"];
/** Few enough to count. A cluster has 1,024. */
const PARTITIONS = 16;
const [INK, GREY, PALE, YELLOW, BLUE] = ["#18181b", "#71717a", "#f4f4f5", "#ffd83d", "#0072b2"];
const BOX = { width: 110, height: 52 };

type Point = readonly [x: number, y: number];

const ring = Ring.build(NODES, { replicas: 3, partitions: PARTITIONS });
const partition = ring.partitionOf(KEY);
const [first, second, third, fallback] = ring.preferenceList(partition) as readonly string[] &
  [string, string, string, string];

/** By the names of their files. */
export const CONCEPT_PICTURES: Readonly<Record<string, () => string>> = {
  ring: ringPicture,
  quorums: quorumsPicture,
  siblings: siblingsPicture,
  hint: hintPicture,
  cells: cellsPicture,
};

function ringPicture(): string {
  const at = (position: number, radius: number): Point => {
    const angle = (2 * Math.PI * position) / PARTITIONS;
    return [Math.round(180 + radius * Math.sin(angle)), Math.round(170 - radius * Math.cos(angle))];
  };
  const arcs = Array.from({ length: PARTITIONS }, (_, each) => {
    const outline = `M${at(each, 150)}A150 150 0 0 1 ${at(each + 1, 150)}L${at(each + 1, 108)}A108 108 0 0 0 ${at(each, 108)}z`;
    const [x, y] = at(each + 0.5, 129);
    const fill = each === partition ? YELLOW : PALE;
    return `<path d="${outline}" fill="${fill}" stroke="${GREY}"/>${text([x, y + 5], `${each}`)}`;
  });
  const nodes = NODES.map((id, i) => {
    const place: Point = [590, 42 + 64 * i];
    if (!ring.isPrimary(id, partition)) return box(place, id, "other keys", "none");
    return arrow([470, 170], [533, place[1]]) + box(place, id, KEY, YELLOW);
  });
  return picture(
    `The key ${KEY} is in partition ${partition}, which three of five nodes store`,
    340,
    [
      ...arcs,
      text([180, 166], `the key “${KEY}”`),
      text([180, 186], "has its hash here"),
      arrow(at(partition + 0.5, 68), at(partition + 0.5, 104)),
      box([414, 170], `partition ${partition}`, "has 3 replicas", YELLOW),
      ...nodes,
    ],
  );
}

function quorumsPicture(): string {
  return picture("A put waits for two replicas, and a get asks two. One replica is in both", 330, [
    frame([250, 14], 200, BLUE),
    frame([236, 122], 200, INK, 168),
    box([70, 58], "put", "milk", "none"),
    arrow([126, 58], [248, 58], "1. write", BLUE),
    box([320, 58], first, "milk", YELLOW),
    arrow([320, 85], [320, 141]),
    text([328, 110], "2. copy", "start"),
    box([320, 168], second, "milk", YELLOW),
    `<path d="M376 58H440V278H378" fill="none" stroke="${GREY}" stroke-dasharray="5 4" marker-end="url(#tip)"/>`,
    text([448, 110], "2. copy, still on its way", "start"),
    box([320, 278], third, "not yet", "none"),
    text([20, 118], "3. Two have it on disk (W=2),", "start", BLUE),
    text([20, 136], "so the put returns.", "start", BLUE),
    box([70, 250], "get", "returns milk", "none"),
    arrow([126, 250], [234, 250], "4. asks two"),
    text([448, 173], `${second} is in both quorums`, "start"),
  ]);
}

function siblingsPicture(): string {
  const start = new Versioned<string>().write("milk");
  const [ann, ben] = ["milk, eggs", "milk, bread"].map((cart) => start.write(cart));
  const both = ann!.merge(ben!);
  const merged = both.write("bread, eggs, milk");
  const [one, other] = both.values.toSorted();
  return picture(
    "Two writes that have not seen each other both stay, until a write replaces them",
    190,
    [
      box([64, 95], "both read", start.values.join(), "none"),
      arrow([120, 85], [173, 42]),
      arrow([120, 105], [173, 148]),
      box([230, 40], "Ann writes", ann!.values.join(), "none"),
      box([230, 150], "Ben writes", ben!.values.join(), "none"),
      arrow([286, 42], [339, 80]),
      arrow([286, 148], [339, 110]),
      box([396, 95], one!, other!, YELLOW, "normal"),
      text([396, 142], "siblings"),
      arrow([452, 95], [543, 95], "merge"),
      box([612, 95], "one value", merged.values.join(), YELLOW, "bold", 136),
    ],
  );
}

function hintPicture(): string {
  return picture(`While ${third} is down, ${fallback} keeps its copy, and delivers it later`, 220, [
    box([70, 110], "put", "milk", "none"),
    arrow([126, 110], [193, 110]),
    box([250, 110], first, "milk", YELLOW),
    arrow([306, 98], [373, 42]),
    box([430, 40], second, "milk", YELLOW),
    arrow([306, 122], [373, 178]),
    box([430, 180], fallback, `hint for ${third}`, "none"),
    `<path d="M306 110H556" stroke="${GREY}" stroke-dasharray="5 4"/>`,
    box([612, 110], third, "is down", PALE),
    `<path d="M486 180H612V138" fill="none" stroke="${INK}" marker-end="url(#tip)"/>`,
    text([552, 200], "when it is back"),
  ]);
}

function cellsPicture(): string {
  const owners = [...NODES, "n6"].map((id, i) => ({ id, cell: i < 3 ? "c1" : "c2" }));
  const grids = [false, true].flatMap((cells, side) => {
    const placed = Ring.build(owners, { replicas: 3, partitions: PARTITIONS, cells });
    const left = 44 + 336 * side;
    const rows = owners.flatMap(({ id }, row) => [
      text([left - 8, 56 + 24 * row], id, "end"),
      ...Array.from({ length: PARTITIONS }, (_, each) => {
        const fill = placed.isPrimary(id, each) ? YELLOW : "none";
        return `<rect x="${left + 18 * each}" y="${40 + 24 * row}" width="16" height="22" fill="${fill}" stroke="${fill === YELLOW ? INK : "#d4d4d8"}"/>`;
      }),
    ]);
    const title = cells ? "with two cells of three nodes" : "without cells";
    return [
      text([left + 144, 26], title),
      ...rows,
      text([left + 144, 204], "one column for each partition", "middle", GREY),
    ];
  });
  return picture(
    "With cells, all replicas of a partition are in one small group of nodes",
    220,
    grids,
  );
}

function picture(title: string, height: number, parts: readonly string[]): string {
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="690" height="${height}" viewBox="0 0 690 ${height}" font-family="sans-serif" font-size="14">`,
    `<title>${title}</title>`,
    `<marker id="tip" viewBox="0 0 10 10" refX="10" refY="5" markerWidth="9" markerHeight="9" orient="auto"><path d="M0 1L10 5L0 9z" fill="${INK}"/></marker>`,
    `<rect width="690" height="${height}" fill="#fff"/>`,
    ...parts,
    "</svg>\n",
  ].join("\n");
}

function text([x, y]: Point, words: string, anchor = "middle", fill = INK): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}" fill="${fill}">${words}</text>`;
}

/** Two lines around a centre. */
function box(
  [x, y]: Point,
  name: string,
  below: string,
  fill: string,
  weight = "bold",
  width = BOX.width,
): string {
  const outline = `<rect x="${x - width / 2}" y="${y - BOX.height / 2}" width="${width}" height="${BOX.height}" rx="5" fill="${fill}" stroke="${INK}"/>`;
  return `${outline}<g font-weight="${weight}">${text([x, y - 4], name)}</g>${text([x, y + 16], below)}`;
}

function frame([x, y]: Point, height: number, stroke: string, width = 140): string {
  return `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="14" fill="none" stroke="${stroke}" stroke-width="2"/>`;
}

function arrow(from: Point, to: Point, label = "", fill = INK): string {
  const line = `<path d="M${from}L${to}" stroke="${INK}" marker-end="url(#tip)"/>`;
  return label === ""
    ? line
    : line + text([(from[0] + to[0]) / 2, from[1] - 8], label, "middle", fill);
}
