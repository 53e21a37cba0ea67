// The tables and plots of docs/performance.md: which lines of the proof they show, and under which names.
import { textTable } from "../report/text-table.ts";
import { MULTIPLES, OVERLOADED, pointTitle } from "./crowd-rows.ts";
import { CURVES, FAULTS } from "./fault-rows.ts";
import { jobTitle } from "./job-rows.ts";
import { FIRST_KEYS, type Job, NUMBER_ADDITIONS } from "./load.ts";
import { mean } from "./offered-load.ts";
import { goodputPlot, type Plot, type Timeline, timelinePlot, worstOf } from "./plot.ts";
import { type Pair, publish } from "./repeats.ts";
import type { Measured } from "./rows.ts";
import { figure, type Line, middle } from "./table.ts";

/** What one run has measured in one row of the proof. */
export interface Result extends Measured {
  readonly name: string;
  /** What speaks against all its figures. */
  readonly objections: readonly string[];
}

/** The name of a row in the manual, the row of the proof that measures it, and the title of its lines there. */
type Row = readonly [name: string, source: string, title: string];

/** A row with its results, one of each run. */
interface Shown {
  readonly row: Row;
  readonly results: readonly Result[];
}

interface Table {
  readonly header: readonly string[];
  readonly rows: readonly Row[];
  pairsOf(shown: Shown): (Pair | undefined)[];
  /** Completes the cells of a row that has repeated. */
  finish?(cells: string[], shown: Shown): string[];
  /** The pictures by their files. The page shows the first one, with `caption`. */
  plots?(shown: readonly Shown[]): Record<string, Plot>;
  readonly caption?: string;
}

/** What a row is compared with, by the name that its line has for that. */
const BASELINES: Readonly<Record<string, string>> = {
  "100,000 keys": "among 100,000 keys",
  "three clusters": "on three clusters of three",
};
/** The share of the offered load by which two runs may differ in any case. */
const OVERLOAD_SLACK = 0.05;

const JOB_NAMES: Readonly<Record<Job, string>> = {
  first: `read the first ${FIRST_KEYS} keys of a bucket`,
  list: "list a group with its values",
  count: "count a group",
  load: "load a group",
  clear: "clear a group",
  number: `add to one number ${NUMBER_ADDITIONS} times, from 16 clients`,
};

/** The tables by the name of their section. */
export const TABLES = {
  crowds: besideStores(
    "",
    ["etcd"],
    [
      [
        "puts a second, from 64 clients",
        "crowd-put",
        "put, 64 clients with one call each: requests/s",
      ],
      [
        "gets a second, from 64 clients",
        "crowd-get",
        "get, 64 clients with one call each: requests/s",
      ],
      [
        "linearizable puts a second, from 64 clients",
        "crowd-linearizable",
        "linearizable put, 64 clients with one call each: requests/s",
      ],
      [
        "median ms of a put, at 100 a second",
        "light-put",
        "put, 100 a second from 8 clients: median ms",
      ],
      [
        "speed in the first 3 s after a start (1 is full speed)",
        "cold-start",
        "put, one client, just after a start: share of the warm rate",
      ],
    ],
  ),
  main: besideStores(
    "calls a second",
    ["etcd", "Garage", "Redis"],
    [
      ["puts", "put", "put, 100 B: requests/s"],
      ["gets", "get", "get, 100 B: requests/s"],
      ["puts, one at a time", "put-alone", "put, 100 B, one in flight: requests/s"],
      ["puts of 1 MiB", "put-1m", "put, 1 MiB, `lww`: requests/s"],
      ["compare-and-sets", "cas", "compare-and-set, 100 B: requests/s"],
      ["transactions of three keys", "commit", "transaction of three keys: requests/s"],
      ["range reads of 50 keys", "pages", "page of 50: requests/s"],
      ["puts over HTTP", "http-put", "put over HTTP, 100 B: requests/s"],
      ["gets over HTTP", "http-get", "get over HTTP, 100 B: requests/s"],
    ],
  ),
  jobs: {
    header: ["ms", "Coterie, `lww`", "Coterie, linearizable", "etcd"],
    rows: Object.entries(JOB_NAMES).map(([job, name]): Row => [name, "jobs", job]),
    pairsOf: ({ row: [name, source, job], results }) => {
      const [lww, linearizable] = (["lww", "linearizable"] as const).map(
        (mode): Shown => ({ row: [name, source, jobTitle(job as Job, mode)], results }),
      );
      return [
        job === "number" ? undefined : own(lww!),
        own(linearizable!),
        other(linearizable!, "etcd"),
      ];
    },
  },
  overload: {
    header: ["store, and load ÷ capacity", "offered/s", "succeed/s", "in doubt/s", "median ms"],
    rows: OVERLOADED.flatMap((store) =>
      MULTIPLES.map(
        (multiple): Row => [pointTitle(store, multiple), "goodput", pointTitle(store, multiple)],
      ),
    ),
    pairsOf: (shown) => {
      const offered = own(shown, ": offered/s");
      const slack = OVERLOAD_SLACK * mean(offered.values);
      const ended = [": succeed/s", ": in doubt/s"].map((unit) => ({ ...own(shown, unit), slack }));
      return [offered, ...ended, own(shown, ": median ms")];
    },
    plots: (all) => {
      const pointOf = (shown: Shown) => ({
        perSecond: mean(own(shown, ": offered/s").values),
        succeeded: mean(own(shown, ": succeed/s").values),
        inDoubt: mean(own(shown, ": in doubt/s").values),
      });
      const curves = OVERLOADED.map((name) => ({
        name,
        points: all.filter(({ row }) => row[0].startsWith(name)).map(pointOf),
      }));
      return { "overload.svg": goodputPlot(curves) };
    },
    caption: "Puts that succeed and puts in doubt, against the offered load",
  },
  faults: {
    header: ["ms", ...CURVES.flatMap((curve) => [`${curve}: p99`, "slowest"])],
    rows: ["frozen", "limping", "killed", "killed-cold", "restarted"].map(
      (source): Row => [FAULTS[source]!.title, source, FAULTS[source]!.title],
    ),
    pairsOf: (shown) => {
      // etcd draws the time of each election at random.
      const etcd = other(shown, "etcd", ", lww: p99 ms");
      const ours = [own(shown, ", lww: p99 ms"), own(shown, ", linearizable: p99 ms")];
      return [...ours, etcd && { ...etcd, isOptional: true }];
    },
    // The slowest call is no estimate that could repeat. It is the highest point of the plot.
    finish: (cells, shown) =>
      CURVES.flatMap((curve, index) => {
        const points = timelineOf(shown).slowestMs[curve] ?? [];
        return [cells[index]!, points.length > 0 ? figure(Math.max(...points)) : ""];
      }),
    plots: (all) => {
      const frozen = all.filter(({ row }) => row[1] === "frozen").map(timelineOf);
      return {
        "faults.svg": timelinePlot(all.map(timelineOf)),
        // The README shows it.
        ...(frozen.length > 0 && { "frozen.svg": timelinePlot(frozen) }),
      };
    },
    caption: "Latency over time, while each node in turn has a fault",
  },
  speed: {
    header: ["", "Coterie", "in the same turns"],
    rows: [
      ["CPU µs of a put", "put", "put, 100 B: CPU µs"],
      ["CPU µs of a get", "get", "get, 100 B: CPU µs"],
      ["CPU µs of a get among ten million keys", "keys-get", "get among many keys: CPU µs"],
      ["CPU µs of a put on nine nodes", "nine-put", "put, nine nodes in cells: CPU µs"],
      [
        "puts of nine machines ÷ puts of three, by that CPU",
        "nine-put",
        "put, nine nodes in cells: times the rate of three",
      ],
      ["MiB of a node's memory under small puts", "put", "put, 100 B: MiB of a node"],
      ["MiB of a node's memory under puts of 1 MiB", "put-1m", "put, 1 MiB, `lww`: MiB of a node"],
      [
        "MiB of a node's memory with ten million keys",
        "keys-get",
        "get among many keys: MiB of a node",
      ],
      ["keys a second that refill an empty disk", "moves", "recovery: rows/s"],
      ["keys a second that move to a new node", "moves", "join: rows/s"],
      [
        "transfers a second among 10 accounts, from 16 clients",
        "transfers",
        "16 clients transfer among 10 accounts: requests/s",
      ],
    ],
    pairsOf: (shown) => {
      const baseline = baselineOf(shown);
      return [own(shown), baseline === undefined ? undefined : other(shown, baseline)];
    },
    finish: ([ours = "", theirs], shown) => [
      ours,
      theirs ? `${theirs} ${BASELINES[baselineOf(shown)!]}` : "",
    ],
  },
} satisfies Record<string, Table>;

/** The rows of the proof that a table needs. */
export function sourcesOf({ rows }: Table): string[] {
  return [...new Set(rows.map(([, source]) => source))];
}

/** The table and the plots of the rows that have repeated, and a sentence for each other row. */
export function sectionOf(
  table: Table,
  ofBothRuns: readonly Result[],
): { text: string; plots: Record<string, Plot>; leftOut: string[] } {
  const [kept, rows, leftOut]: [Shown[], string[][], string[]] = [[], [], []];
  for (const row of table.rows) {
    const [name, source, title] = row;
    const shown = { row, results: ofBothRuns.filter((result) => result.name === source) };
    const objections = shown.results.flatMap(({ objections, lines }) => [
      ...objections,
      ...lines.flatMap((line) => (line.title.startsWith(title) && line.objection) || []),
    ]);
    const verdict = publish(table.pairsOf(shown), objections);
    if ("why" in verdict) leftOut.push(`Left out: "${name}" (--rows ${source}): ${verdict.why}`);
    else {
      kept.push(shown);
      rows.push([name, ...(table.finish?.(verdict.cells, shown) ?? verdict.cells)]);
    }
  }
  const plots = (kept.length > 0 && table.plots?.(kept)) || {};
  const pictures = Object.keys(plots).map((file) => `![${table.caption}](${file})`);
  return {
    text: [textTable(table.header, rows), ...pictures.slice(0, 1)].join("\n\n"),
    plots,
    leftOut,
  };
}

function besideStores(unit: string, stores: readonly string[], rows: readonly Row[]): Table {
  return {
    header: [unit, "Coterie", ...stores],
    rows,
    pairsOf: (shown) => [own(shown), ...stores.map((store) => other(shown, store))],
  };
}

/** The lines of each run. A figure has one line for each thing that it is compared with. */
function linesOf({ row, results }: Shown, ending = ""): Line[][] {
  return results.map(({ lines }) => lines.filter(({ title }) => title === row[2] + ending));
}

function own(shown: Shown, ending = ""): Pair {
  return { values: linesOf(shown, ending).map(([line]) => middle(line?.builds[0])) };
}

/** A comparison can be named after a part of the store, such as "etcd's JSON gateway". */
function other(shown: Shown, name: string, ending = ""): Pair | undefined {
  const found = linesOf(shown, ending).map(
    (lines) => lines.find(({ against }) => against?.name.startsWith(name))?.against,
  );
  return found.some(Boolean) ? { values: found.map((each) => middle(each?.builds[0])) } : undefined;
}

function baselineOf(shown: Shown): string | undefined {
  return Object.keys(BASELINES).find((name) => other(shown, name));
}

function timelineOf({ results }: Shown): Timeline {
  return worstOf(results.map(({ timeline }) => timeline!));
}
