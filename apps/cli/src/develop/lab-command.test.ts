import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { record } from "@coterie/simulator";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runHere } from "../../test/run-here.ts";

const PROGRAM = join(import.meta.dirname, "../../bin/coterie");

let server: ChildProcess;
let url = "";

beforeAll(async () => {
  server = spawn(PROGRAM, ["lab", "--no-open", "--port", "0"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const [printed] = await once(server.stdout!, "data");
  url = String(printed).trim();
});

afterAll(async () => {
  server.kill("SIGINT");
  const [code] = await once(server, "exit");
  expect(code).toBe(0);
});

test("it serves the page on loopback, and lets it load nothing from elsewhere", async () => {
  expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/);
  const page = await fetch(url);
  expect(page.headers.get("Content-Security-Policy")).toContain("default-src 'none'");
  const html = await page.text();
  for (const [, file] of html.matchAll(/(?:src|href)="\.\/([^"]+)"/g)) {
    expect((await fetch(`${url}${file}`)).status, file).toBe(200);
  }
});

test("it serves nothing else", async () => {
  expect((await fetch(`${url}package.json`)).status).toBe(404);
  expect((await fetch(url, { method: "POST" })).status).toBe(405);
});

test("pages of others cannot read it, whatever name they have for this machine", async () => {
  const { port } = new URL(url);
  const statusFor = (headers: Record<string, string>): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      get({ host: "127.0.0.1", port, headers }, (response) => {
        response.resume();
        resolve(response.statusCode);
      }).once("error", reject);
    });
  expect(await statusFor({ Host: `localhost:${port}` })).toBe(200);
  expect(await statusFor({ Host: `page.example:${port}` })).toBe(403);
  expect(await statusFor({ Origin: "http://page.example" })).toBe(403);
});

test("it shows a run that the simulator has written, and refuses other files", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coterie-run-"));
  const file = join(folder, "seed-1.json");
  const recording = await record({ seed: 1, nodes: 3, operations: 3, faults: [] });
  writeFileSync(file, JSON.stringify(recording));
  const shown = spawn(PROGRAM, ["lab", file, "--no-open", "--port", "0"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  try {
    const address = String((await once(shown.stdout!, "data"))[0]).trim();
    expect(await (await fetch(address)).text()).toContain("A run of the simulator");
    const served = (await (await fetch(`${address}run.json`)).json()) as typeof recording;
    expect(served.endMs).toBe(recording.endMs);
    expect((await runHere(["lab", import.meta.filename])).stderr).toContain("is no run");
  } finally {
    shown.kill("SIGINT");
    rmSync(folder, { recursive: true });
  }
});

test("a port in use is reported with a way out", async () => {
  const { port } = new URL(url);
  const second = spawn(PROGRAM, ["lab", "--no-open", "--port", port], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  const [[message], [code]] = await Promise.all([
    once(second.stderr!, "data"),
    once(second, "exit"),
  ]);
  expect([code, String(message)]).toEqual([4, expect.stringContaining("Try --port 0")]);
});
