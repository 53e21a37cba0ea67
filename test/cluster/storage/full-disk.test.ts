import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { cpSync, mkdirSync, renameSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { CoterieProcess, command } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { RealCluster, temporaryDirectory } from "../../support/real-cluster.ts";

const directory = temporaryDirectory();
const disk = join(directory.path, "disk");
const isMounted = mount(disk, 32);

afterAll(() => {
  if (isMounted) execFileSync("umount", ["-l", disk]);
  directory.remove();
});

/** False if this process may not mount file systems. */
function mount(path: string, sizeMiB: number): boolean {
  mkdirSync(path);
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${sizeMiB}m`, "tmpfs", path], {
      stdio: "ignore",
    });
    return true;
  } catch {
    return false;
  }
}

/** Lets another file take all free space. The node writes in the background, so that is not known in advance. */
function fillUp(path: string, name = "ballast"): void {
  const { blocks, bsize } = statfsSync(path);
  expect(() => writeFileSync(join(path, name), new Uint8Array(blocks * bsize))).toThrow(/ENOSPC/);
}

const buf = createRequire(import.meta.url).resolve("@bufbuild/buf/bin/buf");

/** The answer to a health check. */
function health(address: string, service: string): string {
  const call = `http://${address}/grpc.health.v1.Health/Check`;
  const flags = ["--http2-prior-knowledge", "--protocol", "grpc", "--reflect"];
  const args = ["curl", ...flags, "-d", JSON.stringify({ service }), call];
  return JSON.parse(execFileSync(process.execPath, [buf, ...args], { encoding: "utf8" })).status;
}

// Mounting needs root and Linux. Elsewhere this is reported as skipped.
describe.runIf(isMounted)("a node whose data disk is full", () => {
  test("is degraded with the reason in status, members, health and the log, until there is room again", async () => {
    const [port] = await freePorts(1);
    const address = `127.0.0.1:${port}`;
    const node = new CoterieProcess([
      "node",
      "--listen",
      address,
      "--data",
      join(disk, "data"),
      "--id",
      "full",
      "--init",
      "--init-wait-ms=0",
      "--status-listen",
      "127.0.0.1:0",
    ]);
    await node.firstLine();
    const run = (...args: string[]) => command([...args, "--cluster", address]);
    const degraded = async (command: "status" | "members"): Promise<string | undefined> => {
      const told = JSON.parse((await run(command, "--json")).stdout);
      return (command === "status" ? told.nodes : told.members)[0].degraded;
    };
    expect((await run("bucket", "create", "b", "--n", "1")).code).toBe(0);
    expect((await run("put", "b", "k", "before")).code).toBe(0);
    fillUp(disk);

    const reason = /its disk fails writes: there is no space left .* \(\d+ KiB free\)/;
    await eventually(async () => expect(await degraded("status")).toMatch(reason));
    expect(await degraded("members")).toMatch(reason);
    expect((await run("status")).stdout).toMatch(reason);
    expect([health(address, "coterie.disk"), health(address, "")]).toEqual([
      "NOT_SERVING",
      "SERVING",
    ]);
    // The node has freed its reserve by now.
    fillUp(disk, "more");
    expect((await run("status")).stdout).toMatch(/only .* of its disk are free/);
    const status = /"statusAddress":"([^"]+)"/.exec(node.stderr)?.[1];
    const metrics = await (await fetch(`http://${status}/metrics`)).text();
    expect(metrics).toContain('\ncoterie_degraded{reason="disk"} 1\n');
    expect(metrics).toMatch(/\ncoterie_disk_free_bytes \d{1,6}\n/);
    expect((await run("get", "b", "k")).stdout).toBe("before");
    expect(await run("backup", "--one-node", join(disk, "backup"))).toMatchObject({
      code: 4,
      stderr: expect.stringMatching(/no backup was made, because the disk of .*backup is full/),
    });

    for (const name of ["ballast", "more"]) rmSync(join(disk, name));
    await eventually(async () => expect(await degraded("status")).toBeUndefined());
    expect(health(address, "coterie.disk")).toBe("SERVING");
    node.signal("SIGTERM");
    const { stderr } = await node.finished;
    expect(
      stderr.split("\n").filter((line) => line.includes("started or stopped failing")),
    ).toHaveLength(2);
  });
});

/** Three nodes, each on a disk of 24 MiB. */
async function onSmallDisks(): Promise<RealCluster> {
  const cluster = await RealCluster.start(3, ["--partitions", "16"]);
  onTestFinished(() => cluster.stop());
  for (const { id, dataDirectory } of cluster.nodes) {
    await cluster.kill(id);
    renameSync(dataDirectory, `${dataDirectory}.before`);
    expect(mount(dataDirectory, 24)).toBe(true);
    onTestFinished(() => void execFileSync("umount", ["-l", dataDirectory]));
    cpSync(`${dataDirectory}.before`, dataDirectory, { recursive: true });
    await cluster.restart(id);
  }
  return cluster;
}

for (const [mode, valueBytes, tags] of [
  ["lww", 1_500, ["long"]],
  ["linearizable", 50_000, []],
] as const)
  test.runIf(isMounted)(
    `a drop of a bucket of mode ${mode} frees full disks, although clients go on writing`,
    { tags: [...tags] },
    async () => {
      const cluster = await onSmallDisks();
      const store = await cluster.connect();
      onTestFinished(() => store.close());
      const must = (line: string) =>
        eventually(async () =>
          expect(await cluster.run(line.split(" "))).toMatchObject({ code: 0 }),
        );
      const degraded = async (): Promise<number> =>
        (await cluster.run(["status"])).stdout.split("no space left").length - 1;
      await must("put kept k before");
      const kept = store.bucket<Uint8Array>("kept", { encoding: "bytes" });

      await must(`bucket create ${mode} --mode ${mode}`);
      if (mode === "lww") await must("feed enable lww");
      const big =
        mode === "lww"
          ? store.bucket<Uint8Array>(mode, { encoding: "bytes", merge: mode })
          : store.bucket(mode, { encoding: "bytes", mode });
      let keys = 0;
      const fill = async (): Promise<void> => {
        while (keys < 50_000) await big.put(`k${keys++}`, randomBytes(valueBytes));
      };
      // A full shard can regain room by itself, when rows leave its commit log. Then it is filled again.
      await eventually(async () => {
        await Promise.allSettled(Array.from({ length: 32 }, fill));
        expect(await degraded()).toBeGreaterThanOrEqual(2);
        await expect(big.put("small", randomBytes(1))).rejects.toThrow(/no space left for .*n\d/);
      });
      await cluster.kill("n1");
      await cluster.restart("n1");

      let isDropped = false;
      const writing = (async () => {
        for (let times = 0; times < 100 && !isDropped; times++)
          await kept.put(`${mode}${times}`, randomBytes(10_000), "unseen").catch(() => sleep(10));
      })();
      await must(`bucket drop ${mode} --yes`);
      isDropped = true;
      await writing;
      await eventually(async () => expect(await degraded()).toBe(0));
      await must(`put kept after-${mode} value --w 3`);
      expect((await cluster.run(["get", "kept", "k"])).stdout).toBe("before");
      await eventually(async () => {
        const { nodes } = JSON.parse((await cluster.run(["status", "--json"])).stdout);
        for (const { diskBytes } of nodes) expect(diskBytes).toBeLessThan(5 << 20);
      });
    },
  );
