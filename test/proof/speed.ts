// The proof `speed`. This build, the last release and other stores get the same load in alternating turns.
// docs/internals/benchmarks.md has the method and the flags. `--write` measures the rows of the manual in two runs.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { releasedBuild } from "../releases/released-build.ts";
import { coresToText } from "./speed/cores.ts";
import { type Result, sectionOf, sourcesOf, TABLES } from "./speed/manual-tables.ts";
import { svgOf } from "./speed/plot.ts";
import { PARTS } from "./speed/rows.ts";
import { Run } from "./speed/run.ts";
import { ROOT, Stores, versionOf } from "./speed/stores.ts";
import { between, shortfalls, speedTable, turnsOf } from "./speed/table.ts";

interface Saved extends Result, Pick<Run, "failures"> {
  /** What the rows of one table must share. */
  readonly setting: string;
  readonly turns: number;
  /** Only for the parts that keep nodes and clients apart: whether that was possible. */
  readonly cores?: string;
}

const USUAL_ROWS =
  "peers,crowds,jobs,overload,keys-get,nodes,cold,moving,changes,transactions,backup,indexes,http,faults";
const RUNS = [1, 2];
/** The output repeats so many for each row. */
const OBJECTIONS_MAX = 3;

const { values: flags } = parseArgs({
  options: {
    rows: { type: "string" },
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
const asked = (flags.rows ?? USUAL_ROWS).split(",");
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

const manualRows = Object.values(TABLES).flatMap(sourcesOf);
const chosen = Object.entries(PARTS)
  .flatMap(([part, rows]) =>
    Object.keys(rows).filter((name) => asked.includes(part) || asked.includes(name)),
  )
  .filter((name) => !flags.write || manualRows.includes(name));
if (chosen.length === 0 && flags.rows !== "none")
  refuse(`--write measures only the rows of the manual: ${[...new Set(manualRows)].join(", ")}`);

const release = flags.write ? undefined : resolve(flags.release ?? (await buildRelease()));
const before = resolve(flags.before ?? release ?? ROOT);
for (const [flag, copy] of Object.entries({ release: release ?? ROOT, before })) {
  if (!existsSync(join(copy, "packages/client/dist/index.js"))) {
    refuse(`--${flag}: ${copy} is no built copy of Coterie: run \`npm run build\` there`);
  }
}

const folder = join(ROOT, ".coterie", flags.quick ? "speed-quick" : "speed");
const stores = new Stores(release, flags.filled, before);
// Each process of a store has a listener that ends it with this one.
process.setMaxListeners(0);
let stopping: Promise<void> | undefined;
for (const signal of ["SIGINT", "SIGTERM"]) {
  process.on(signal, () => {
    stopping ??= stores.close().finally(() => process.exit(130));
  });
}

const setting = settingNow();
if (flags.write) {
  mkdirSync(folder, { recursive: true });
  // A shared machine changes its speed within minutes, so the two runs of a part follow each other.
  for (const [part, rows] of Object.entries(PARTS)) {
    for (const run of RUNS) {
      // Rows that are asked for by name are measured again. Otherwise the work goes on where it was interrupted.
      const missing = chosen.filter(
        (name) => name in rows && (flags.rows || savedOf(name, run)?.setting !== setting),
      );
      if (missing.length > 0) console.error(`run ${run} of ${RUNS.length} of ${part}`);
      await measure(missing, (saved) =>
        writeFileSync(fileOf(saved.name, run), JSON.stringify(saved)),
      );
    }
  }
  await writePage();
} else {
  const results = await measure(chosen);
  const missed = shortfalls(results.flatMap(({ lines }) => lines));
  console.log(["", ...missed].join("\n"));
  if (missed.length > 0 || results.some(({ failures }) => failures.length > 0))
    process.exitCode = 1;
}

/** Each part gets new clusters. */
async function measure(names: readonly string[], save?: (saved: Saved) => void): Promise<Saved[]> {
  const results: Saved[] = [];
  for (const [part, rows] of Object.entries(PARTS)) {
    for (const [name, row] of Object.entries(rows).filter(([name]) => names.includes(name))) {
      console.error(`${name}, after ${Math.round(process.uptime())} s`);
      const run = new Run(stores, pace);
      const measured = (await row(run).catch(run.fail)) ?? { lines: [] };
      // An interrupted row is no result.
      await stopping;
      const saved = {
        name,
        setting,
        turns: pace.turns,
        ...(["crowds", "overload"].includes(part) && { cores: coresToText() }),
        ...measured,
        failures: run.failures,
        objections: [...run.failures, ...run.clientLimits],
      };
      save?.(saved);
      results.push(saved);
    }
    await stores.close();
  }
  if (results.length > 0) console.log(report(results));
  return results;
}

async function buildRelease(): Promise<string> {
  console.error("building the last release");
  return join((await releasedBuild()).program, "../../../..");
}

function fileOf(name: string, run: number): string {
  return join(folder, `${name}.${run}.json`);
}

function savedOf(name: string, run: number): Saved | undefined {
  const file = fileOf(name, run);
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
}

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function settingNow(): string {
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
  const version =
    release && JSON.parse(readFileSync(join(release, "package.json"), "utf8")).version;
  return [
    speedTable(
      rows.flatMap((row) => row.lines),
      version ?? "the release",
    ),
    ...new Set(rows.flatMap(({ cores }) => cores ?? [])),
    `${setting} ${turnsOf(rows)}`,
    ...rows.flatMap(({ name, objections, lines }) =>
      [...new Set([...objections, ...lines.flatMap(({ objection }) => objection ?? [])])]
        .slice(0, OBJECTIONS_MAX)
        .map((objection) => `In \`${name}\`: ${objection}`),
    ),
  ].join("\n\n");
}

/** Writes each table whose rows are all saved for both runs. Another table stays as it is. */
async function writePage(): Promise<void> {
  const page = join(ROOT, "docs/performance.md");
  for (const [section, table] of Object.entries(TABLES)) {
    const sources = sourcesOf(table);
    const rows = RUNS.flatMap((run) => sources.flatMap((name) => savedOf(name, run) ?? []));
    const isComplete = rows.length === RUNS.length * sources.length;
    if (!isComplete || rows.some((row) => row.setting !== rows[0]!.setting)) {
      console.log(
        `The table "${section}" stays as it is. It needs two runs of one commit and machine: --rows ${sources}`,
      );
      continue;
    }
    const { text, plots, leftOut } = sectionOf(table, rows);
    const note = [rows[0]!.setting, "Two runs.", turnsOf(rows), rows[0]!.cores ?? []]
      .flat()
      .join(" ");
    writeFileSync(page, between(readFileSync(page, "utf8"), section, `${text}\n\n${note}`));
    for (const [file, plot] of Object.entries(plots))
      writeFileSync(join(ROOT, "docs", file), await svgOf(plot));
    const written = [`the table "${section}"`, ...Object.keys(plots)].join(", ");
    console.log([`Written: ${written}`, ...leftOut].join("\n"));
    if (leftOut.length > 0) process.exitCode = 1;
  }
}
