import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { openShards, SqliteStore } from "@coterie/storage-sqlite";
import { expect, test } from "vitest";
import { checkedLastCommit, commitNumber } from "./numbered-commits.ts";
import { read } from "./rows.ts";
import { WriterProcess } from "./spawn-writer.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const root = temporaryDirectory();
/** The test starts a process or a shard six times. That takes 5 to 7 seconds on two cores at a load of 12. */
const timeout = 60_000;

test("every put that was acknowledged is there after kill -9 in the middle of writing, three times over", {
  timeout,
}, async () => {
  const directory = join(root, "killed");
  const acknowledged: string[] = [];
  for (let round = 0; round < 3; round++) {
    const writer = new WriterProcess(directory, 32);
    await writer.opened;
    while (writer.acknowledged.length < 500) await sleep(5);
    await writer.kill();
    acknowledged.push(...writer.acknowledged);

    const shards = await openShards({ directory });
    const shard = shards.mailboxes[0]!;
    const seen = await Promise.all(acknowledged.map((key) => read(shard, key)));
    expect(seen).toEqual(
      acknowledged.map((key) => ({ values: [`value of ${key}`], recovering: false })),
    );
    expect((await shard.stats()).actors).toHaveLength(2 * (round + 1));
    await shards.close();
  }
  expect(acknowledged.length).toBeGreaterThanOrEqual(1500);
});

test("a store has exactly its commits after kill -9 while it is upgraded, converted and its rows move", {
  timeout,
}, async () => {
  const script = fileURLToPath(new URL("./upgrading-process.ts", import.meta.url));
  const file = join(root, "upgraded.sqlite");
  let last = 0;
  let store = SqliteStore.open(file);
  while (last < 60) commitNumber(store, ++last);
  store.close();
  for (const commits of [1, 3, 4, 15, 60]) {
    const child = spawn(process.execPath, [script, file, `${last + 1}`], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    const closed = once(child, "close");
    let acknowledged = last;
    for await (const line of createInterface(child.stdout)) {
      acknowledged = Number(line);
      if (acknowledged === last + commits) child.kill("SIGKILL");
    }
    expect(await closed).toEqual([null, "SIGKILL"]);
    store = SqliteStore.open(file);
    store.checkPages();
    last = checkedLastCommit(store);
    expect(last).toBeGreaterThanOrEqual(acknowledged);
    // With an open transaction, the commit log stays for the next process.
    store.begin();
    store.close();
  }
});
