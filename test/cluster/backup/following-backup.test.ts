import { spawnSync } from "node:child_process";
import { readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { readManifest } from "@coterie/backup";
import { expect, onTestFinished, test } from "vitest";
import { localDirectory } from "../../../apps/cli/src/backup/local-directory.ts";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { MemoryCluster } from "../../support/memory-cluster.ts";

/** Where the commands of the manual would copy this directory to. */
function targetsOfCopy(live: string): string[] {
  const page = readFileSync(join(import.meta.dirname, "../../../docs/reference/backup.md"), "utf8");
  const [, commands] = /^live=.*\n([^`]+)/m.exec(page)!;
  const printLast = '{ for word; do :; done; echo "$word"; }';
  const script = `live=$1; rsync() ${printLast}; rclone() ${printLast}; ${commands}`;
  return spawnSync("sh", ["-c", script, "sh", live], { encoding: "utf8" })
    .stdout.split("\n")
    .filter(Boolean);
}

test("a following backup that is killed continues, also after a restart of its cluster, and restores all of it", async () => {
  const [old, fresh] = await Promise.all([
    MemoryCluster.start(1, { partitions: 16 }),
    MemoryCluster.start(1, { partitions: 16 }),
  ]);
  onTestFinished(() => old.stop());
  onTestFinished(() => fresh.stop());
  const backup = ["backup", "--whole-cluster", join(old.directory, "live")];
  const run = async (...lines: string[]): Promise<void> => {
    for (const line of lines)
      expect(await old.run(line.split(" ")), line).toMatchObject({ code: 0 });
  };
  const follow = async ({ addresses } = old): Promise<CoterieProcess> => {
    const follower = new CoterieProcess([...backup, "--follow", "--cluster", addresses]);
    onTestFinished(() => follower.signal("SIGKILL"));
    await eventually(async () => expect(follower.stdout + follower.stderr).toContain("following:"));
    return follower;
  };

  await run("put carts ada tea", "put carts bob jam", "put notes old text");
  const killed = await follow();
  killed.signal("SIGKILL");
  await killed.finished;
  await run(
    "delete carts bob",
    "put users eve milk",
    "feed enable users --keep 7d",
    "bucket drop notes --yes",
  );
  await old.end("n1");
  await old.restart("n1");
  const follower = await follow();
  follower.signal("SIGTERM");
  expect(await follower.finished).toMatchObject({
    code: 0,
    stdout: expect.not.stringContaining("gap"),
  });
  expect(await old.run(["backup", "--whole-cluster", "lost", "--unfollow"])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining((await readManifest(localDirectory(backup[2]!))).id),
  });
  expect(await old.run([...backup, "--unfollow"])).toMatchObject({ code: 0 });

  expect(await fresh.run(["restore", backup[2]!])).toMatchObject({ code: 0 });
  const output = async (line: string): Promise<string> => (await fresh.run(line.split(" "))).stdout;
  expect([await output("get carts ada"), await output("get users eve")]).toEqual(["tea", "milk"]);
  expect(await fresh.run(["get", "carts", "bob"])).toMatchObject({ code: 3 });
  expect(await output("bucket list")).not.toContain("notes");
  expect(await output("bucket show users --json")).toContain('"feedKeepMs":604800000');

  // The last step of a restore starts a new backup. A copy of that must not replace the copy of the old one.
  const live = backup[2]!;
  const before = targetsOfCopy(live);
  expect(await fresh.run([...backup, "--follow"])).toMatchObject({ code: 2 });
  renameSync(live, `${live}.old`);
  expect(targetsOfCopy(live)).toEqual([]);
  await follow(fresh);
  expect(new Set([...before, ...targetsOfCopy(live)]).size).toBe(4);
  const { moment } = JSON.parse(
    (await fresh.run(["restore", live, "--check", "--bucket", "carts", "--json"])).stdout,
  );
  const exported = await fresh.run(["export", "carts", "--backup", live, "--at", moment.name]);
  expect(exported.stdout).toContain("tea");
});
