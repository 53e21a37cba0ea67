// A small Dynamo (DeCandia et al., SOSP 2007), built of the packages that are used alone. Each process is one node.
// README.md in this folder says how to start four of them, and what they leave out.
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { sync, syncHandler } from "@coterie/anti-entropy";
import { HashRing } from "@coterie/hash-ring";
import { PeerMonitor } from "@coterie/phi-accrual";
import { askQuorum } from "@coterie/quorum";
import { Member } from "@coterie/swim/udp";
import { Versioned, type VersionedJSON } from "@coterie/vector-clock";

type Copy = Versioned | VersionedJSON<unknown>;
const NODES = ["a", "b", "c", "d"];
const [N, R, W] = [3, 2, 2];
const [me = "", port, seed] = process.argv.slice(2);
if (!NODES.includes(me) || !port) throw new Error("usage: small-dynamo.ts a|b|c|d PORT [SEED]");

// 1. Placement (§4.2). The first N nodes on a key's walk around the ring own it. The others are its fallbacks.
const ring = new HashRing(NODES);
const ownersOf = (key: string) => ring.replicas(key, N);
const fallbacksOf = (key: string) => ring.replicas(key, NODES.length).slice(N);

// 2. Versions (§4.4). A node never overwrites its copy of a key. It merges, so copies may arrive late or twice.
const copies = new Map<string, Versioned>();
const file = `small-dynamo-${me}.log`;
for (const line of existsSync(file) ? readFileSync(file, "utf8").split("\n") : []) {
  if (line.endsWith("\t")) copies.set(JSON.parse(line)[0], Versioned.fromJSON(JSON.parse(line)[1]));
}

function mergeHere(key: string, copy: Copy): Versioned {
  const held = copies.get(key) ?? new Versioned();
  const merged = held.merge(copy);
  if (merged === held) return held;
  // The copy is on disk before anybody hears of it. A line that a crash has cut short lacks the tab.
  appendFileSync(file, `\n${JSON.stringify([key, merged])}\t`, { flush: true });
  copies.set(key, merged);
  return merged;
}

// 3. Membership (§4.8). Gossip tells where the nodes are. Heartbeats tell which of them this node can reach now.
const metadata = { url: `http://127.0.0.1:${port}` };
const member = await Member.open({ id: me, host: "127.0.0.1", password: "example", metadata });
const monitor = new PeerMonitor({ heartbeatIntervalMs: 250 });
monitor.on("up", (node) => console.log(`${node} is up`));
monitor.on("down", (node) => console.log(`${node} is down`));

async function post(node: string, path: string, body: string | Uint8Array<ArrayBuffer>) {
  const url = member.living.find(({ id }) => id === node)?.metadata.url;
  if (url === undefined) throw new Error(`${node} is not a living member`);
  const signal = AbortSignal.timeout(2_000);
  const response = await fetch(`${url}/${path}`, { method: "POST", body, signal });
  if (!response.ok) throw new Error(await response.text());
  return Buffer.from(await response.arrayBuffer());
}

/** Merges a copy into that of a node, and returns the result. With an empty copy, this is a read. */
async function mergeAt(node: string, key: string, copy: Copy): Promise<Versioned> {
  if (node === me) return mergeHere(key, copy);
  if (!monitor.isUp(node)) throw new Error(`${node} is down`); // So its fallback is asked at once.
  const reply = await post(node, `merge?key=${encodeURIComponent(key)}`, JSON.stringify(copy));
  return Versioned.fromJSON(String(reply));
}

// 4. Quorums (§4.5). A request goes to all owners and waits for R or W. A fallback stands in for an owner that fails.
async function ask(key: string, copy: Copy, required: number) {
  const options = { required, fallbacks: fallbacksOf(key) };
  const result = await askQuorum(ownersOf(key), (node) => mergeAt(node, key, copy), options);
  if (result.type === "reached") return result.answers;
  throw new Error(`fewer than ${required} nodes have answered. A write may be on some of them`);
}

async function get(key: string) {
  const answers = await ask(key, new Versioned(), R);
  const merged = answers.reduce((all, { value }) => all.merge(value), new Versioned());
  for (const { node, value } of answers) {
    if (value.compare(merged) === "before") mergeAt(node, key, merged).catch(() => {}); // Read repair.
  }
  // The context is the clock without the values. A write that brings it back replaces exactly these values.
  return { values: merged.values, context: merged.delete() };
}

async function write(key: string, copy: Copy) {
  return { storedAt: (await ask(key, copy, W)).map(({ node }) => node) };
}

// 5. Hinted handoff (§4.6). A fallback keeps a copy until all owners have it.
async function handOff(): Promise<void> {
  for (const [key, copy] of copies) {
    if (ownersOf(key).includes(me) || !ownersOf(key).every((node) => monitor.isUp(node))) continue;
    await Promise.all(ownersOf(key).map((node) => mergeAt(node, key, copy)));
    if (copies.get(key) === copy) copies.delete(key);
  }
}

// 6. Anti-entropy (§4.7). Two nodes compare Merkle trees of the keys that both own, and merge those that differ.
function sharedWith(peer: string) {
  const isShared = (key: string) => [me, peer].every((node) => ownersOf(key).includes(node));
  return {
    entries: () => [...copies].filter(([key]) => isShared(key)),
    get: (key: string): Copy | undefined => copies.get(key),
    set: mergeHere,
  };
}
const syncHandlers = new Map(NODES.map((peer) => [peer, syncHandler(sharedWith(peer))]));
const syncWith = (peer: string) =>
  sync(sharedWith(peer), (request) => post(peer, `sync?from=${me}`, request), {
    merge: (ours, theirs) => Versioned.fromJSON(ours).merge(theirs),
  });

// 7. Requests. Any node coordinates any request of a client.
async function answer(method: string, url: URL, body: Buffer): Promise<unknown> {
  const [key, from] = [url.searchParams.get("key") ?? "", url.searchParams.get("from") ?? ""];
  const route = `${method} ${url.pathname}`;
  if (route === "POST /heartbeat") return monitor.heartbeat(from);
  if (route === "POST /sync") return syncHandlers.get(from)?.(body);
  if (route === "GET /gossip-address") return member.address;
  if (route === "GET /copies") return Object.fromEntries(copies);
  if (key === "") throw new Error("name a key, as in /?key=cart");
  if (route === "POST /merge") return mergeHere(key, Versioned.fromJSON(String(body)));
  if (route === "GET /") return get(key);
  const { value, context } = JSON.parse(String(body));
  if (route === "PUT /") return write(key, Versioned.fromJSON(context).write(value));
  if (route === "DELETE /" && context) return write(key, Versioned.fromJSON(context).delete());
  throw new Error("use GET, PUT with { value, context }, or DELETE with { context }");
}

createServer(async (request, response) => {
  try {
    const url = new URL(request.url ?? "", "http://localhost");
    const reply = await answer(request.method ?? "", url, await buffer(request));
    response.end(reply instanceof Uint8Array ? reply : `${JSON.stringify(reply ?? null)}\n`);
  } catch (error) {
    response.writeHead(500).end(`${error}\n`);
  }
}).listen(+port, "127.0.0.1");

/** Does the work again and again. What fails because a node is away is done in a later round. */
async function every(ms: number, work: () => unknown): Promise<never> {
  for (; ; await sleep(ms)) await Promise.resolve(work()).catch(() => {});
}

if (seed) await member.join([`${await (await fetch(`http://${seed}/gossip-address`)).json()}`]);
for (const peer of NODES.filter((node) => node !== me)) {
  every(250, () => post(peer, `heartbeat?from=${me}`, ""));
  every(2_000, () => monitor.isUp(peer) && syncWith(peer));
}
every(1_000, handOff);
console.log(`${me} listens on ${metadata.url}`);
