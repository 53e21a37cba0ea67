// An operator finds and frees consumers, with the command line, the metrics and the console.
import { hostname } from "node:os";
import { counter, type Store } from "@coterie/client";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";
import { visit } from "../../support/visit.ts";

const BAD = "<b>bad</b>";
let cluster: RealCluster;
let store: Store;

beforeAll(async () => {
  cluster = await RealCluster.start(1, ["--status-listen", "127.0.0.1:0"]);
  store = await cluster.connect();
});
afterAll(async () => {
  await store.close();
  await cluster.stop();
});

const run = (line: string) => cluster.run(line.split(" "));
const must = async (line: string): Promise<string> => {
  const { code, stdout, stderr } = await run(line);
  expect(code, stderr).toBe(0);
  return stdout;
};
const isListed = (bucket: string, ...consumers: object[]) =>
  eventually(async () =>
    expect(JSON.parse(await must(`consumer list ${bucket} --json`))).toMatchObject({ consumers }),
  );

/** Starts the consumer "mailer", which fails for one key. */
function mailer(bucket: string, failsFor = BAD, group?: string) {
  const seen: string[] = [];
  const stopper = new AbortController();
  const whole = store.rawBucket(bucket);
  const ended = (group ? whole.group(group) : whole).consume(
    "mailer",
    ({ key }) =>
      key === failsFor ? Promise.reject(new Error("no \x1b[2Jaddress")) : seen.push(key),
    { signal: stopper.signal, onRetry: () => {} },
  );
  const stop = (): Promise<void> => {
    stopper.abort();
    return ended;
  };
  onTestFinished(stop);
  const sees = (...keys: string[]) => eventually(() => expect(seen.toSorted()).toEqual(keys));
  return { stop, sees };
}

test("a stuck consumer is in the list, the status, the metrics and the console until its key is skipped", async ({
  skip,
}) => {
  const mails = store.bucket("mails", { mode: "linearizable" });
  await mails.put("a", 1);
  const { sees } = mailer("mails");
  await isListed("mails", { state: "running", listing: false, keysBehind: 0 });
  expect((await run("consumer skip mails mailer --yes")).stderr).toContain("is not stuck");
  await mails.put(BAD, 1);
  await isListed("mails", { state: "stuck", at: { key: BAD } });
  await mails.put("b", 1);
  await isListed("mails", { runBy: `${hostname()}, process ${process.pid}`, keysBehind: 2 });
  const list = await must("consumer list");
  expect(list).toContain("consumer skip mails mailer");
  expect(list).not.toContain("\x1b[2J");
  const address = /"statusAddress":"([^"]+)"/.exec(cluster.log("n1"))![1];
  await eventually(async () => {
    expect(await must("status")).toContain(`stuck at "${BAD}"`);
    const metrics = await (await fetch(`http://${address}/metrics`)).text();
    expect(metrics.match(/_seconds\{bucket="mails",consumer="mailer"\} [1-9]/g)).toHaveLength(2);
  });
  await visit(["console", "--cluster", cluster.addresses], skip, async (page) => {
    await page.getByText("A consumer needs attention").waitFor();
    await page.getByText("See coterie consumer list").waitFor();
    await page.getByRole("row", { name: /^mails mailer stuck .* 2 keys .*<b>bad/ }).waitFor();
    await must("consumer skip mails mailer --yes");
    await page.getByRole("row", { name: /^mails mailer running .* 0 keys/ }).waitFor();
  });
  await sees("a", "b");
});

const WRITES = {
  lww: (key: string) => store.bucket("lww", { mode: "lww" }).group("g").put(key, 1),
  types: (key: string) => store.bucket("types", { type: counter() }).group("g").increment(key),
  exact: (key: string) => store.bucket("exact", { mode: "linearizable" }).group("g").put(key, 1),
};

test.each(Object.entries(WRITES))(
  "in bucket %s, a skipped key arrives only if it has changed since",
  async (bucket, write) => {
    for (const key of ["a", "b", "c"]) await write(key);
    for (const key of ["a", "b"]) {
      const { stop, sees } = mailer(bucket, key, "g");
      await isListed(bucket, { state: "stuck", at: { key } });
      await stop();
      await sees();
      await must(`consumer skip ${bucket} mailer --group g --yes`);
    }
    await write("b");
    const stop = new AbortController();
    await store
      .rawBucket(bucket)
      .group("g")
      .consume("mailer", ({ key }) => stop.abort(key), { signal: stop.signal });
    expect(stop.signal.reason).toBe("b");
  },
);

test("a consumer is reset while it runs, and removed only after it has stopped", async () => {
  const notes = store.bucket("notes", { mode: "lww" });
  await notes.put("a", 1);
  const { sees, stop } = mailer("notes");
  await sees("a");
  expect(await run("consumer reset notes mailer --from start")).toMatchObject({ code: 2 });
  await must("consumer reset notes mailer --from start --yes");
  await sees("a", "a");
  await notes.put(BAD, 1);
  await isListed("notes", { state: "stuck" });
  await notes.put("left out", 1);
  await must("consumer reset notes mailer --from now --yes");
  await notes.put("b", 1);
  await sees("a", "a", "b");
  expect((await run("consumer remove notes mailer --yes")).stderr).toContain("stop it first");
  await stop();
  await must("consumer remove notes mailer --yes");
  await isListed("notes");
  expect((await run("consumer remove notes mailer --yes")).stderr).toContain("has no consumer");
  await mailer("notes", "").sees(BAD, "a", "b", "left out");
});
