// Release 0.6.0 knows only the cursor and the last listed key of a consumer's place.
// @module-tag long
import type { Store } from "@coterie/client";
import { expect, onTestFinished, test } from "vitest";
import { program } from "../support/coterie-process.ts";
import { PATIENCE_MS } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { releasedBuild, withoutRelease } from "./released-build.ts";

const mails = (store: Store) => store.bucket("mails", { mode: "lww" });

/** Returns the next keys of the consumer. It stops in the call for the last one, so that key comes again. */
async function next(store: Store, count: number): Promise<string[]> {
  const keys: string[] = [];
  const stop = new AbortController();
  const { signal } = stop;
  await mails(store).consume("m", ({ key }) => keys.push(key) === count && stop.abort(), {
    signal,
  });
  return keys;
}

test.skipIf(withoutRelease !== undefined).each(["0.6.0", "this build"])(
  "the SDKs of 0.6.0 and of this build take turns with one consumer, on a node of %s",
  async (build) => {
    const released = await releasedBuild("492fe111");
    const isOld = build === "0.6.0";
    const cluster = await RealCluster.start(1, [], 1, () => (isOld ? released.program : program));
    onTestFinished(() => cluster.stop());
    await using present = await cluster.connect();
    await using old = await released.client.connect(cluster.addresses, { timeoutMs: PATIENCE_MS });
    const write = async (keys: string): Promise<void> => {
      for (const key of keys) await mails(present).group("g").put(key, 1);
    };

    await write("abcd");
    expect(await next(old, 2)).toEqual([..."ab"]);
    const { stdout, stderr } = await cluster.run(["consumer", "list"]);
    expect(stdout + stderr).toMatch(isOld ? /upgrade/i : /mails +m +stopped/);
    expect(await cluster.run(["status"])).toMatchObject({ code: 0, stderr: "" });
    expect(await next(present, 2)).toEqual([..."bc"]);
    expect(await next(old, 2)).toEqual([..."cd"]);

    await write("123");
    expect(await next(old, 2)).toEqual([..."d1"]);
    expect(await next(present, 2)).toEqual([..."12"]);
    // It repeats the page, and leaves the place within the page as it was.
    expect(await next(old, 3)).toEqual([..."123"]);
    expect(await next(present, 2)).toEqual([..."23"]);

    await cluster.run("consumer reset mails m --from start --yes".split(" "));
    expect(await next(old, 7)).toEqual([..."123abcd"]);
  },
);
