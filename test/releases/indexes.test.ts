// Releases before 0.6.0 know no indexes. They open and change a bucket without naming any.
import { connect } from "@coterie/client";
import { decodeUtf8 } from "@coterie/core";
import { adminClient, kvClient } from "@coterie/transport-grpc";
import { BucketMode } from "@coterie/wire";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { program as present } from "../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { releasedBuild, withoutRelease } from "./released-build.ts";
import { longUnlessOuter, RELEASES } from "./releases.ts";

const MODES = { lww: BucketMode.LWW, linearizable: BucketMode.LINEARIZABLE };

describe.skipIf(withoutRelease !== undefined)("buckets with an index", () => {
  let cluster: RealCluster;
  let kv: ReturnType<typeof kvClient>;

  beforeAll(async () => {
    cluster = await RealCluster.start(1);
    const at = [cluster.node("n1").address, { timeoutMs: PATIENCE_MS }] as const;
    const admin = adminClient(...at);
    for (const [name, mode] of Object.entries(MODES)) {
      const bucket = { name, mode, n: 1, indexes: [{ name: "byWriter", fields: ["writer"] }] };
      await eventually(async () =>
        expect(await admin.createBucket({ bucket })).toMatchObject({ type: "ok" }),
      );
    }
    admin.close();
    kv = kvClient(...at);
    return () => {
      kv.close();
      return cluster.stop();
    };
  });

  async function keysBy(bucket: string, writer: string): Promise<string[]> {
    const page = await kv.queryIndex({ bucket, index: "byWriter", equals: [`"${writer}"`] });
    if (page.type !== "ok") throw new Error(page.error.message);
    return page.response.matches.map(({ entry }) => decodeUtf8(entry!.key));
  }

  for (const { commit, featureLevel } of RELEASES)
    test(
      `keep it when release ${commit} opens or changes them, and index what it writes`,
      longUnlessOuter(commit),
      async () => {
        const { client, program } = await releasedBuild(commit);
        const value = { writer: commit };
        await eventually(async () => {
          const store = await client.connect(cluster.addresses, { timeoutMs: PATIENCE_MS });
          try {
            await store.bucket("lww", { merge: "lww", definition: { n: 1 } }).put(commit, value);
            if (featureLevel < 2) return;
            await store
              .bucket("linearizable", { mode: "linearizable", definition: { n: 1 } })
              .put(commit, value);
          } finally {
            await store.close();
          }
        });
        if (featureLevel >= 3) {
          const words = ["bucket", "set", "lww", "--w", "1"];
          await eventually(async () =>
            expect(await cluster.run(words, { program })).toMatchObject({ code: 0 }),
          );
        }
        for (const bucket of featureLevel < 2 ? ["lww"] : Object.keys(MODES))
          expect(await eventually(() => keysBy(bucket, commit))).toEqual([commit]);
      },
    );
});

test.skipIf(withoutRelease !== undefined)(
  "a node of release 0.5.0 ignores a new index, and commands and the SDK say so",
  { tags: "long" },
  async () => {
    const { program } = await releasedBuild("40537d5");
    const cluster = await RealCluster.start(1, [], 1, () => program);
    onTestFinished(() => cluster.stop());
    const advice = expect.stringContaining("upgrade all nodes first");
    for (const line of ["bucket create b --n 1 --index i=a", "index add b i a --no-wait"])
      await eventually(async () =>
        expect(await cluster.run(line.split(" "))).toMatchObject({ code: 4, stderr: advice }),
      );
    await using store = await connect(cluster.addresses, { timeoutMs: PATIENCE_MS });
    const adding = store.alterBucket("b", { addIndexes: { i: ["a"] } });
    await expect(adding).rejects.toMatchObject({ code: "INVALID", message: advice });
  },
);

test.skipIf(withoutRelease !== undefined)(
  "an index of release 0.6.0 and its cursors work in a mixed cluster, and after finalizing has rebuilt it",
  { tags: "long" },
  async () => {
    const { client, program } = await releasedBuild("492fe111");
    const cluster = await RealCluster.start(3, ["--partitions", "64"], 3, () => program);
    onTestFinished(() => cluster.stop());
    await using earlier = await client.connect(cluster.addresses, { timeoutMs: PATIENCE_MS });
    await using later = await connect(cluster.addresses, { timeoutMs: PATIENCE_MS });
    const indexes = { i: ["url", "at"] };
    const options = { mode: "lww", indexes, defaults: { strict: true } } as const;
    const [old, visits] = [earlier.bucket("visits", options), later.bucket("visits", options)];
    const url = "茶 ".repeat(500);
    const keys = Array.from({ length: 200 }, (_, i) => `${2000 + i}-01-01T00:00:00+02:00`);
    const entries = keys.map((key) => ({ key, value: { url, at: key } }));
    await eventually(() => old.putMany(entries));
    const first = await eventually(() => old.index("i").range({ limit: 50 }));
    const expectRest = async (): Promise<void> => {
      for (const bucket of [old, visits]) {
        const rest = await eventually(() =>
          bucket.index("i").range({ cursor: first.next, limit: 200 }),
        );
        expect([...first.entries, ...rest.entries].map(({ key }) => key).sort()).toEqual(keys);
      }
    };
    cluster.programOf = () => present;
    for (const { id } of cluster.nodes) {
      await cluster.end(id);
      await cluster.restart(id);
      await cluster.settled({ recovered: true });
      await eventually(() => visits.deleteMany(keys.slice(0, 20)));
      await eventually(() => visits.putMany(entries.slice(0, 20)));
      await expectRest();
    }
    await eventually(async () =>
      expect(await cluster.run(["upgrade", "finalize"])).toMatchObject({ code: 0 }),
    );
    await expectRest();
    await eventually(async () => {
      const latest = await old.index("i").range({ equals: [url], reverse: true, limit: 3 });
      expect(latest.entries.map(({ key }) => key)).toEqual(keys.slice(-3).reverse());
    });
    await expectRest();
  },
);
