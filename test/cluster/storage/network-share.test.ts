import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CoterieProcess, coterie } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const canPreload = process.platform === "linux" && spawnSync("cc", ["--version"]).status === 0;

describe.runIf(canPreload)("a share without locks (skipped without Linux and a compiler)", () => {
  const directory = temporaryDirectory();
  const env = { LD_PRELOAD: join(directory.path, "no-locks.so"), COTERIE_CLUSTER: "" };
  const share = join(directory.path, "share");
  const run = (...words: string[]) => coterie(words, { env });
  const nodeOn = (data: string) => [
    "node",
    "--init",
    "--init-wait-ms=0",
    "--replicas-default",
    "1",
    "--listen",
    "127.0.0.1:0",
    "--data",
    data,
  ];
  let node: CoterieProcess;

  beforeAll(async () => {
    const source = join(import.meta.dirname, "../../support/share-without-locks.c");
    execFileSync("cc", ["-shared", "-fPIC", source, "-o", env.LD_PRELOAD, "-ldl"]);
    node = new CoterieProcess([...nodeOn(join(directory.path, "n1")), "--json"], { env });
    env.COTERIE_CLUSTER = JSON.parse(await node.firstLine()).node.address;
    await eventually(async () => expect((await run("put", "carts", "ann", "tea")).code).toBe(0));
  });

  afterAll(async () => {
    node.signal("SIGTERM");
    await node.finished;
    directory.remove();
  });

  test("is refused for nodes and backups, with the true cause", async () => {
    const copy = join(directory.path, "copy");
    expect(await run("backup", "--one-node", copy)).toMatchObject({ code: 0 });
    for (const words of [
      nodeOn(join(share, "n2")),
      ["dev", "--base-port", "0", "--data", join(share, "dev")],
      ["backup", join(share, "all")],
      ["backup", "--one-node", join(share, "copy")],
      ["restore", copy, join(share, "restored")],
    ]) {
      const { code, stderr } = await run(...words);
      expect(stderr, words[0]).toContain("is on a file system that refuses file locks");
      expect(code).not.toBe(0);
    }
  });
});
