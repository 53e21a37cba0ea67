import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { record } from "@coterie/simulator";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { ClusterAnswer } from "../src/console/cluster-look.ts";
import { type Browser, expectShown, isMissing, launch, SKIPPED } from "./browser.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 60_000 });

const PAGES = join(import.meta.dirname, "../dist/page");

/** What `coterie console` says of a cluster whose members have names that browsers could take for something else. */
const look = (state: string): ClusterAnswer => ({
  ageMs: 0,
  outages: [],
  advice: [],
  gaps: [],
  nodes: ["n1", "<b>n2</b>"].map((id) => ({
    id,
    address: "127.0.0.1:1",
    isOwner: true,
    state: id === "n1" ? "alive" : state,
    isAnswering: id === "n1" || state === "alive",
    version: "1",
    uptimeMs: 5_000,
    share: 0.5,
    rows: 7,
    diskBytes: 1_000,
    hints: 0,
    hintsFor: [],
    recoveringPartitions: 0,
    degraded: "",
    unrepairedMs: 0,
    repairFailure: "",
    problems: [],
  })),
  links: [],
  ring: {
    epoch: 3,
    partitions: 64,
    phase: "stable",
    change: undefined,
    blockers: [],
    rivals: [],
  },
  repairs: [],
  regions: { columns: ["region", "nodes answer"], rows: [["eu", "1 of 2"]] },
  buckets: [
    { name: "<i>carts</i>", mode: "lww", n: 3, r: 2, w: 2, ttlMs: undefined, size: undefined },
  ],
});

describe.skipIf(isMissing)(`in a browser${SKIPPED}`, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser?.close());

  test("a run shows the operation of the violation, from its beginning to what is on each disk at the end", async () => {
    const recording = await record({ seed: 3, nodes: 5, operations: 20, faults: [] });
    const put = recording.calls.findLast(
      ({ kind, outcome }) => kind === "put" && outcome === "ok",
    )!;
    const [operation = ""] = put.operations;
    const detail = `put ${operation} <b>is lost</b>`;
    const violations = [{ checker: "lost writes", key: put.key, detail }];
    const page = await browser.newPage({ reducedMotion: "reduce" });
    await page.goto(pathToFileURL(join(PAGES, "run.html")).href);
    const file = (text: string) => ({
      name: "seed-3.json",
      mimeType: "application/json",
      buffer: Buffer.from(text),
    });
    await page.getByLabel("File").setInputFiles(file('{"format":"something else"}'));
    await page.getByText("This is no run that this page can show.").waitFor();
    await page.getByLabel("File").setInputFiles(file(JSON.stringify({ ...recording, violations })));

    await page.getByRole("heading", { name: "Seed 3 breaks a promise" }).waitFor();
    const name = `#${operation.slice(0, 6)}`;
    await expectShown(() => page.locator(".situation").textContent()).toBe(
      `Put ${name} <b>is lost</b>.`,
    );
    const present = page.locator(".events .now").last();
    await expectShown(() => present.textContent()).toContain(`mints ${name}`);
    const holders = page.locator(".node.keeper", { hasText: name });
    await page.locator(".node.keeper").first().waitFor();
    await expectShown(() => holders.count()).toBeLessThan(3);
    await page.getByLabel("Moment").press("End");
    const isThere = recording.places.some(({ rows }) =>
      rows
        .findLast(({ key }) => key === put.key)
        ?.versions.some((version) => version.operation === operation),
    );
    await expectShown(() => holders.count()).toBe(isThere ? 3 : 0);
    await page.getByRole("button", { name: /^Machine n1/ }).click();
    await page.getByRole("heading", { name: "Machine n1" }).waitFor();
  });

  test("the console says what has changed, shows names as text, and says when there is no news", async () => {
    let answer: [status: number, body: unknown] = [200, look("alive")];
    const server = createServer(({ url = "", headers }, response) => {
      if (url.startsWith("/history.json")) return response.end("[]");
      if (url.startsWith("/keys.json"))
        return response.writeHead(403).end('{"error":"No permission"}');
      if (!url.startsWith("/cluster.json")) return response.end(readFileSync(join(PAGES, url)));
      expect(headers.authorization).toBe("Bearer secret");
      return response.writeHead(answer[0]).end(JSON.stringify(answer[1]));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    try {
      const page = await browser.newPage();
      const { port } = server.address() as AddressInfo;
      await page.goto(`http://127.0.0.1:${port}/console.html#secret`);
      await page.getByRole("heading", { name: "All 2 nodes are well" }).waitFor();
      await page.getByRole("row", { name: "eu 1 of 2" }).waitFor();
      await page.getByRole("link", { name: "<i>carts</i>" }).click();
      expect(await page.getByRole("alert").textContent()).toBe("No permission");
      await page.goBack();
      answer = [200, look("dead")];
      await page.getByRole("heading", { name: "<b>n2</b> needs attention" }).waitFor();
      await page.getByText("<b>n2</b> is down, as far as the others can tell").waitFor();
      await page.getByRole("link", { name: "Nodes" }).click();
      await page.getByRole("button", { name: /^Machine <b>n2<.b>, off/ }).click();
      await page.getByRole("heading", { name: "<b>n2</b>", exact: true }).waitFor();
      answer = [502, { error: "Nobody answers." }];
      await page.getByText(/^Not current: .*Nobody answers\.$/).waitFor();
      // The command answers, but only with what it has seen long ago.
      answer = [200, { ...look("alive"), ageMs: 60_000 }];
      await page.getByText("No newer answer has come.").waitFor();
      await page.getByRole("heading", { name: "No news from the cluster" }).waitFor();
    } finally {
      server.close();
      server.closeAllConnections();
    }
  });
});
