// What the console says about capacity, repairs and regions. test/cluster/feed/consumers.test.ts has the consumers.
import { connect } from "@coterie/client";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";
import { visit } from "../../support/visit.ts";

const CALLERS = 4_000;
const ORDERS = 2_000;
const CALLS_MAX = 1_000_000;
let cluster: RealCluster;

beforeAll(async () => {
  const places = (await freePorts(2)).map((port, i) => ({
    listen: `127.0.0.1:${port}`,
    via: [],
    region: i === 0 ? "eu" : "us",
  }));
  cluster = await RealCluster.startAt(places, ["--replicas-default", "1"]);
  await cluster.settled({ recovered: true });
  for (const words of ["orders --mode lww", "names --mode linearizable --n 2 --home all"]) {
    const { code, stderr } = await cluster.run(`bucket create ${words}`.split(" "));
    expect(code, stderr).toBe(0);
  }
  await cluster.settled({ recovered: true });
});
afterAll(() => cluster.stop());

test("the console shows a repair, and a region that is behind, until both have ended", ({ skip }) =>
  visit(["console", "--cluster", cluster.addresses], skip, async (page) => {
    const us = page.getByRole("region", { name: "Regions" }).getByRole("row", { name: /^us/ });
    await us.getByText("1 of 1").waitFor();
    await cluster.end("n2");
    const atEu = ["--cluster", cluster.node("n1").address];
    await cluster.run(["put", "orders", "o1", "paid", ...atEu]);
    await page.getByRole("heading", { name: /^Region us does not answer/ }).waitFor();

    // For many seconds, the repair tries again to compare the linearizable keys with n2.
    const repair = cluster.run(["repair", "--node", "n1", ...atEu]);
    const progress = page.getByText(
      /^The repair runs on n1\. \d+ of \d+ .* [1-9]\d* of them have failed/,
    );
    await progress.waitFor();
    await us.getByText(/^1 hint, the oldest/).waitFor();
    await cluster.restart("n2");
    await repair;
    await page.getByText(/n1 has ended its repair, in which \d+ comparisons failed/).waitFor();
    expect(await progress.count()).toBe(0);
    await page.getByRole("heading", { name: "All 2 nodes are well" }).waitFor();
    await us.getByText("hint").waitFor({ state: "detached" });
  }));

test("the console says that clients want more than the nodes can do, and when that has ended", ({
  skip,
}) =>
  visit(["console", "--cluster", cluster.addresses], skip, async (page) => {
    await page.getByRole("heading", { name: "All 2 nodes are well" }).waitFor();
    await using store = await connect(cluster.node("n1").address, { region: "eu" });
    // A put costs its client about as much CPU as the node, which may then have room. A count costs the node far more.
    const orders = store.bucket("orders", { mode: "lww" }).group("2026");
    const patient = { timeoutMs: PATIENCE_MS };
    await orders.putMany(
      Array.from({ length: ORDERS }, (_, i) => ({ key: `o${i}`, value: "paid" })),
      patient,
    );
    let calls = 0;
    const endMs = performance.now() + PATIENCE_MS;
    const load = Array.from({ length: CALLERS }, async () => {
      while (calls++ < CALLS_MAX && performance.now() < endMs)
        await orders.count(patient).catch(() => {});
    });
    try {
      await page
        .getByText(/at (its|their) capacity for .* The busiest bucket is "orders"/)
        .waitFor();
    } finally {
      calls = CALLS_MAX;
      await Promise.all(load);
    }
    await page.getByText("Calls no longer wait for room").first().waitFor();
    await eventually(async () => expect(await page.getByText(/capacity for/).count()).toBe(0));
  }));
