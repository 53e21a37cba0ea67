// @module-tag long
import { readdirSync, statSync } from "node:fs";
import { freePorts } from "@coterie/local-cluster";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { join, rowsAt, succeed, wipeAndRecover } from "../../support/moves.ts";
import { RealCluster, temporaryDirectory } from "../../support/real-cluster.ts";
import { slowDisk } from "../../support/slow-disk.ts";

const OWNERS = ["n1", "n2", "n3"];
const KEYS = Array.from({ length: 200 }, (_, i) => `k${1_000 + i}`);
const largeValueOf = (key: string) => key.repeat(20_000);

/** A shard has its file open twice, and opens it a third time when it begins to prefetch. */
function hasPrefetched(cluster: RealCluster, id: string): boolean {
  const folder = `/proc/${cluster.process(id).pid}/fd`;
  const file = statSync(`${cluster.node(id).dataDirectory}/shard-0-of-1.sqlite`);
  const open = readdirSync(folder).map((name) => statSync(`${folder}/${name}`));
  return open.filter(({ dev, ino }) => dev === file.dev && ino === file.ino).length === 3;
}

test.runIf(process.platform === "linux")(
  "groups, expiry, linearizable keys, a drop, a restore and moves hold on a slow disk",
  async () => {
    const directory = temporaryDirectory();
    onTestFinished(directory.remove);
    const via = slowDisk(directory.path, 2);
    const addresses = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
    const cluster = await RealCluster.startAt(
      addresses.map((listen) => ({ listen, advertise: listen, via })),
      ["--shards", "1", "--collect-grace-ms", "0", "--collect-interval-ms", "500"],
      3,
    );
    onTestFinished(() => cluster.stop());
    await cluster.settled({ recovered: true });
    await using store = await cluster.connect();
    const large = store.bucket<string>("large", { merge: "lww" });
    const readLarge = async () => {
      for (const key of KEYS)
        expect(await large.get(key, { r: 3 })).toMatchObject({ value: largeValueOf(key) });
    };
    for (const key of KEYS) await large.put(key, largeValueOf(key), { w: 3 });
    await eventually(async () => {
      await readLarge();
      expect(OWNERS.filter((id) => hasPrefetched(cluster, id))).toEqual(OWNERS);
    });

    const room = store.bucket<string>("chat", { merge: "lww" }).group("room");
    const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
    // The first linearizable bucket begins new epochs, which would interrupt a collection round.
    await accounts.put(KEYS[0]!, 0);
    await cluster.settled({ recovered: true });
    await Promise.all(KEYS.map((key, i) => room.put(key, key, i < 100 ? { ttlMs: 1_000 } : {})));
    await room.deleteMany(KEYS.slice(100, 150));
    for (let i = 0; i < 5; i++)
      await Promise.all(KEYS.slice(0, 10).map((key) => accounts.update(key, (n = 0) => n + 1)));
    const rowsOfOwners = () => Promise.all(OWNERS.map((id) => rowsAt(cluster, id)));
    await eventually(async () => expect(await rowsOfOwners()).toEqual([260, 260, 260]), 30_000);

    const backup = `${directory.path}/backup`;
    await succeed(cluster, "backup", "--whole-cluster", backup);
    for (const bucket of ["chat", "accounts"]) {
      await succeed(cluster, "bucket", "drop", bucket, "--keep-settings", "--yes");
    }
    await eventually(async () => expect(await rowsOfOwners()).toEqual([200, 200, 200]));
    await succeed(cluster, "restore", backup, "--merge", "--bucket=chat", "--bucket=accounts");
    await wipeAndRecover(cluster, "n3");
    await join(cluster, "n4");

    const { entries } = await room.range({ reverse: true, r: 3 });
    expect(entries.map(({ value }) => value)).toEqual(KEYS.slice(150).reverse());
    for (const key of KEYS.slice(0, 10))
      expect(await accounts.get(key)).toMatchObject({ value: 5 });
    await readLarge();
  },
);
