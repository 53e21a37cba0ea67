import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { withTsx } from "../support/readme-block.ts";
import { temporaryDirectory } from "../support/real-cluster.ts";

const PROGRAM = join(import.meta.dirname, "../../examples/small-dynamo.ts");
const NODES = ["a", "b", "c", "d"];
const KEYS = Array.from({ length: 20 }, (_, i) => `key ${i}`);

const directory = temporaryDirectory();
const processes = new Map<string, ChildProcess>();
let ports: number[];
const portOf = (node: string): number => ports[NODES.indexOf(node)]!;

async function start(node: string): Promise<void> {
  const seeds = node === "a" ? [] : [`127.0.0.1:${portOf("a")}`];
  const child = spawn(process.execPath, [...withTsx(PROGRAM), node, `${portOf(node)}`, ...seeds], {
    cwd: directory.path,
    stdio: ["ignore", "pipe", "inherit"],
  });
  processes.set(node, child);
  let printed = "";
  child.stdout.on("data", (text) => {
    printed += text;
  });
  await eventually(() => expect(printed).toContain("listens"));
}

async function kill(node: string): Promise<void> {
  const child = processes.get(node)!;
  if (child.kill("SIGKILL")) await once(child, "exit");
}

async function request<T>(node: string, method: string, path: string, body?: object): Promise<T> {
  const url = `http://127.0.0.1:${portOf(node)}${path}`;
  const response = await fetch(url, {
    method,
    body: body === undefined ? null : JSON.stringify(body),
  });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as T;
}

const get = (node: string, key: string) =>
  request<{ values: string[]; context: object }>(node, "GET", `/?key=${key}`);

/** Reads and writes, until a quorum has confirmed. On a busy machine, nodes may take each other for down. */
function replace(node: string, key: string, value: string | undefined): Promise<unknown> {
  return eventually(async () => {
    const { context } = await get(node, key);
    return request(node, value === undefined ? "DELETE" : "PUT", `/?key=${key}`, {
      value,
      context,
    });
  });
}

/** For each key, the values of each node that has a copy. This asks no quorum, so it causes no read repair. */
async function copies(): Promise<Record<string, Record<string, string[]>>> {
  const found: Record<string, Record<string, string[]>> = {};
  for (const node of NODES) {
    const held = await request<Record<string, { siblings: { value: string }[] }>>(
      node,
      "GET",
      "/copies",
    );
    for (const [key, { siblings }] of Object.entries(held))
      found[key] = { ...found[key], [node]: [...new Set(siblings.map(({ value }) => value))] };
  }
  return found;
}

/** Waits until exactly three nodes have each key, all with these values. */
function settlesOn(valuesOf: (key: string) => string[]): ReturnType<typeof copies> {
  return eventually(async () => {
    const found = await copies();
    for (const key of KEYS)
      expect(Object.values(found[key] ?? {}), key).toEqual(Array(3).fill(valuesOf(key)));
    return found;
  });
}

beforeAll(async () => {
  ports = await freePorts(NODES.length);
  for (const node of NODES) await start(node);
});

afterAll(async () => {
  for (const node of processes.keys()) await kill(node);
  directory.remove();
});

test("a node is killed, writes go on, and it catches up when it returns, also without its file", async () => {
  for (const key of KEYS) await replace("a", key, "old");
  const owned = Object.entries(await settlesOn(() => ["old"])).flatMap(([key, held]) =>
    "d" in held ? [key] : [],
  );
  expect(owned.length).toBeGreaterThan(5);

  await kill("d");
  const [deleted] = owned;
  for (const key of KEYS) await replace("b", key, key === deleted ? undefined : "new");
  const latest = (key: string): string[] => (key === deleted ? [] : ["new"]);
  await start("d");
  const caughtUp = await settlesOn(latest);
  expect(owned.filter((key) => !("d" in caughtUp[key]!))).toEqual([]);

  // No fallback has anything for it now, so only the Merkle trees can fill it.
  await kill("d");
  rmSync(join(directory.path, "small-dynamo-d.log"));
  await start("d");
  expect(await settlesOn(latest)).toEqual(caughtUp);
});

test("two writes that have not seen each other are both read, until one write replaces them", async () => {
  for (const [node, value] of [
    ["a", "milk"],
    ["c", "eggs"],
  ] as const)
    await eventually(() => request(node, "PUT", "/?key=cart", { value }));
  await eventually(async () =>
    expect(new Set((await get("b", "cart")).values)).toEqual(new Set(["milk", "eggs"])),
  );
  await replace("b", "cart", "both");
  await eventually(async () => expect((await get("c", "cart")).values).toEqual(["both"]));
});
