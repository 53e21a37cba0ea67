// The proof `speed`. This build, the last release and other stores get the same load in alternating turns.
// docs/internals/benchmarks.md has the method and the flags. Each row saves its result, so a run can be made in parts.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { releasedBuild } from "../releases/released-build.ts";
import { coresToText } from "./speed/cores.ts";
import { asInManual, MANUAL_TABLES } from "./speed/manual-tables.ts";
import { goodputPlot, latencyPlot, timelinePlot } from "./speed/plot.ts";
import { type Measured, PARTS } from "./speed/rows.ts";
import { Run } from "./speed/run.ts";
import { ROOT, Stores, versionOf } from "./speed/stores.ts";
import {
  between,
  failureNotes,
  goodputTable,
  type Line,
  shortfalls,
  speedTable,
  turnsOf,
} from "./speed/table.ts";

interface Saved extends Measured, Pick<Run, "failures" | "loadCores"> {
  readonly name: string;
  /** What the rows of one table must share. */
  readonly setting: string;
  readonly turns: number;
  /** Only for the parts that keep nodes and clients apart: whether that was possible. */
  readonly cores?: string;
}

const { values: flags } = parseArgs({
  options: {
    rows: {
      type: "string",
      default:
        "peers,crowds,overload,keys-get,nodes,cold,moving,changes,transactions,backup,indexes,http,faults",
    },
    turns: { type: "string" },
    seconds: { type: "string" },
    release: { type: "string" },
    before: { type: "string" },
    filled: { type: "string", default: join(ROOT, ".coterie/filled") },
    quick: { type: "boolean", default: false },
    write: { type: "boolean", default: false },
    // Flags of `growth`. What they ask for is the default.
    "ten-million": { type: "boolean" },
    again: { type: "boolean" },
  },
});
const pace = {
  turns: Number(flags.turns ?? (flags.quick ? 1 : 5)),
  seconds: Number(flags.seconds ?? (flags.quick ? 0.5 : 2)),
  isQuick: flags.quick,
};
const asked = flags.rows.split(",");
const rowNames = Object.values(PARTS).flatMap(Object.keys);
if (!asked.every((name) => ["none", ...Object.keys(PARTS), ...rowNames].includes(name))) {
  const parts = Object.entries(PARTS).map(
    ([part, rows]) => `  ${part}: ${Object.keys(rows).join(", ")}`,
  );
  refuse(
    `--rows takes \`none\`, or these parts and rows with commas between them:\n${parts.join("\n")}`,
  );
}
if (!Number.isInteger(pace.turns) || pace.turns < 1) refuse("--turns takes a whole number above 0");
if (!(pace.seconds > 0 && pace.seconds <= 3_600))
  refuse("--seconds takes a number above 0, up to 3600");
if (process.platform !== "linux")
  refuse("this proof needs Linux: it reads the CPU time of nodes in /proc");

if (flags.release === undefined) console.error("building the last release");
const release = resolve(
  flags.release ?? join((await releasedBuild()).unchangedProgram, "../../../.."),
);
const before = resolve(flags.before ?? release);
for (const [flag, copy] of Object.entries({ release, before })) {
  if (!existsSync(join(copy, "packages/client/dist/index.js"))) {
    refuse(`--${flag}: ${copy} is no built copy of Coterie: run \`npm run build\` there`);
  }
}

const folder = join(ROOT, ".coterie", flags.quick ? "speed-quick" : "speed");
mkdirSync(folder, { recursive: true });
const stores = new Stores(release, flags.filled, before);
// Each process of a store has a listener that ends it with this one.
process.setMaxListeners(0);
let stopping: Promise<void> | undefined;
for (const signal of ["SIGINT", "SIGTERM"]) {
  process.on(signal, () => {
    stopping ??= stores.close().finally(() => process.exit(130));
  });
}

const results: Saved[] = [];
for (const [part, rows] of Object.entries(PARTS)) {
  for (const [name, row] of Object.entries(rows)) {
    if (!asked.includes(part) && !asked.includes(name)) continue;
    console.error(`${name}, after ${Math.round(process.uptime())} s`);
    const run = new Run(stores, pace);
    const measured = (await row(run).catch(run.fail)) ?? { lines: [] };
    // An interrupted row is no result.
    await stopping;
    const saved = {
      name,
      setting: setting(),
      turns: pace.turns,
      ...(["crowds", "overload"].includes(part) && { cores: coresToText() }),
      ...measured,
      failures: run.failures,
      loadCores: run.loadCores,
    };
    writeFileSync(join(folder, `${name}.json`), JSON.stringify(saved));
    results.push(saved);
  }
  await stores.close();
}

const missed = shortfalls(results.flatMap(({ lines }) => lines));
if (results.length > 0) console.log([report(results), "", ...missed].join("\n"));
if (flags.write) writePage();
if (missed.length > 0 || results.some(({ failures }) => failures.length > 0)) process.exitCode = 1;

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function setting(): string {
  const commit = execFileSync("git", ["rev-parse", "--short", "HEAD"], {
    cwd: ROOT,
    encoding: "utf8",
  }).trim();
  const machine = `${cpus().length} × ${cpus()[0]?.model.trim()}, ${Math.round(totalmem() / 2 ** 30)} GiB`;
  const programs = [
    `Node ${process.versions.node}`,
    versionOf("etcd"),
    versionOf("Garage"),
    versionOf("Redis"),
  ].filter(Boolean);
  return `Commit ${commit} on ${machine}, ${programs.join(", ")}. A usual turn lasts ${pace.seconds} s${pace.isQuick ? ", with `--quick`" : ""}.`;
}

function report(rows: readonly Saved[]): string {
  const { version } = JSON.parse(readFileSync(join(release, "package.json"), "utf8"));
  const cores = [...new Set(rows.flatMap(({ loadCores }) => Object.keys(loadCores)))].map(
    (name) =>
      `${Math.max(...rows.map(({ loadCores }) => loadCores[name] ?? 0)).toFixed(2)} for ${name}`,
  );
  const lines = rows.flatMap((row) => row.lines);
  return [
    ...(lines.length > 0 ? [speedTable(lines, version)] : []),
    ...rows.flatMap(({ goodput }) => (goodput ? [goodputTable(goodput)] : [])),
    ...new Set(rows.flatMap(({ cores }) => cores ?? [])),
    ...new Set(rows.map((row) => `${row.setting} ${turnsOf(rows)}`)),
    ...(cores.length > 0 ? [`Cores that a load program used, at most: ${cores.join(", ")}.`] : []),
    ...rows.flatMap(failuresOf),
  ].join("\n\n");
}

function failuresOf({ name, failures }: Saved): string[] {
  return failures.length === 0
    ? []
    : [`Failures in \`${name}\`: ${failures.length}. The first: ${failures[0]}`];
}

/**
 * Writes each row's last result into the manual, without the release and the row `plain`, which compares builds. The
 * parts for faults, crowds and overload have their own sections. A section without results stays as it is.
 */
function writePage(): void {
  const rows = rowNames
    .filter((name) => name !== "plain")
    .map((name) => join(folder, `${name}.json`))
    .filter(existsSync)
    .map((file): Saved => JSON.parse(readFileSync(file, "utf8")));
  if (rows.length === 0) refuse(`--write: ${folder} has no results yet`);
  const tables = {
    faults: MANUAL_TABLES.faults,
    crowds: MANUAL_TABLES.crowds,
    overload: () => goodputTable(rows.flatMap(({ goodput }) => goodput ?? [])),
  };
  let others = rows;
  for (const [part, tableOf] of Object.entries(tables)) {
    const own = rows.filter(({ name }) => name in PARTS[part]!);
    writeSection(part, own, tableOf);
    others = others.filter((row) => !own.includes(row));
  }
  writeSection("speed", others, MANUAL_TABLES.speed);
  if (others.length > 0)
    replaceSection("main", MANUAL_TABLES.main(others.flatMap(({ lines }) => lines)));
}

function writeSection(
  section: string,
  rows: readonly Saved[],
  tableOf: (lines: Line[]) => string,
): void {
  if (rows.length === 0) return;
  const settings = new Set(rows.map((row) => row.setting));
  if (settings.size > 1)
    refuse(
      `--write: ${folder} has results of several commits or settings. Delete the older files, or measure those rows again`,
    );
  const parts = [
    tableOf(rows.flatMap(({ lines }) => lines)),
    [rows[0]!.setting, turnsOf(rows), rows[0]!.cores].filter(Boolean).join(" "),
    ...rows.flatMap((row) => {
      const lines = asInManual(row.lines);
      return lines.length === 0 && row.lines.length > 0 ? [] : failureNotes({ ...row, lines });
    }),
  ];
  const curves = rows.flatMap((row) => row.curves ?? []).filter(({ points }) => points.length > 0);
  if (curves.length > 0) {
    writeFileSync(join(ROOT, "docs/latency.svg"), latencyPlot(curves));
    parts.push("![Median and p99 of the latency of a put, against the load](latency.svg)");
  }
  const timelines = rows.flatMap(({ timeline }) => timeline ?? []);
  if (timelines.length > 0) {
    writeFileSync(join(ROOT, "docs/faults.svg"), timelinePlot(timelines));
    // The README shows the first panel.
    writeFileSync(join(ROOT, "docs/frozen.svg"), timelinePlot(timelines.slice(0, 1)));
    parts.push("![Latency over time, while each node in turn has a fault](faults.svg)");
  }
  const goodput = rows.flatMap((row) => row.goodput ?? []);
  if (goodput.length > 0) {
    writeFileSync(join(ROOT, "docs/overload.svg"), goodputPlot(goodput));
    parts.push("![Puts that succeed and puts in doubt, against the offered load](overload.svg)");
  }
  replaceSection(section, parts.join("\n\n"));
}

function replaceSection(section: string, text: string): void {
  const page = join(ROOT, "docs/performance.md");
  writeFileSync(page, between(readFileSync(page, "utf8"), section, text));
  console.error(`docs/performance.md has the results of ${section}`);
}
