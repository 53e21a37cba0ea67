// The proof `profile`. It shows where three nodes spend their time under three loads, with 64 requests in flight. The
// flame graphs are in .coterie/profile. Open them in speedscope or in Chrome's DevTools.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { type BenchPlan, PLAN_DEFAULTS, runBench } from "@coterie/bench";
import { freePorts } from "@coterie/local-cluster";
import { RealCluster, temporaryDirectory } from "../support/real-cluster.ts";
import { type CpuProfile, slice, stagesOf } from "./report/cpu-profile.ts";
import { textTable } from "./report/text-table.ts";

interface Phase {
  readonly load: string;
  readonly fromUs: number;
  readonly operations: number;
}

const SECONDS = process.argv.includes("--quick") ? 2 : 10;
const RECORDS = process.argv.includes("--quick") ? 2_000 : 20_000;
const LOADS: Readonly<Record<string, Partial<BenchPlan>>> = {
  put: { workload: "put" },
  get: { workload: "get", load: false },
  "half and half, 1 KiB": { workload: "a", bucket: "large", fieldBytes: 1_024 },
};
const THREADS = ["event loop", "shard thread"] as const;

const profiles = temporaryDirectory();
// `coterie` runs the `node` on the path. Here this is one that writes profiles. It runs the files of the packages
// and not their bundle, so that a profile says to which package a function belongs.
const path = temporaryDirectory();
const flags = `--cpu-prof --cpu-prof-dir=${profiles.path}`;
const main = resolve(import.meta.dirname, "../../apps/cli/dist/main.js");
const shim = `#!/bin/sh
for word; do
  shift
  case "$word" in */compiled-command.cjs) word="${main}" ;; esac
  set -- "$@" "$word"
done
exec "${process.execPath}" ${flags} "$@"
`;
writeFileSync(join(path.path, "node"), shim, { mode: 0o755 });
const via = ["sh", "-c", `PATH="${path.path}:$PATH" exec "$0" "$@"`];
const places = (await freePorts(3)).map((port) => {
  const address = `127.0.0.1:${port}`;
  return { listen: address, advertise: address, via };
});
const cluster = await RealCluster.startAt(places);
const phases: Phase[] = [];
try {
  for (const [load, plan] of Object.entries(LOADS)) {
    let fromUs = 0;
    const { operations } = await runBench(
      {
        ...PLAN_DEFAULTS,
        ...plan,
        addresses: cluster.nodes.map(({ address }) => address),
        records: RECORDS,
        seconds: SECONDS,
      },
      {
        onMeasuring: () => {
          fromUs = Number(process.hrtime.bigint() / 1000n);
        },
      },
    );
    phases.push({ load, fromUs, operations });
  }
} finally {
  // The profiles are written when the nodes end.
  await cluster.stop();
}

const kept = resolve(".coterie/profile");
rmSync(kept, { recursive: true, force: true });
mkdirSync(kept, { recursive: true });
/** Microseconds per operation, by thread and stage, for each phase. */
const cells = new Map<string, number[]>();
for (const name of readdirSync(profiles.path)) {
  const isMain = /\.0\.\d+\.cpuprofile$/.test(name);
  const thread = THREADS[isMain ? 0 : 1];
  const whole = JSON.parse(readFileSync(join(profiles.path, name), "utf8")) as CpuProfile;
  for (const [index, { load, fromUs, operations }] of phases.entries()) {
    const part = slice(whole, fromUs, fromUs + SECONDS * 1_000_000);
    writeFileSync(
      join(kept, `${load} ${thread} ${name}`.replaceAll(/[ ,]+/g, "-")),
      JSON.stringify(part),
    );
    for (const [stage, us] of stagesOf(part)) {
      const key = `${thread}: ${stage}`;
      const row = cells.get(key) ?? phases.map(() => 0);
      row[index]! += us / operations;
      cells.set(key, row);
    }
  }
}
profiles.remove();
path.remove();
const rows = [...cells]
  .filter(([, row]) => row.some((us) => us >= 0.5))
  .sort((a, b) => b[1][0]! - a[1][0]!)
  .map(([stage, row]) => [stage, ...row.map((us) => us.toFixed(1))]);
const totals = phases.map((_, index) =>
  [...cells.values()].reduce((sum, row) => sum + row[index]!, 0),
);
rows.push(["all", ...totals.map((us) => us.toFixed(1))]);
console.log(textTable(["µs a request, all three nodes", ...Object.keys(LOADS)], rows));
console.log(
  "\nSampled time, not CPU: what a thread waits inside a call (a commit for its disk) counts, idle time does not; on a busy machine waiting for a processor counts, too. The profiler itself slows the nodes.",
);
// Without this stage, the profiles do not name the packages.
if (totals.some((us) => !(us > 0)) || !cells.has("event loop: quorum")) process.exitCode = 1;
