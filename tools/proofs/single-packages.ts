// Measures the packages that are useful alone beside other npm packages for the same jobs: the figures of their
// READMEs. The others are installed into a temporary folder, without their install scripts. Sockets use loopback.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { sync, syncHandler } from "../../packages/anti-entropy/dist/index.js";
import { HashRing, Ring } from "../../packages/hash-ring/dist/index.js";
import { MerkleIndex } from "../../packages/merkle-tree/dist/index.js";
import { FailureDetector } from "../../packages/phi-accrual/dist/index.js";
import { askQuorum, type QuorumStore, replicated } from "../../packages/quorum/dist/index.js";
import { KeyRing, UdpMember } from "../../packages/swim/dist/udp/index.js";
import { VersionVector } from "../../packages/vector-clock/dist/index.js";
import { packTarball } from "../packing/tarballs.ts";
import { publishablePackages, withNeeds } from "../workspace.ts";

const OTHERS = {
  afd: "0.2.7",
  // A fork of `swim`, which depends on native modules.
  "happn-swim": "1.0.3",
  hashring: "3.2.0",
  merkletreejs: "0.6.0",
  "p-some": "7.0.0",
  vectorclock: "0.0.0",
  yjs: "13.6.33",
};
/** afd names this dependency by a git:// URL. */
const OVERRIDES = { "component-type": "1.2.1" };
const TURNS = 5;
const TURN_MS = 30;

const { only = [] } = parseArgs({ options: { only: { type: "string", multiple: true } } }).values;
const folder = mkdtempSync(join(tmpdir(), "coterie-others-"));
const load = createRequire(join(folder, "package.json"));
const keys = Array.from({ length: 100_000 }, (_, i) => `user:${i}`);
const servers = Array.from({ length: 10 }, (_, i) => `10.0.0.${i + 1}:6379`);

function row(what: string, figures: readonly number[]): void {
  console.log(
    `| ${what} | ${figures.map((figure) => Number(figure.toPrecision(3))).join(" | ")} |`,
  );
}

function median(figures: readonly number[]): number {
  return figures.toSorted((a, b) => a - b)[figures.length >> 1]!;
}

/** Prints the median time of a call. The sides take turns, after one turn each to warm up. */
async function race(what: string, ...works: readonly ((call: number) => unknown)[]): Promise<void> {
  const sides = works.map((work) => ({ work, calls: 0, micros: [] as number[] }));
  for (let turn = 0; turn <= TURNS; turn++) {
    for (const side of sides) {
      const before = side.calls;
      const startMs = performance.now();
      for (let batch = 1; performance.now() - startMs < TURN_MS; batch *= 2) {
        for (let i = 0; i < batch; i++) {
          const result = side.work(side.calls++);
          if (result instanceof Promise) await result;
        }
      }
      if (turn > 0)
        side.micros.push((1000 * (performance.now() - startMs)) / (side.calls - before));
    }
  }
  row(
    `${what}, µs`,
    sides.map(({ micros }) => median(micros)),
  );
}

function install(project: string, dependencies: Readonly<Record<string, string>>): void {
  mkdirSync(project, { recursive: true });
  writeFileSync(
    join(project, "package.json"),
    JSON.stringify({ dependencies, overrides: OVERRIDES }),
  );
  const flags = ["--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"];
  execFileSync("npm", ["install", "--prefix", project, ...flags], { cwd: project });
}

/** The bytes of all files that npm puts into an empty project, in kB. */
function installedSize(dependencies: Readonly<Record<string, string>>): number {
  const project = mkdtempSync(join(folder, "size-"));
  install(project, dependencies);
  const files = readdirSync(join(project, "node_modules"), {
    recursive: true,
    withFileTypes: true,
  }).filter((entry) => entry.isFile() && entry.name !== ".package-lock.json");
  return (
    files.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0) /
    1000
  );
}

/** Ours is installed in both forms: as one file, and with our other packages as dependencies, as from a registry. */
async function sizes(short: string, other: keyof typeof OTHERS, ownColumns: number): Promise<void> {
  const packages = publishablePackages();
  const needed = withNeeds(packages, `@coterie/${short}`);
  const theirs = installedSize({ [other]: OTHERS[other] });
  for (const [what, form, packed] of [
    ["installed from one file", "self-contained", needed.slice(-1)],
    ["installed with dependencies", "for-registry", needed],
  ] as const) {
    const files: Record<string, string> = {};
    for (const each of packed)
      files[each.name] = `file:${(await packTarball(each, join(folder, form), form)).path}`;
    row(`${what}, kB`, [...Array<number>(ownColumns).fill(installedSize(files)), theirs]);
  }
}

async function rings(): Promise<void> {
  const Other = load("hashring");
  const builders: ((ids: string[]) => Pick<HashRing, "get">)[] = [
    (ids) => new HashRing(ids),
    (ids) => Ring.build(ids),
    (ids) => new Other(ids),
  ];
  const built = builders.map((build) => build(servers));
  for (const count of [keys.length, 1000]) {
    await race(
      `get, ${count} keys`,
      ...built.map((ring) => (i: number) => ring.get(keys[i % count]!)),
    );
  }
  await race(
    "build and one get, 10 nodes",
    ...builders.map((build) => () => build(servers).get("key")),
  );
  const hundred = Array.from({ length: 100 }, (_, i) => `10.0.0.${i + 1}:6379`);
  const placements = (ids: string[]): (string | undefined)[][] =>
    builders.map((build) => build(ids)).map((ring) => keys.map((key) => ring.get(key)));
  const keysOf = (placed: readonly unknown[], id: string): number =>
    placed.filter((each) => each === id).length;
  for (const ids of [servers, hundred]) {
    row(
      `busiest of ${ids.length} nodes / mean`,
      placements(ids).map(
        (placed) => Math.max(...ids.map((id) => keysOf(placed, id))) / (keys.length / ids.length),
      ),
    );
  }
  const [before, after] = [placements(hundred), placements(hundred.slice(1))];
  row(
    "keys that move when one of 100 nodes goes / its keys",
    before.map(
      (placed, side) =>
        placed.filter((id, i) => id !== after[side]![i]).length / keysOf(placed, hundred[0]!),
    ),
  );
}

async function clocks(): Promise<void> {
  const other = load("vectorclock");
  const [x, y] = [0, 1].map((side) =>
    Object.fromEntries(servers.map((id, i) => [id, 1 + ((i + side) % 2)])),
  );
  const [a, b] = [VersionVector.fromJSON(x), VersionVector.fromJSON(y)];
  const [later, z] = [a.merge(b), other.merge(x, y)];
  assert.deepEqual(later.toObject(), z);
  await race(
    "compare, 10 nodes",
    () => a.compare(later),
    () => other.compare(x, z),
  );
  await race(
    "merge",
    () => a.merge(b),
    () => other.merge(x, y),
  );
  await race(
    "increment",
    (i) => a.increment(servers[i % 10]!),
    (i) => other.increment(z, servers[i % 10]),
  );
}

async function detectors(): Promise<void> {
  const afd = load("afd");
  let nowMs = 0;
  const ours = new FailureDetector({
    heartbeatIntervalMs: 1000,
    clock: { monotonicMs: () => nowMs },
  });
  const other = afd(undefined, 0);
  const beat = (atMs: number): void => {
    nowMs = atMs;
    ours.heartbeat("peer");
  };
  const phi = (atMs: number): number => {
    nowMs = atMs;
    return ours.phi("peer");
  };
  const lastMs = 300_000;
  for (let atMs = 1000; atMs <= lastMs; atMs += 1000) {
    beat(atMs);
    other.report(atMs);
  }
  const phis = [phi, (atMs: number): number => other.phi(atMs)];
  const silences = phis.map((at) => {
    let silenceMs = 0;
    while (at(lastMs + silenceMs) < 8) silenceMs += 10;
    return silenceMs / 1000;
  });
  row("silence until phi is 8, s", silences);
  await race("phi", ...phis.map((at) => (i: number) => at(lastMs + (i % 1000))));
  await race(
    "heartbeat",
    (i) => beat(lastMs + 1000 * i),
    (i) => other.report(lastMs + 1000 * i),
  );
}

async function trees(): Promise<void> {
  const { MerkleTree, IncrementalMerkleTree } = load("merkletreejs");
  const sha256 = (data: string | Buffer): Buffer => createHash("sha256").update(data).digest();
  const entries = keys.slice(0, 4096).map((key) => [key, "1"] as const);
  const leaves = (): Buffer[] => entries.map(([key, value]) => sha256(key + value));
  await race(
    "build and root, 4096 keys",
    () => new MerkleIndex(entries).root,
    () => new MerkleTree(leaves(), sha256).getRoot(),
  );
  const ours = new MerkleIndex(entries);
  // Its `MerkleTree` hashes all nodes again after a change, so this class is the fair match. Same shape as ours.
  const other = new IncrementalMerkleTree((nodes: Buffer[]) => sha256(Buffer.concat(nodes)), {
    depth: 3,
    arity: 16,
    zeroValue: Buffer.alloc(32),
  });
  for (const leaf of leaves()) other.insert(leaf);
  await race(
    "change and root",
    (i) => ours.set(keys[i % 4096]!, `${i}`).root,
    (i) => other.update(i % 4096, sha256(`${keys[i % 4096]}${i}`)),
  );
}

/** Both sides have 10,000 keys. Then one side changes ten of them, and the other side fetches the changes. */
async function syncs(): Promise<void> {
  const Y = load("yjs");
  const entries = keys.slice(0, 10_000).map((key) => [key, "x".repeat(100)] as const);
  const [here, there] = [new Map(entries), new Map(entries)];
  const [ourDocument, theirDocument] = [new Y.Doc(), new Y.Doc()];
  for (const [key, value] of entries) theirDocument.getMap().set(key, value);
  Y.applyUpdate(ourDocument, Y.encodeStateAsUpdate(theirDocument));
  const handler = syncHandler(there);
  const change = (map: Pick<Map<string, string>, "set">, turn: number): void => {
    for (const key of keys.slice(0, 10)) map.set(key, `${turn}`.padEnd(100, "y"));
  };
  /** Each returns the bytes of its round trips. */
  const sides = [
    async (turn: number): Promise<number[]> => {
      change(there, turn);
      const trips: number[] = [];
      const send = async (request: Uint8Array): Promise<Uint8Array> => {
        const reply = await handler(request);
        trips.push(request.length + reply.length);
        return reply;
      };
      await sync(here, send, { mirror: true });
      return trips;
    },
    async (turn: number): Promise<number[]> => {
      change(theirDocument.getMap(), turn);
      const request = Y.encodeStateVector(ourDocument);
      const reply = Y.encodeStateAsUpdate(theirDocument, request);
      Y.applyUpdate(ourDocument, reply);
      return [request.length + reply.length];
    },
  ];
  const trips = await Promise.all(sides.map((side) => side(-1)));
  assert.deepEqual(Object.fromEntries(here), ourDocument.getMap().toJSON());
  row(
    "fetch 10 changed keys of 10,000, kB",
    trips.map((each) => each.reduce((a, b) => a + b) / 1000),
  );
  row(
    "round trips",
    trips.map(({ length }) => length),
  );
  await race("time of both sides", ...sides);
}

async function quorums(): Promise<void> {
  const { default: pSome } = load("p-some");
  const nodes = servers.slice(0, 3);
  const call = async (node: string): Promise<string> => node;
  await race(
    "2 of 3 calls that answer at once",
    () => askQuorum(nodes, call),
    () => pSome(nodes.map(call), { count: 2 }),
  );
  const stores = nodes.map((): QuorumStore => {
    const records = new Map<string, string | undefined>();
    return {
      get: async (key) => records.get(key),
      compareAndSet: async (key, expected, next) =>
        records.get(key) === expected && Boolean(records.set(key, next)),
    };
  });
  const db = replicated(stores);
  let { context } = await db.put("key", "x".repeat(100));
  await race("get of replicated, 3 stores in memory", () => db.get("key"));
  await race("put with a context", async () => {
    ({ context } = await db.put("key", "x".repeat(100), { context }));
  });
}

interface Member {
  readonly address: string;
  /** How many members it does not take for dead, itself included. */
  living(): number;
  crash(): unknown;
}

const PERIOD_MS = 50;
const MEMBERS = 8;
const secret = randomBytes(32);

async function ourMember(seeds: string[]): Promise<Member> {
  const member = await UdpMember.open({
    host: "127.0.0.1",
    port: 0,
    keys: new KeyRing(secret),
    protocolPeriodMs: PERIOD_MS,
    probeTimeoutMs: PERIOD_MS / 2,
  });
  void member.join(seeds);
  return {
    address: member.address,
    living: () => member.members.filter(({ state }) => state !== "dead").length,
    crash: () => member.close(),
  };
}

async function otherMember(seeds: string[]): Promise<Member> {
  const Swim = load("happn-swim");
  const socket = createSocket("udp4").bind(0, "127.0.0.1");
  await once(socket, "listening");
  const address = `127.0.0.1:${socket.address().port}`;
  const member = new Swim({
    local: { host: address },
    interval: PERIOD_MS,
    pingTimeout: PERIOD_MS / 2,
    pingReqTimeout: PERIOD_MS / 2,
  });
  // It would listen on all interfaces, so it gets a socket that is bound already.
  member.net.udpSocket = Object.assign(socket, { bind: (_: number, done: () => void) => done() });
  member.bootstrap(seeds, () => {});
  // Its `leave` tells nobody.
  return { address, living: () => member.members(true).length, crash: () => member.leave() };
}

async function msUntilAgreed(members: readonly Member[]): Promise<number> {
  const startMs = performance.now();
  while (members.some((member) => member.living() !== members.length)) {
    assert(performance.now() - startMs < 5000, "the members do not agree");
    await sleep(2);
  }
  return performance.now() - startMs;
}

async function memberships(): Promise<void> {
  const sides = [ourMember, otherMember].map((open) => ({
    open,
    joins: [] as number[],
    deaths: [] as number[],
  }));
  for (let turn = 0; turn < TURNS; turn++) {
    for (const { open, joins, deaths } of sides) {
      const members = [await open([])];
      while (members.length < MEMBERS) members.push(await open([members[0]!.address]));
      joins.push(await msUntilAgreed(members));
      await members.pop()!.crash();
      deaths.push(await msUntilAgreed(members));
      await Promise.all(members.map((member) => member.crash()));
    }
  }
  row(
    `${MEMBERS} members know each other, ms`,
    sides.map(({ joins }) => median(joins)),
  );
  row(
    "all know of a crash, ms",
    sides.map(({ deaths }) => median(deaths)),
  );
}

try {
  console.error(`installing ${Object.keys(OTHERS).join(", ")}`);
  install(folder, OTHERS);
  for (const [ours, other, measure] of [
    ["hash-ring", "hashring", rings],
    ["vector-clock", "vectorclock", clocks],
    ["phi-accrual", "afd", detectors],
    ["merkle-tree", "merkletreejs", trees],
    ["anti-entropy", "yjs", syncs],
    ["quorum", "p-some", quorums],
    ["swim", "happn-swim", memberships],
  ] as const) {
    if (only.length > 0 && !only.includes(ours)) continue;
    const columns = ours === "hash-ring" ? ["HashRing", "Ring"] : [`@coterie/${ours}`];
    console.log(`\n| | ${columns.join(" | ")} | ${other} ${OTHERS[other]} |`);
    console.log(`|---|--:|${"--:|".repeat(columns.length)}`);
    await measure();
    await sizes(ours, other, columns.length);
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
