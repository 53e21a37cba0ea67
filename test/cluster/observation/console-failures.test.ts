// Nodes and the console itself stop, freeze and start under an open page of a key.
import { counter } from "@coterie/client";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";
import { visit } from "../../support/visit.ts";

const ALL = ["n1", "n2", "n3"];
/** The browser logs each answer of the console that says that the cluster has failed. */
const FAILED_ANSWER = /status of 502/;
let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.start(3, ["--repair-interval-s", "2592000"]);
  await cluster.settled({ recovered: true });
});
afterAll(() => cluster.stop());

/** Repeats the command until it succeeds. */
const run = (words: string): Promise<string> =>
  eventually(async () => {
    const { code, stdout, stderr } = await cluster.run(words.split(" "));
    expect(code, stderr).toBe(0);
    return stdout;
  });
const signal = (name: NodeJS.Signals, ...ids: string[]): void => {
  for (const id of ids) process.kill(cluster.process(id).pid!, name);
};
const open = (page: Page, query: string) => page.goto(new URL(`#/data?${query}`, page.url()).href);
const region = (page: Page, name: string): Locator =>
  page.getByRole("region", { name, exact: true });
const headline = (page: Page, name: string): Promise<void> =>
  page.getByRole("heading", { level: 1, name }).waitFor();
const shows = (place: Locator, text: string | RegExp): Promise<void> =>
  place.getByText(text).first().waitFor();

test("the page of a key is current, or says that it is not", ({ skip }) =>
  visit(
    ["console", "--cluster", cluster.addresses],
    skip,
    async (page, server) => {
      const value = region(page, "Value");
      const isCurrent = async (text: string): Promise<void> => {
        await headline(page, "All 3 nodes are well");
        await eventually(async () => {
          expect(await page.locator("pre").allTextContents()).toEqual(Array(4).fill(text));
          expect(await page.getByRole("alert").count()).toBe(0);
        });
      };
      const isOld = async (): Promise<void> => {
        await headline(page, "No news from the cluster");
        await shows(value, "Not current");
      };
      await run("bucket create notes --mode lww");
      await run("put notes k milk");
      await headline(page, "All 3 nodes are well");
      await open(page, "bucket=notes&key=k");
      await isCurrent("milk");
      await run("put notes k <b>tea</b>");
      await isCurrent("<b>tea</b>");

      await cluster.end(...ALL);
      await isOld();
      await cluster.restart(...ALL);
      await isCurrent("<b>tea</b>");

      signal("SIGSTOP", ...ALL);
      await isOld().finally(() => signal("SIGCONT", ...ALL));
      await isCurrent("<b>tea</b>");

      server.signal("SIGSTOP");
      await isOld();
      await run("put notes k rice");
      server.signal("SIGCONT");
      await isCurrent("rice");
    },
    FAILED_ANSWER,
  ));

test("the console says what fails and what to do, and shows the replica that has missed a write", ({
  skip,
}) =>
  visit(
    ["console", "--cluster", cluster.node("n3").address],
    skip,
    async (page) => {
      {
        await using store = await cluster.connect();
        const [carts, likes] = [
          store.bucket("carts", { mode: "lww" }).group("g"),
          store.bucket("likes", { type: counter() }),
        ];
        await carts.put("k", 1, { w: 3 });
        await likes.increment("k", 1, { w: 3 });
        await store.bucket("names", { mode: "linearizable" }).put("k", 1);
      }
      await cluster.settled({ recovered: true });
      await eventually(async () => {
        await run("put names k 1");
        expect((await run("explain names k")).match(/1 B of/g)).toHaveLength(3);
      });
      await cluster.kill("n3");
      await headline(page, "n3 needs attention");
      await eventually(async () => {
        const advice = await region(page, "What to do").textContent();
        expect(advice).toMatch(/^Start n3 again.*\nNext: coterie ring replace n3 NEW/s);
        expect(await run("status")).toContain(advice!.replace(/ --cluster .*/, ""));
        const addresses = /--cluster (.*)/.exec(advice!)![1]!.split(",");
        expect(addresses.sort()).toEqual(["n1", "n2"].map((id) => cluster.node(id).address).sort());
      });

      // Node n1 takes the writes, and so keeps their hints. Without n1, nothing brings them to n3.
      const at = `--cluster ${cluster.node("n1").address}`;
      await run(`put carts k 2 --group g ${at}`);
      await run(`put carts other 3 ${at}`);
      await run(`incr likes k ${at}`);
      await run(`put names k 2 ${at}`);
      await cluster.kill("n1");
      await headline(page, "Reads and writes fail: 1 of 3 owners answers");
      expect(await cluster.run(["status"])).toMatchObject({
        code: 4,
        stdout: expect.stringMatching(/^Reads and writes fail: 1 of 3 owners answers\.\n/),
      });
      await open(page, "bucket=carts&key=other");
      await shows(region(page, "Value"), "to rule out a newer write");
      expect(await region(page, "Replica n2").locator("pre").textContent()).toBe("3");

      await page.getByRole("link", { name: "Overview" }).click();
      await cluster.restart("n3");
      await headline(page, "n1 needs attention");
      for (const query of ["bucket=carts&group=g", "bucket=likes", "bucket=names"]) {
        await open(page, `${query}&key=k`);
        await page.reload();
        await shows(region(page, "Replica n3"), "behind");
        await eventually(async () => {
          const places = ["Value", "Replica n2", "Replica n3"].map((name) =>
            region(page, name).locator("pre").textContent(),
          );
          expect(await Promise.all(places)).toEqual(["2", "2", "1"]);
        });
        expect(await region(page, "Replica n2").getByText("behind").count()).toBe(0);
      }
    },
    FAILED_ANSWER,
  ));
