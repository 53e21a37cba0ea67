import { encodeUtf8, type NodeId } from "@coterie/core";
import { isFailure } from "@coterie/node";
import {
  create,
  GetRequestSchema,
  PutRequestSchema,
  RepairRequestSchema,
  RestoreRowsRequestSchema,
} from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { createBucket } from "../../../src/clients/create-bucket.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { longIf } from "../../long-if.ts";
import { backUp } from "../backup/back-up.ts";
import { weigh } from "../weigh.ts";

/** 5 Mbit/s. */
const SLOW = 625_000;
/** What each test writes. A link of that speed needs 26 seconds for it. */
const BYTES = 16_000_000;
const QUORUMS = { n: 3, r: 2, w: 2, rMin: 2, wMin: 2 };
const THREE = ["n1", "n2", "n3"];

let scenario: Scenario;
afterEach(() => scenario.close());

const nowMs = (): number => scenario.world.time.monotonicMs();
const node = (id: NodeId) => scenario.machine(id).storageNode!;
const done = <T>(work: Promise<T>): Promise<T> => scenario.world.until(work, 600_000);

/** Puts one slow link between the two groups, which has its speed in each direction. */
function narrow(some: readonly NodeId[], others: readonly NodeId[], bytesPerSecond = SLOW): void {
  const addresses = (ids: readonly NodeId[]) => ids.map((id) => scenario.machine(id).address);
  const routes = (from: readonly NodeId[], to: readonly NodeId[]) =>
    addresses(from).flatMap((a) => addresses(to).map((b) => [a, b] as const));
  scenario.world.network.narrow(routes(some, others), bytesPerSecond, weigh);
  scenario.world.network.narrow(routes(others, some), bytesPerSecond, weigh);
}

async function begin(options: ScenarioOptions, isLinearizable = false): Promise<string> {
  scenario = await Scenario.begin({ hintBytesMax: 256 << 20, ...options });
  // With the interval of real nodes, no comparison sends what a copy is about to bring.
  const { nodes } = scenario.cluster;
  for (const machine of nodes) {
    machine.comparisonIntervalMs = 600_000;
    machine.crash();
  }
  await scenario.start(...nodes.map(({ id }) => id));
  await scenario.run(2_000);
  if (!isLinearizable) return "story";
  const bucket = { name: "accounts", mode: "linearizable", ...QUORUMS } as const;
  await createBucket(scenario.world, scenario.cluster, bucket);
  return bucket.name;
}

async function fill(bucket: string, valueBytes: number, bytes = BYTES): Promise<void> {
  const value = new Uint8Array(valueBytes);
  for (let i = 0; i < bytes / valueBytes; i++) {
    const request = create(PutRequestSchema, { bucket, key: encodeUtf8(`k${i}`), value });
    const answer = await done(
      scenario.cluster.nodes[0]!.storageNode!.clients.serve("put", request),
    );
    if (isFailure(answer)) throw new Error(answer.message);
  }
  await scenario.run(1_000);
}

async function keysAt(id: NodeId): Promise<number> {
  const { rows, linearizableKeys = 0 } = await done(scenario.machine(id).stats());
  return rows + linearizableKeys;
}

/** Lets time pass until it is so, and returns how long that took. */
async function until(isSo: () => Promise<boolean> | boolean): Promise<number> {
  const beganMs = nowMs();
  while (!(await isSo()) && nowMs() - beganMs < 200_000) await scenario.run(100);
  return nowMs() - beganMs;
}

function expectHalfTheSpeed(bytes: number, tookMs: number): void {
  const share = (1_000 * bytes) / tookMs / SLOW;
  expect(share).toBeGreaterThan(0.5);
  expect(share, "the bytes have crossed the link").toBeLessThan(1.05);
}

async function join(id: NodeId): Promise<void> {
  const joining = { id, weight: 1, zone: "" };
  await scenario.changeRing("n1", { kind: "join", nodes: [joining] });
}
const isStable = (): boolean => scenario.cluster.ring.record.phase === "stable";

for (const valueBytes of [40_000, 1_000_000]) {
  describe(
    `values of ${valueBytes} bytes cross a slow link`,
    longIf(valueBytes < 1_000_000),
    () => {
      const keys = BYTES / valueBytes;
      const KINDS = [
        { kind: "rows", isLinearizable: false },
        { kind: "linearizable keys", isLinearizable: true },
      ];

      it.each(KINDS)("in a join, as $kind", async ({ isLinearizable }) => {
        await fill(await begin({ nodes: 4, owners: 3 }, isLinearizable), valueBytes);
        narrow(THREE, ["n4"]);
        await join("n4");
        const tookMs = await until(isStable);
        expectHalfTheSpeed((await keysAt("n4")) * valueBytes, tookMs);
      });

      it.each(KINDS)(
        "in the recovery of a lost disk, as $kind",
        { tags: "long" },
        async ({ isLinearizable }) => {
          await fill(await begin({ nodes: 3 }, isLinearizable), valueBytes);
          scenario.crash("n3");
          scenario.machine("n3").wipe();
          narrow(["n1", "n2"], ["n3"]);
          await scenario.start("n3");
          const isWhole = async () =>
            (await keysAt("n3")) === keys && (await done(scenario.cluster.isWhole()));
          expectHalfTheSpeed(BYTES, await until(isWhole));
        },
      );

      it("as hints", async () => {
        const bucket = await begin({ nodes: 3 });
        scenario.crash("n3");
        await fill(bucket, valueBytes);
        narrow(["n1", "n2"], ["n3"]);
        await scenario.start("n3");
        expectHalfTheSpeed(BYTES, await until(async () => (await keysAt("n3")) === keys));
      });

      it.each(KINDS)(
        "in a repair that all nodes begin at once, as $kind",
        async ({ isLinearizable }) => {
          const bucket = await begin(
            { nodes: 3, hintBytesMax: 0, partitions: 128 },
            isLinearizable,
          );
          scenario.crash("n3");
          await fill(bucket, valueBytes);
          narrow(["n1", "n2"], ["n3"]);
          await scenario.start("n3");
          await scenario.run(1_000);
          await done(node("n1").operators.repairs.begin(create(RepairRequestSchema)));
          expectHalfTheSpeed(BYTES, await until(async () => (await keysAt("n3")) === keys));
        },
      );

      it.each([
        { way: "hints", hintBytesMax: 256 << 20 },
        { way: "a repair", hintBytesMax: 0 },
      ])("between regions, in $way", { tags: "long" }, async ({ hintBytesMax }) => {
        const bucket = await begin({ regions: { eu: 3, us: 3 }, hintBytesMax });
        scenario.cutRegion("us");
        await scenario.run(10_000);
        await fill(bucket, valueBytes);
        const far = ["us1", "us2", "us3"];
        narrow(["eu1", "eu2", "eu3"], far);
        scenario.heal();
        const hasAll = async (): Promise<boolean> => {
          for (const id of far) if ((await keysAt(id)) < keys) return false;
          return true;
        };
        expectHalfTheSpeed(BYTES, await until(hasAll));
      });

      it.each(KINDS)(
        "in a backup and its restore, as $kind",
        { tags: "long" },
        async ({ isLinearizable }) => {
          await fill(await begin({ nodes: 4, owners: 3 }, isLinearizable), valueBytes);
          narrow(THREE, ["n4"]);
          let beganMs = nowMs();
          const { rows, gaps } = await backUp(scenario, "n4");
          expect([rows.length, gaps]).toEqual([keys, {}]);
          expectHalfTheSpeed(BYTES, nowMs() - beganMs);
          scenario.close();

          await begin({ nodes: 4, owners: 3 }, isLinearizable);
          narrow(THREE, ["n4"]);
          beganMs = nowMs();
          // As much as the command has under way at a time.
          const atOnce = Math.max(8, 2_000_000 / valueBytes);
          for (let at = 0; at < rows.length; at += atOnce) {
            const request = create(RestoreRowsRequestSchema, { rows: rows.slice(at, at + atOnce) });
            const answer = await done(node("n4").operators.clusterBackup.restore(request, 30_000));
            expect(isFailure(answer) && answer.message).toBe(false);
          }
          await until(
            async () =>
              (await keysAt("n1")) + (await keysAt("n2")) + (await keysAt("n3")) === 3 * keys,
          );
          expectHalfTheSpeed(3 * BYTES, nowMs() - beganMs);
        },
      );
    },
  );
}

it("clients of a node that joins over a slow link wait less than a second", async () => {
  await fill(await begin({ nodes: 4, owners: 3, timeoutMs: 5_000 }), 10_000);
  narrow(THREE, ["n4"]);
  await join("n4");
  let slowestMs = 0;
  const tookMs = await until(async () => {
    const beganMs = nowMs();
    const request = create(GetRequestSchema, { bucket: "story", key: encodeUtf8("absent") });
    expect(isFailure(await done(node("n4").clients.serve("get", request)))).toBe(false);
    slowestMs = Math.max(slowestMs, nowMs() - beganMs);
    return isStable();
  });
  expect(slowestMs).toBeLessThan(1_000);
  expectHalfTheSpeed((await keysAt("n4")) * 10_000, tookMs);
});

it("a join over a link of 1 Mbit/s ends, although one value takes eight seconds", async () => {
  await fill(await begin({ nodes: 4, owners: 3 }), 1_000_000, 8_000_000);
  narrow(THREE, ["n4"], SLOW / 5);
  await join("n4");
  const tookMs = await until(isStable);
  expectHalfTheSpeed((await keysAt("n4")) * 1_000_000, tookMs / 5);
});

it("an idle session carries a value that takes longer than it may be silent", async () => {
  await begin({ nodes: 3 });
  await scenario.run(30_000);
  narrow(["n1"], ["n2", "n3"], SLOW / 5);
  const value = new Uint8Array(1_000_000);
  const request = create(PutRequestSchema, {
    bucket: "story",
    key: encodeUtf8("k"),
    value,
    w: 3,
    timeoutMs: 30_000,
  });
  expect(await done(node("n1").clients.serve("put", request))).toMatchObject({
    receipt: { primaries: 3 },
  });
});

it("a fast link with a round trip of 200 ms is filled within seconds", {
  tags: "long",
}, async () => {
  await fill(await begin({ nodes: 4, owners: 3 }), 500_000, 64_000_000);
  for (const id of THREE) {
    scenario.world.network.delay(id, "n4", 100);
    scenario.world.network.delay("n4", id, 100);
  }
  await scenario.run(10_000);
  await join("n4");
  const tookMs = await until(isStable);
  expect(tookMs).toBeLessThan(10_000);
});

it("a copy gives up a source whose disk hangs, although that node sends heartbeats", async () => {
  await fill(await begin({ nodes: 4, owners: 3 }), 10_000, 1_000_000);
  scenario.machine("n2").disk.commitMs = 3_600_000;
  await fill("story", 10, 10);
  await join("n4");
  const tookMs = await until(async () => (await keysAt("n4")) > 60);
  expect(tookMs).toBeLessThan(30_000);
});
