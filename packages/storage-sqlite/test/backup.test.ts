import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { openShards, restore } from "@coterie/storage-sqlite";
import { describe, expect, test } from "vitest";
import { checkNodeBackup } from "../src/files/restore.ts";
import { flipBitNear, flipBits } from "./damage-files.ts";
import { installRing, put, read, rowOf } from "./rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const root = temporaryDirectory();

describe("a backup", () => {
  test("is taken while writing goes on, opens, and holds every put that was durable before it", async () => {
    const opened = await openShards({ directory: join(root, "node"), shards: 1 });
    const shard = opened.mailboxes[0]!;
    await installRing(opened.mailboxes);
    const filler = "x".repeat(2000);
    await Promise.all(
      Array.from({ length: 2000 }, (_, i) => put(shard, `before ${i}`, `${i} ${filler}`)),
    );
    let durable = 0;
    let ended = false;
    const writing = (async () => {
      while (!ended) {
        await put(shard, `during ${durable}`, `${durable}`);
        durable++;
      }
    })();
    while (durable < 20) await put(shard, "waiting", "x", { bucket: { n: 1, mode: "lww" } });
    const before = durable;
    const report = await opened.backUp(join(root, "backup"));
    ended = true;
    await writing;
    expect(durable).toBeGreaterThan(before);
    expect(report.bytes).toBeGreaterThan(4_000_000);
    await opened.close();

    await restore(join(root, "backup"), join(root, "restored"));
    const again = await openShards({ directory: join(root, "restored") });
    await installRing(again.mailboxes);
    const copy = again.mailboxes[0]!;
    const seen = async (key: string): Promise<readonly string[]> => (await read(copy, key)).values;
    for (let i = 0; i < 2000; i += 97)
      expect(await seen(`before ${i}`)).toEqual([`${i} ${filler}`]);
    for (let i = 0; i < before; i++) expect(await seen(`during ${i}`)).toEqual([`${i}`]);
    // The copy has a prefix of what was written in order. So it is one state, and not a mixture of several.
    const during = await Promise.all(
      Array.from({ length: durable }, async (_, i) => (await seen(`during ${i}`)).length),
    );
    expect(during).toEqual(during.toSorted((a, b) => b - a));
    await again.close();
  });

  test.each(["a value", "a key"])(
    "with damage to %s is restored only if the loss is accepted",
    async (what) => {
      const [directory, backup, restored] = ["node", "backup", "restored"].map((name) =>
        join(root, `${what} ${name}`),
      );
      const opened = await openShards({ directory: directory!, shards: 1 });
      await installRing(opened.mailboxes, 1, 5);
      for (const key of ["whole", "other"])
        await put(opened.mailboxes[0]!, key, `the ${key} value`);
      await opened.close();
      // Closing has moved the rows out of the commit log.
      const again = await openShards({ directory: directory! });
      await again.backUp(backup!);
      await again.close();
      checkNodeBackup(backup!, {});
      const file = join(backup!, "shard-0-of-1.sqlite");
      if (what === "a value") flipBits(file, "the other value");
      else flipBitNear(file, rowOf("other"), 15);

      const refusal = new RegExp(`^${file} is damaged .*--accept-loss`);
      expect(() => checkNodeBackup(backup!, {})).toThrow(refusal);
      await expect(restore(backup!, restored!)).rejects.toThrow(refusal);
      expect([existsSync(restored!), readdirSync(backup!)]).toEqual([
        false,
        ["shard-0-of-1.sqlite"],
      ]);
      await restore(backup!, restored!, { acceptLoss: true });
      const copy = await openShards({ directory: restored! });
      await installRing(copy.mailboxes, 1, 5);
      expect((await read(copy.mailboxes[0]!, "whole")).values).toEqual(["the whole value"]);
      await copy.close();
    },
  );

  test("restored comes back recovering, under a fresh actor, and takes writes", async () => {
    const directory = join(root, "again");
    const opened = await openShards({ directory, shards: 2 });
    await installRing(opened.mailboxes);
    await opened.backUp(join(root, "backup of two"));
    const actor = (await opened.mailboxes[0]!.stats()).actor;
    await opened.close();
    await restore(join(root, "backup of two"), join(root, "restored two"));
    const restored = await openShards({ directory: join(root, "restored two") });
    await installRing(restored.mailboxes);
    const stats = await Promise.all(restored.mailboxes.map((shard) => shard.stats()));
    expect(stats.map(({ recoveringPartitions }) => recoveringPartitions.length)).toEqual([8, 8]);
    expect(stats[0]!.actor).not.toBe(actor);
    expect(stats[0]!.actors).toContain(actor);
    await restored.close();
  });

  test("during which the ring took a step can be restored: the node's next start installs one ring on all shards", async () => {
    const opened = await openShards({ directory: join(root, "stepping"), shards: 2 });
    await installRing(opened.mailboxes);
    // Shards are copied one after the other, so a backup can have two rings.
    await installRing(opened.mailboxes.slice(1), 2);
    await opened.backUp(join(root, "backup of a step"));
    await opened.close();
    await restore(join(root, "backup of a step"), join(root, "restored step"));
    const restored = await openShards({ directory: join(root, "restored step") });
    await installRing(restored.mailboxes);
    const stats = await Promise.all(restored.mailboxes.map((shard) => shard.stats()));
    expect(stats.map(({ recoveringPartitions }) => recoveringPartitions.length)).toEqual([8, 8]);
    await restored.close();
  });

  test("never goes into a directory that exists, and leaves none behind that is not whole", async () => {
    const taken = join(root, "taken");
    mkdirSync(taken);
    const opened = await openShards({ directory: join(root, "third"), shards: 1 });
    await expect(opened.backUp(taken)).rejects.toThrow("exists already: name a new directory");
    expect(readdirSync(taken)).toEqual([]);
    // The last writes of the node are in the log, beside the files that would be copied.
    await expect(restore(join(root, "third"), join(root, "x"))).rejects.toThrow("is no backup");
    const impossible = join(root, "third", "lock.pid", "backup");
    await expect(opened.backUp(impossible)).rejects.toMatchObject({ name: "StorageError" });
    await opened.close();
    await expect(restore(join(root, "no backup"), join(root, "x"))).rejects.toThrow(
      "does not exist: name a directory that `coterie backup` has made",
    );
    await expect(restore(join(root, "third"), taken)).rejects.toThrow("exists already");
    expect(existsSync(join(root, "x"))).toBe(false);
    expect(readdirSync(root).filter((name) => name.endsWith(".partial"))).toEqual([]);
  });
});
