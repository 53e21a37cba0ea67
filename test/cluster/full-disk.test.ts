import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, describe, expect, test } from "vitest";
import { CoterieProcess, command } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import { temporaryDirectory } from "../support/real-cluster.ts";

const directory = temporaryDirectory();
const disk = join(directory.path, "disk");
const isMounted = mount();

afterAll(() => {
  if (isMounted) execFileSync("umount", ["-l", disk]);
  directory.remove();
});

/** False if this process may not mount file systems. */
function mount(): boolean {
  mkdirSync(disk);
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=32m", "tmpfs", disk], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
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
    // The node writes in the background, so the free space is not known in advance.
    const { blocks, bsize } = statfsSync(disk);
    const ballast = new Uint8Array(blocks * bsize);
    expect(() => writeFileSync(join(disk, "ballast"), ballast)).toThrow(/ENOSPC/);

    const reason = /its disk fails writes: there is no space left .* \(\d+ KiB free\)/;
    await eventually(async () => expect(await degraded("status")).toMatch(reason));
    expect(await degraded("members")).toMatch(reason);
    expect((await run("status")).stdout).toMatch(reason);
    expect([health(address, "coterie.disk"), health(address, "")]).toEqual([
      "NOT_SERVING",
      "SERVING",
    ]);
    expect((await run("status")).stdout).toMatch(/only .* of its disk are free/);
    const status = /"statusAddress":"([^"]+)"/.exec(node.stderr)?.[1];
    const metrics = await (await fetch(`http://${status}/metrics`)).text();
    expect(metrics).toContain('\ncoterie_degraded{reason="disk"} 1\n');
    expect(metrics).toMatch(/\ncoterie_disk_free_bytes \d{1,6}\n/);
    expect((await run("get", "b", "k")).stdout).toBe("before");
    expect(await run("backup", join(disk, "backup"))).toMatchObject({
      code: 4,
      stderr: expect.stringMatching(/no backup was made, because the disk of .*backup is full/),
    });

    rmSync(join(disk, "ballast"));
    await eventually(async () => expect(await degraded("status")).toBeUndefined());
    expect(health(address, "coterie.disk")).toBe("SERVING");
    node.signal("SIGTERM");
    const { stderr } = await node.finished;
    expect(
      stderr.split("\n").filter((line) => line.includes("started or stopped failing")),
    ).toHaveLength(2);
  });
});
