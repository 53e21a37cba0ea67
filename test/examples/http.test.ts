// The HTTP gateway as its guide and its examples use it: with curl, Python, Go and a browser, on real processes.
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, beforeAll, expect, type TestContext, test } from "vitest";
import { CoterieProcess, coterie } from "../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";
import { MemoryCluster } from "../support/memory-cluster.ts";
import { launchBrowser } from "../support/visit.ts";

const root = join(import.meta.dirname, "../..");
const started: CoterieProcess[] = [];
let cluster: MemoryCluster;

beforeAll(async () => {
  cluster = await MemoryCluster.start();
  for (const name of ["todos", "jobs"])
    await cluster.run(["bucket", "create", name, "--mode", "linearizable"]);
});
afterAll(async () => {
  for (const child of started) child.signal("SIGTERM");
  await Promise.all(started.map(({ finished }) => finished));
  await cluster.stop();
});

function start(args: string[], program?: string): CoterieProcess {
  started.push(new CoterieProcess(args, program === undefined ? {} : { program }));
  return started.at(-1)!;
}

async function startGateway(port = 0, ...flags: string[]) {
  const child = start([
    "http",
    "--cluster",
    cluster.addresses,
    "--listen",
    `127.0.0.1:${port}`,
    ...flags,
  ]);
  return { child, url: await child.firstLine() };
}

function need(skip: TestContext["skip"], ...programs: string[]): void {
  const lacking = programs.find(
    (name) => spawnSync("sh", ["-c", `command -v ${name}`]).status !== 0,
  );
  if (lacking !== undefined && !process.env["CI"]) skip(`there is no ${lacking} on the PATH`);
}

test("the curl lines of the guide print what it shows", async ({ skip }) => {
  need(skip, "curl", "jq");
  const dev = start([
    "dev",
    "--http",
    "--base-port",
    "0",
    "--json",
    "--data",
    join(cluster.directory, "dev"),
  ]);
  const { http } = JSON.parse(await dev.firstLine());
  const steps = [
    ...readFileSync(join(root, "docs/http.md"), "utf8").matchAll(/^```console\n(.*?)^```/gms),
  ]
    .flatMap(([, block]) => block!.split(/^\$ /m).slice(1))
    .map((step) => step.trimEnd().split("\n"));
  const script = steps
    .map(([line]) => line!.replace("http://127.0.0.1:7470", http))
    .join("\necho '<next>'\n");
  const { stdout } = await coterie(["-c", script], { program: "sh", env: { no_proxy: "*" } });
  const outputs = stdout.split("<next>\n");
  expect(outputs.length).toBeGreaterThan(25);
  for (const [index, [command, ...shown]] of steps.entries()) {
    if (shown.length === 0) expect(outputs[index], command).not.toContain("about:blank");
    for (const line of shown) {
      const pattern = line.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&").replaceAll("…", ".*");
      expect(outputs[index], command).toMatch(new RegExp(`^${pattern}$`, "m"));
    }
  }
  dev.signal("SIGTERM");
  expect((await dev.finished).code).toBe(0);
});

test.for(["python3", "go"])(
  "the to-do service in %s stays exact while a node and gateways are killed",
  { tags: "long" },
  async (language, { skip }) => {
    need(skip, language);
    const [port, ...ports] = await freePorts(3);
    const gateways = await Promise.all(ports.map((each) => startGateway(each)));
    const args = [String(port), ...gateways.map(({ url }) => url)];
    const compiled = join(cluster.directory, "todo");
    if (language === "go")
      execFileSync("go", ["build", "-o", compiled, join(root, "examples/go/todo.go")]);
    if (language === "go") start(args, compiled);
    else start([join(root, "examples/python/todo.py"), ...args], "python3");
    const send = (method: string, path: string, body?: number, version?: number) =>
      fetch(`http://127.0.0.1:${port}/${language}${path}`, {
        method,
        body: body === undefined ? null : String(body),
        headers: version === undefined ? {} : { "if-match": `"${version}"` },
      });
    await eventually(async () => expect((await send("GET", "/")).status).toBe(200));

    // Each item has one writer. So a 412 would mean that a write was carried out, and its retry did not know.
    const expected = new Map<string, number>();
    const list = async (after = ""): Promise<{ key: string; value: number; version: number }[]> => {
      const { entries, next } = (await (await send("GET", `/${after}`)).json()) as never;
      return next === null
        ? entries
        : [...entries, ...(await list((entries as { key: string }[]).at(-1)!.key))];
    };
    let rounds = 0;
    let isOver = false;
    const work = async (): Promise<void> => {
      while (!isOver) {
        const created = await send("POST", "/", 0);
        expect(created.status).toBe(201);
        const id = await created.text();
        let { version } = (await list()).find(({ key }) => key === id)!;
        for (const value of [1, 2, 3, 4, 5]) {
          const changed = await send("PUT", `/${id}`, value, version);
          expect(changed.status).toBe(200);
          ({ version } = (await changed.json()) as never);
        }
        if (++rounds % 2 === 0) expected.set(id, 5);
        else expect((await send("DELETE", `/${id}`, undefined, version)).status).toBe(200);
      }
    };
    const disturb = async (): Promise<void> => {
      const goOn = (more = rounds + 10) => eventually(() => expect(rounds).toBeGreaterThan(more));
      for (const victim of ["node", "gateway", "gateway"]) {
        await goOn();
        if (victim === "node") await cluster.kill("n1");
        else gateways[0]!.child.signal("SIGKILL");
        await goOn();
        if (victim === "gateway") gateways[0] = await startGateway(ports[0]);
      }
      await cluster.restart("n1");
    };
    await Promise.all([
      disturb().finally(() => (isOver = true)),
      ...Array.from({ length: 4 }, work),
    ]);
    expect(new Map((await list()).map(({ key, value }) => [key, value]))).toEqual(expected);
    for (const { child } of gateways) child.signal("SIGTERM");
    for (const { child } of gateways)
      expect(await child.finished).toMatchObject({ code: 0, stderr: "" });
    await cluster.settled();
  },
);

test("a Python job and a TypeScript job exclude each other with one lock", async ({ skip }) => {
  need(skip, "python3");
  const { url } = await startGateway();
  await using store = await cluster.connect();
  const jobs = store.bucket<number>("jobs", { mode: "linearizable" });
  await jobs.put("count", 0);
  let ended: unknown;
  const script = join(root, "examples/python/locked_job.py");
  void coterie([script, url, "15"], { program: "python3", env: { no_proxy: "*" } }).then(
    (how) => (ended = how),
  );
  let rounds = 0;
  let waits = 0;
  for (; ended === undefined; rounds++) {
    await using lock = await store.lock("job", {
      onWait: ({ about }) => about === "python" && waits++,
    });
    const read = await jobs.get("count");
    await sleep(20);
    await jobs.put("count", (read.kind === "value" ? read.value : 0) + 1, { fence: lock.token });
  }
  expect(ended).toMatchObject({ code: 0, stderr: "" });
  expect(await jobs.get("count")).toMatchObject({ value: 15 + rounds });
  expect(waits).toBeGreaterThan(3);
});

test("a page of an allowed origin follows a key across a restart, and another page can do nothing", async ({
  skip,
}) => {
  const browser = await launchBrowser(skip);
  const site = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  try {
    await once(site, "listening");
    const origin = `http://localhost:${(site.address() as AddressInfo).port}`;
    const [port] = await freePorts(1);
    const { child, url } = await startGateway(port, "--allow-origin", origin);
    const key = `${url}/v1/buckets/jobs/keys/shown`;
    const page = await browser.newPage();
    page.setDefaultTimeout(PATIENCE_MS);
    const put = (text: string) =>
      `fetch("${key}", { method: "PUT", body: "${text}" }).then((r) => r.headers.get("etag"))`;
    const shows = (text: string) => eventually(async () => expect(await page.title()).toBe(text));
    await page.goto(origin);
    await page.evaluate(
      `new EventSource("${url}/v1/buckets/jobs/watch?key=shown").onmessage = ({ data }) => document.title += JSON.parse(data).value ?? "-"`,
    );
    await shows("-");
    expect(await page.evaluate(put("a"))).toMatch(/^"\d+"$/);
    await shows("-a");
    child.signal("SIGTERM");
    await child.finished;
    await cluster.run(["put", "jobs", "shown", "b"]);
    await startGateway(port, "--allow-origin", origin);
    await shows("-ab");

    await page.goto(origin.replace("localhost", "127.0.0.1"));
    await expect(page.evaluate(put("c"))).rejects.toThrow();
    await page.evaluate(
      `fetch("${url}/v1/locks/taken", { method: "POST", mode: "no-cors" }).catch(() => {})`,
    );
    expect((await fetch(`${url}/v1/locks/taken`)).status).toBe(404);
    await fetch(key, {
      method: "PUT",
      headers: { "content-type": "text/html" },
      body: "<title>ran</title>",
    });
    await page.goto(key);
    expect([await page.title(), await page.textContent("body")]).toEqual([
      "",
      "<title>ran</title>",
    ]);
  } finally {
    site.close();
    await browser.close();
  }
});

test("the gateway of a local cluster with TLS needs the token of its directory", async () => {
  const where = ["--base-port", "0", "--data", join(cluster.directory, "secure")];
  const dev = start(["dev", "--nodes", "1", "--tls", "--http", "--json", ...where]);
  const { http, httpTokenFile } = JSON.parse(await dev.firstLine());
  const headers = { authorization: `Bearer ${readFileSync(httpTokenFile, "utf8").trim()}` };
  expect((await fetch(`${http}/v1/buckets`)).status).toBe(401);
  expect((await fetch(`${http}/v1/buckets`, { headers })).status).toBe(200);
});

test.each([
  ["--listen 0.0.0.0:0", /needs --https-cert.*--insecure/],
  ["--token-file README.md", /each line/],
  ["--tls-cert README.md", /pass --token-file/],
  ["--tls-cert README.md --listen 0.0.0.0:0 --insecure", /pass --token-file/],
  ["--https-cert README.md", /both/],
  ["--https-cert README.md --https-key README.md", /not a certificate/],
  ["--allow-origin *", /one origin/],
])("a gateway refuses to start with %s", async (flags, reason) => {
  const ended = await coterie(["http", "--cluster", cluster.addresses, ...flags.split(" ")], {
    cwd: root,
  });
  expect(ended).toMatchObject({ code: 2, stderr: expect.stringMatching(reason) });
});
