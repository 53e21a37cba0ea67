// Counts what three nodes do for a usual request, so that its way cannot grow unseen. The nodes run on virtual time,
// so the counts repeat. They include the encoding of frames, and leave out sockets, threads and SQLite.
// `short-way.test.ts` of the SDK holds its part.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { root } from "../workspace.ts";

const PROGRAM = `
import { Session } from "node:inspector/promises";
import { promiseHooks } from "node:v8";
const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true });
const { Scenario } = await import("./dist/index.js");
const scenario = await Scenario.begin({ nodes: 3 });
const { SdkProcess } = await import("./dist/clients/sdk-process.js");
const { world, cluster } = scenario;
const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
const bucket = store.bucket("names", { mode: "lww" });
const isOfNode = (text) => /\\/packages\\/(?!simulator|client)[^/]+\\/dist\\/(?!testing)/.test(text);
const REQUESTS = 200;
async function count(request) {
  await world.until(request(), 10_000);
  const promises = new Map();
  const stop = promiseHooks.onInit(() => {
    const maker = new Error().stack.split("\\n").find((frame) => frame.includes("/dist/"));
    if (isOfNode(maker ?? "")) promises.set(maker, 1 + (promises.get(maker) ?? 0));
  });
  await session.post("Profiler.takePreciseCoverage");
  for (let i = 0; i < REQUESTS; i++) await world.until(request(), 10_000);
  const { result } = await session.post("Profiler.takePreciseCoverage");
  stop();
  // Background work runs less often than every second request.
  const counts = result
    .flatMap(({ url, functions }) => (isOfNode(url) ? functions : []))
    .map(({ ranges }) => ranges[0].count / REQUESTS)
    .filter((each) => each >= 0.5);
  const calls = Math.round(counts.reduce((sum, each) => sum + each));
  const makers = [...promises].flatMap(([maker, count]) => (count / REQUESTS >= 0.5 ? maker : []));
  return { promises: makers, functions: counts.length, calls };
}
const put = await count(() => bucket.put("key", "value"));
const get = await count(() => bucket.get("key"));
scenario.close();
console.log(JSON.stringify({ put, get }));
`;

let counted: Record<string, { promises: string[]; functions: number; calls: number }>;
beforeAll(() => {
  const options = { cwd: join(root, "packages/simulator"), encoding: "utf8" } as const;
  const flags = ["--input-type=module", "-e", PROGRAM];
  counted = JSON.parse(execFileSync(process.execPath, flags, options));
});

// The limits are about 3 % above the counts. If a change needs more, raise them, and say why in its commit.
test.each([
  ["put", 840, 4_250],
  ["get", 570, 1_675],
])("the nodes make no promise for a %s, and run at most %i functions", (name, functions, calls) => {
  expect(counted[name]?.promises).toEqual([]);
  expect(counted[name]?.functions).toBeLessThanOrEqual(functions);
  expect(counted[name]?.calls).toBeLessThanOrEqual(calls);
});
