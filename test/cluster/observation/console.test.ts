import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { counter } from "@coterie/client";
import type { ClusterLook, Sample } from "@coterie/lab/console";
import { adminClient } from "@coterie/transport-grpc/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";
import { visit } from "../../support/visit.ts";

const LARGE = Uint8Array.from({ length: 200_000 }, (_, index) => index);
const KEYS = Array.from({ length: 25 }, (_, index) => `k${10 + index}`);
let cluster: RealCluster;
/** Of the linearizable keys. */
let version: number;

async function run(words: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(words.split(" "));
  expect(code, stderr).toBe(0);
  return stdout;
}

beforeAll(async () => {
  cluster = await RealCluster.start(1);
  const modes = { carts: "siblings", many: "lww", likes: "types", names: "linearizable" };
  for (const [name, mode] of Object.entries(modes))
    await run(`bucket create ${name} --n 1 --mode ${mode}`);
  await using store = await cluster.connect();
  for (const item of ["<b>eggs</b>", "tea"])
    await store.bucket("carts").put("<i>k</i>", ["milk", item], "unseen");
  await store
    .rawBucket("carts")
    .put(Uint8Array.of(255, 0), { bytes: LARGE, encoding: "bytes" }, "unseen");
  const many = store.bucket("many", { merge: "lww" });
  await Promise.all(
    KEYS.flatMap((key) => [
      many.put(key, 1),
      many.group("big").put(key, 2),
      many.group(key).put("only", 3),
    ]),
  );
  const towns = store.bucket("towns", { mode: "lww", indexes: { byZip: ["land", "zip"] } });
  for (const zip of [1, 2]) await towns.group("north").put(`t${zip}`, { land: "de", zip });
  await towns.index("byZip").ready();
  await store.bucket("likes", { type: counter() }).increment("k", 7);
  const names = store.bucket("names", { mode: "linearizable" });
  ({ version } = await names.atomic().put("k", 7).put("inner", 8, { group: "g" }).commit());
});
afterAll(() => cluster.stop());

test("a visitor browses every kind of data, and sees a restart also after a reload", ({ skip }) =>
  visit(["console", "--cluster", cluster.addresses], skip, async (page, server) => {
    const press = async (...names: string[]): Promise<void> => {
      for (const name of names) {
        const named = { name, exact: true };
        await page.getByRole("button", named).or(page.getByRole("link", named)).click();
      }
    };
    const value = page.getByRole("region", { name: /^(Value|2 siblings)$/ });
    const allPages = async (pages: number): Promise<string[]> => {
      const names: string[] = [];
      for (let number = 1; number <= pages; number++) {
        await page.getByText(`Page ${number}`).waitFor();
        await page.locator('[aria-busy="false"] td.name').first().waitFor();
        names.push(...(await page.locator("td.name").allTextContents()));
        if (number < pages) await press("Next");
      }
      expect(await page.getByRole("button", { name: "Next" }).isDisabled()).toBe(true);
      return names;
    };
    await page.getByRole("img", { name: "n1 100.0 %" }).waitFor();
    await page.getByRole("row", { name: /^many 75 [\d.]+ KiB lww/ }).waitFor();

    await press("many");
    expect(await allPages(4)).toEqual([
      ...KEYS,
      ...KEYS.map((key) => `big / ${key}`),
      ...KEYS.map((key) => `${key} / only`),
    ]);
    const counted = async (): Promise<string | null> => {
      await press("Count the keys");
      return page.locator("output").textContent();
    };
    expect(await counted()).toBe("75 keys");
    await page.getByLabel("Group", { exact: true }).fill("k");
    await press("List groups");
    expect(await allPages(2)).toEqual(KEYS);
    expect(await counted()).toBe("25 keys");
    await page.getByLabel("Group", { exact: true }).fill("big");
    await press("Open");
    expect(await allPages(2)).toEqual(KEYS);
    await page.getByLabel("Key", { exact: true }).fill("k3");
    await press("Search by prefix");
    await eventually(async () =>
      expect(await page.locator("td.name").allTextContents()).toEqual(KEYS.slice(20)),
    );
    expect(await counted()).toBe("5 keys");
    await press("k30");
    expect(await value.locator("pre").textContent()).toBe("2");

    for (const bucket of ["likes", "names"]) {
      await press("Data", bucket, "k");
      expect(await value.locator("pre").textContent()).toBe("7");
      const [saved] = await Promise.all([page.waitForEvent("download"), press("Download")]);
      expect(readFileSync(await saved.path(), "utf8")).toBe("7");
    }
    await press("Data", "names", "List groups", "g", "inner");
    expect(await value.locator("pre").textContent()).toBe("8");
    await page.getByRole("heading", { name: `n1 version ${version}` }).waitFor();
    await press("Data", "towns");
    await page.getByLabel("land").fill("de");
    await page.getByLabel("zip", { exact: true }).fill("2");
    await press("Find");
    // The list of keys has the same link.
    const found = page.getByRole("region", { name: "Index byZip" });
    await found.getByRole("link", { name: "north / t2" }).click();
    expect(await value.locator("pre").textContent()).toContain('"zip": 2');
    await press("Data", "carts", "0xff00");
    expect(await value.locator("pre").textContent()).toMatch(/^00 01 02/);
    const [download] = await Promise.all([page.waitForEvent("download"), press("Download")]);
    expect(readFileSync(await download.path()).equals(LARGE)).toBe(true);

    await press("Overview");
    await using store = await cluster.connect();
    // A click is not repeated: one that has timed out may have left this page.
    let isOpened = false;
    const open = async (): Promise<void> => {
      await page
        .getByRole("region", { name: "Most read" })
        .getByRole("link", { name: "carts / <i>k</i>" })
        .click()
        .finally(() => (isOpened = true));
    };
    const read = async (): Promise<void> => {
      while (!isOpened) {
        await Promise.all(KEYS.map(() => store.bucket("carts").get("<i>k</i>")));
        await sleep(500);
      }
    };
    await Promise.all([open(), read()]);
    await page.reload();
    await page.getByRole("heading", { name: "2 siblings" }).waitFor();
    expect((await value.locator("pre mark").allTextContents()).sort()).toEqual([
      '  "<b>eggs</b>"\n',
      '  "tea"\n',
    ]);

    const address = await server.firstLine();
    await page.goto("about:blank");
    await cluster.kill("n1");
    await cluster.restart("n1");
    await eventually(async () => {
      const samples = (await (await ask(address, "history.json")).json()) as Sample[];
      expect(samples.some(({ traffic }) => traffic?.readMs !== undefined)).toBe(true);
      expect(samples.some(({ nodes }) => nodes[0]?.restartedAtMs !== undefined)).toBe(true);
    });
    await page.setViewportSize({ width: 360, height: 700 });
    await page.goto(address);
    await page.getByText(/^n1 restarted at/).waitFor();
    await page.locator("canvas").nth(5).waitFor();
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(360);

    for (const file of ["keys", "count", "key", "download"]) {
      expect(await (await ask(address, `${file}.json?bucket=typo&key=k`)).text()).toContain(
        "there is no bucket",
      );
    }
    expect(await run("bucket list")).not.toContain("typo");
  }));

test("each place has an address without the secret, and a list keeps focus and scrolling", ({
  skip,
}) =>
  visit(["console", "--cluster", cluster.addresses], skip, async (page, server) => {
    const names = () => page.locator('[aria-busy="false"] td.name').allTextContents();
    const shows = (expected: string[]) =>
      eventually(async () => expect(await names()).toEqual(expected));
    await page.setViewportSize({ width: 1_000, height: 400 });
    await page.getByRole("link", { name: "many", exact: true }).click();
    await page.getByLabel("Key", { exact: true }).fill("k3");
    await page.keyboard.press("Enter");
    await shows([...KEYS.slice(20), ...KEYS.slice(20).map((key) => `big / ${key}`)]);
    await page.goBack();
    await shows(KEYS.slice(0, 20));
    expect(await page.getByLabel("Key", { exact: true }).inputValue()).toBe("");

    await page.getByRole("button", { name: "Next" }).focus();
    const scrolled = await page.evaluate("scrollY");
    expect(scrolled).toBeGreaterThan(0);
    for (const first of ["k30", "big / k25", "k20 / only"]) {
      await page.keyboard.press("Enter");
      await eventually(async () => expect((await names())[0]).toBe(first));
      expect(await page.evaluate("[scrollY, document.activeElement.textContent]")).toEqual([
        scrolled,
        "Next",
      ]);
    }
    await page.reload();
    await shows(KEYS.slice(10).map((key) => `${key} / only`));

    await page.getByRole("link", { name: "Buckets" }).click();
    await page.getByRole("link", { name: "towns", exact: true }).click();
    const index = page.getByRole("region", { name: "Index byZip" });
    await index.getByLabel("land").fill("de");
    await page.keyboard.press("Enter");
    await index.getByRole("link", { name: "north / t2" }).click();
    await page.getByRole("region", { name: "Value" }).getByText('"zip": 2').waitFor();
    const ofKey = page.url();
    await page.goBack();
    await index.getByRole("link", { name: "north / t1" }).waitFor();
    expect(await index.getByLabel("land").inputValue()).toBe("de");

    const { hash: secret, origin } = new URL(await server.firstLine());
    expect(ofKey).toBe(`${origin}/#/data?bucket=towns&group=north&key=t2`);
    const [other] = await Promise.all([
      page.context().waitForEvent("page"),
      index.getByRole("link", { name: "north / t1" }).click({ modifiers: ["ControlOrMeta"] }),
    ]);
    await other.getByRole("region", { name: "Value" }).getByText('"zip": 1').waitFor();
    // The secret of an earlier start does not replace the present one.
    await other.goto("about:blank");
    await other.goto(`${origin}/${secret}old`);
    await other.getByRole("heading", { name: "The node is well" }).waitFor();
    const stranger = await page.context().browser()!.newPage();
    await stranger.goto(ofKey);
    await stranger.getByText("Open the address that the command has printed last.").waitFor();
  }));

test("the first field finds keys, long ones are shown whole, and open pages make no requests", ({
  skip,
}) =>
  visit(["console", "--cluster", cluster.addresses], skip, async (page) => {
    const [first, second] = ["1", "2"].map((end) => `${"long".repeat(30)}${end}`);
    await run(`put carts ${first} milk`);
    await page.getByRole("link", { name: "carts", exact: true }).click();
    await page.getByRole("textbox").first().fill("long");
    await page.keyboard.press("Enter");
    const names = page.locator('[aria-busy="false"] td.name a');
    await eventually(async () => expect(await names.allTextContents()).toEqual([first]));
    await run(`put carts ${second} tea`);
    await page.getByRole("button", { name: "Refresh" }).click();
    await eventually(async () => expect(await names.allTextContents()).toEqual([first, second]));
    expect(await names.last().evaluate((link) => link.scrollWidth - link.clientWidth)).toBe(0);

    const requests = async (): Promise<number> => {
      const admin = adminClient(cluster.addresses);
      const answer = await admin
        .getStatus({}, { timeoutMs: PATIENCE_MS })
        .finally(() => admin.close());
      if (answer.type === "failed") throw new Error(answer.error.message);
      return answer.response.nodes[0]!.requests!.reads.reduce((sum, count) => sum + count);
    };
    const before = await requests();
    const [ofKey] = await Promise.all([
      page.context().waitForEvent("page"),
      names.first().click({ modifiers: ["ControlOrMeta"] }),
    ]);
    for (let looks = 0; looks < 3; looks++) await ofKey.waitForResponse(/key\.json/);
    expect(await ofKey.getByRole("region", { name: "Value" }).locator("pre").textContent()).toBe(
      "milk",
    );
    expect(await requests()).toBe(before);
  }));

test("a user reads only what the permissions allow, and is told which one is missing", async () => {
  const certs = join(cluster.directory, "certs");
  for (const words of ["ca --cluster-name shop", "node n1", "client admin --admin", "client app"])
    await run(`certs ${words} --dir ${certs}`);
  await cluster.end("n1");
  cluster.certificates = certs;
  await cluster.restart("n1");
  await cluster.changeUser(
    ...`set app --read likes --write carts --tls-cert ${certs}/admin.crt`.split(" "),
  );
  const shown = new CoterieProcess(
    `console --no-open --port 0 --cluster ${cluster.addresses} --tls-cert ${certs}/app.crt`.split(
      " ",
    ),
  );
  try {
    const address = await shown.firstLine();
    await eventually(async () => {
      const { buckets } = (await (await ask(address, "cluster.json")).json()) as ClusterLook;
      expect(buckets.map(({ name }) => name)).toEqual(["carts", "likes"]);
    });
    expect((await ask(address, "key.json?bucket=likes&key=k")).status).toBe(200);
    for (const file of ["keys", "count", "key", "download"]) {
      for (const bucket of ["carts", "names"]) {
        const answer = await ask(address, `${file}.json?bucket=${bucket}&key=k`);
        expect(await answer.text()).toMatch(new RegExp(`No permission: .*user app .*${bucket}`));
      }
    }
  } finally {
    shown.signal("SIGTERM");
    await shown.finished;
  }
});

test("the page of such a user is calm, and names the missing permission", ({ skip }) =>
  visit(
    ["console", "--cluster", cluster.addresses, "--tls-cert", `${cluster.certificates}/app.crt`],
    skip,
    async (page) => {
      await page.getByRole("heading", { name: "The node is well" }).waitFor();
      for (const name of ["likes", "k"])
        await page.getByRole("link", { name, exact: true }).click();
      expect(await page.getByLabel("Replica n1").locator("pre").textContent()).toBe("7");
      await page.goto(page.url().replace("likes", "names"));
      await page
        .getByRole("alert")
        .getByText(/^No permission: .*names/)
        .waitFor();
      expect(await page.locator("pre").count()).toBe(0);
    },
    /status of 403/,
  ));

function ask(address: string, path: string): Promise<Response> {
  return fetch(new URL(path, address), {
    headers: { Authorization: `Bearer ${new URL(address).hash.slice(1)}` },
  });
}
