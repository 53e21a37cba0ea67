import { join } from "node:path";
import { readManifest } from "@coterie/backup/internal";
import { expect, onTestFinished, test } from "vitest";
import { localDirectory } from "../../apps/cli/src/backup/local-directory.ts";
import { CoterieProcess } from "../support/coterie-process.ts";
import { eventually } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";

test("a following backup that is killed continues, also after a restart of its cluster, and restores all of it", async () => {
  const [old, fresh] = await Promise.all([RealCluster.start(1), RealCluster.start(1)]);
  onTestFinished(() => old.stop());
  onTestFinished(() => fresh.stop());
  const backup = ["backup", "--whole-cluster", join(old.directory, "live")];
  const run = async (...lines: string[]): Promise<void> => {
    for (const line of lines)
      expect(await old.run(line.split(" ")), line).toMatchObject({ code: 0 });
  };
  const follow = async (): Promise<CoterieProcess> => {
    const follower = new CoterieProcess([...backup, "--follow", "--cluster", old.addresses]);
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
});
