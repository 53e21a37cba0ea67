import { appendFileSync, mkdtempSync, readdirSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ModelCluster, stateAt } from "../../test/model-cluster.ts";
import { CliError } from "../cli-error.ts";
import { BackupHistory } from "./backup-history.ts";
import { type FollowerEvent, follow } from "./follower.ts";
import { RowFileWriter } from "./row-file.ts";

let directory: string;
let cluster: ModelCluster;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "coterie-follower-"));
  cluster = new ModelCluster();
  cluster.put("carts", "ada", "tea");
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(directory, { recursive: true });
});

/** Follows until this many marks are written. `onCall` can stop it earlier. */
async function followFor(
  marks: number,
  onCall: (call: string, stop: () => void) => void = () => {},
): Promise<FollowerEvent[]> {
  const events: FollowerEvent[] = [];
  const stop = new AbortController();
  cluster.onCall = (call) => onCall(call, () => stop.abort());
  await follow({
    cluster,
    directory,
    keepMs: 86_400_000,
    signal: stop.signal,
    onEvent: (event) => {
      events.push(event);
      if (events.filter((each) => each.event === "mark").length === marks) stop.abort();
    },
    // The pauses of the upkeep are longer, and last until the end.
    pause: (ms, signal) => sleep(ms > 5_000 ? 1e6 : 1, undefined, { signal }),
  });
  return events;
}

async function verified(): Promise<BackupHistory> {
  const history = await BackupHistory.open(directory);
  for (const mark of history.marks)
    expect(await stateAt(history, mark)).toEqual(cluster.states.get(mark.firstMs));
  return history;
}

test("writes during the base, new buckets and users are in the marks", async () => {
  let count = 0;
  await followFor(3, (call) => {
    cluster.put(`bucket-${count++}`, "key", call);
    if (call === "users") cluster.userNames.push(`user-${cluster.userNames.length}`);
  });
  const history = await verified();
  const [first, , last] = history.marks.map((mark) => history.factsAt(mark));
  expect([first!.users!.length, last!.users!.length]).toEqual([1, 3]);
  expect(last!.buckets.length).toBeGreaterThan(first!.buckets.length);
  expect(readdirSync(directory).filter((name) => name.includes("partial"))).toEqual([]);
});

test("a follower that is stopped at any call continues without a gap", async () => {
  for (let calls = 1; calls < 12; calls++) {
    let count = 0;
    await followFor(Infinity, (_, stop) => {
      cluster.put("carts", `key-${count}`, `${calls}`);
      if (++count < calls) return;
      stop();
      throw new Error("the process is gone");
    });
  }
  await followFor(1);
  expect(await verified()).toMatchObject({ gaps: [], faults: [] });
});

test("it waits for a cluster that fails in each call, and says so", async () => {
  const failed = new Set<string>();
  const events = await followFor(2, (call) => {
    if (failed.has(call)) return;
    failed.add(call);
    throw new CliError("unavailable", `no answer to ${call}`);
  });
  expect(events).toContainEqual({ event: "waiting", on: "cluster", reason: "no answer to save" });
  expect((await verified()).marks).toHaveLength(2);
});

test("a full disk loses nothing, and the follower goes on when there is room", async () => {
  await followFor(1);
  cluster.put("carts", "bob", "jam");
  const full = Object.assign(new Error("ENOSPC: no space left on device"), { syscall: "write" });
  vi.spyOn(RowFileWriter.prototype, "finish")
    .mockRejectedValueOnce(full)
    .mockRejectedValueOnce(full);
  const events = await followFor(1);
  expect(events).toMatchObject([{ on: "disk" }, { on: "disk" }, { event: "mark" }]);
  expect(await verified()).toMatchObject({ marks: { length: 2 }, gaps: [], faults: [] });
});

test("after its cursor has expired, it compares and records a gap", async () => {
  await followFor(1);
  cluster.delete("carts", "ada");
  cluster.put("carts", "bob", "jam");
  cluster.expireCursors();
  expect(await followFor(1)).toMatchObject([
    { event: "scanning", cause: "expired" },
    { event: "mark" },
  ]);
  expect(await verified()).toMatchObject({ gaps: { length: 1 }, faults: [] });
});

test("after its last file was cut, it saves a new base, and the moments before that file stay", async () => {
  await followFor(3);
  const name = readdirSync(directory)
    .filter((each) => each.startsWith("log-"))
    .sort()
    .at(-1)!;
  truncateSync(join(directory, name), 20);
  cluster.put("carts", "bob", "jam");
  const [first] = await followFor(1);
  expect(first).toMatchObject({ cause: "damaged", faults: [expect.stringContaining(name)] });
  expect(await verified()).toMatchObject({ marks: { length: 3 }, gaps: { length: 1 } });
});

test("it finds that an old file was damaged, and saves a new base", async () => {
  await followFor(2);
  const name = readdirSync(directory).find((each) => each.startsWith("base-"))!;
  appendFileSync(join(directory, name), "x");
  let hasScanned = false;
  await followFor(Infinity, (call, stop) => {
    hasScanned ||= call === "saved";
    if (hasScanned && call === "users") stop();
  });
  await followFor(1);
  expect((await verified()).faults).toEqual([expect.stringContaining(`${name} is damaged`)]);
});

test("it ends when its address leads to another cluster, at the start or later", async () => {
  const change = (call: string): void => {
    if (call !== "users") return;
    cluster.clusterId = "cd".repeat(16);
    cluster.expireCursors();
  };
  await expect(followFor(5, change)).rejects.toThrow(/backup of another cluster/);
  await expect(followFor(1)).rejects.toThrow(/backup of another cluster/);
  expect((await verified()).marks).toHaveLength(1);
});

test("it refuses the directory of a plain backup", async () => {
  await cluster.save(directory);
  await expect(followFor(1)).rejects.toThrow(/made without --follow: name a new directory/);
});
