// `replicated` over real Redis servers, with the store of its README.
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { checkStore, QuorumError, type QuorumStore, replicated } from "@coterie/quorum";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { readmeBlockFile } from "../support/readme-block.ts";
import { temporaryDirectory } from "../support/real-cluster.ts";

type RedisStore = QuorumStore & { close(): void };

const hasRedis = spawnSync("redis-server", ["--version"]).status === 0;

describe.skipIf(!hasRedis)(
  "over three Redis servers (skipped without Debian's package redis-server)",
  () => {
    const directory = temporaryDirectory();
    const servers: ChildProcess[] = [];
    const opened: RedisStore[] = [];
    let ports: number[];
    let redisStore: (url: string, prefix: string) => RedisStore;

    function start(at: number): void {
      const folder = join(directory.path, `${at}`);
      mkdirSync(folder, { recursive: true });
      const flags = `--bind 127.0.0.1 --port ${ports[at]} --appendonly yes --appendfsync always`;
      servers[at] = spawn("redis-server", flags.split(" "), { cwd: folder, stdio: "ignore" });
    }

    async function kill(at: number): Promise<void> {
      if (servers[at]!.kill("SIGKILL")) await once(servers[at]!, "exit");
    }

    /** Connections of their own, as another process would have. */
    function connect(prefix: string): RedisStore[] {
      const stores = ports.map((port) => redisStore(`redis://127.0.0.1:${port}`, prefix));
      opened.push(...stores);
      return stores;
    }

    const answers = (store: QuorumStore) => eventually(async () => store.get("any"));

    beforeAll(async () => {
      ({ redisStore } = await import(readmeBlockFile("quorum", "Over Redis")));
      ports = await freePorts(3);
      for (const at of ports.keys()) start(at);
    });

    afterAll(async () => {
      for (const store of opened) store.close();
      for (const at of servers.keys()) await kill(at);
      directory.remove();
    });

    test("the store keeps the contract", async () => {
      const [store] = connect("contract:");
      await answers(store!);
      await checkStore(store!);
    });

    test("one is killed while three writers add to the same sets: every addition stays, and the server catches up", async () => {
      const keys = ["x", "y", "z"];
      const merge = (sets: number[][]): number[] => [...new Set(sets.flat())];
      const writers = [1, 2, 3].map(() =>
        replicated(connect("sets:"), { merge, timeoutMs: 30_000 }),
      );
      let added = 0;
      await Promise.all(
        writers.map(async (sets) => {
          while (added < 150) {
            const item = added++;
            if (item === 50) await kill(2);
            const key = keys[item % keys.length]!;
            const { value = [], context } = await sets.get(key);
            await sets.put(key, [...value, item], { context });
          }
        }),
      );
      await Promise.all(writers.map((sets) => sets.settled()));

      start(2);
      const stores = connect("sets:");
      await Promise.all(stores.map(answers));
      expect(await replicated(stores, { timeoutMs: 30_000 }).repair()).toMatchObject({
        copied: 3,
        failures: [],
      });
      const returned = replicated(stores.slice(2), { merge, timeoutMs: 30_000 });
      const items = await Promise.all(keys.map(async (key) => (await returned.get(key)).value!));
      expect(items.flat().sort((a, b) => a - b)).toEqual([...Array(150).keys()]);
    });

    test("with two killed, a write is in doubt. Its retry is confirmed when they are back, one without its data", async () => {
      const stores = connect("doubt:");
      await Promise.all(stores.map(answers));
      const db = replicated(stores, { timeoutMs: 30_000 });
      const { context } = await db.put("k", "old");
      await db.settled();
      for (const at of [0, 1]) await kill(at);
      const error = await db.put("k", "new", { context }).catch((error) => error);
      expect(error).toBeInstanceOf(QuorumError);
      expect(error.outcome).toBe("inDoubt");

      rmSync(join(directory.path, "0"), { recursive: true });
      for (const at of [0, 1]) start(at);
      await Promise.all(stores.map(answers));
      await error.retry();
      expect((await db.get("k")).siblings).toEqual(["new"]);
    });
  },
);
