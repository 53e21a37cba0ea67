// Measures the packages that are useful alone beside other npm packages for the same jobs: the figures of their
// READMEs. The others are installed into a temporary folder, without their install scripts. Sockets use loopback.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Ring } from "../../packages/hash-ring/dist/index.js";
import { MerkleIndex } from "../../packages/merkle-tree/dist/index.js";
import { FailureDetector } from "../../packages/phi-accrual/dist/index.js";
import { askQuorum } from "../../packages/quorum/dist/index.js";
import { KeyRing, UdpMember } from "../../packages/swim/dist/udp/index.js";
import { VersionVector } from "../../packages/vector-clock/dist/index.js";

const OTHERS = {
  afd: "0.2.7",
  // A fork of `swim`, which depends on native modules.
  "happn-swim": "1.0.3",
  hashring: "3.2.0",
  merkletreejs: "0.6.0",
  "p-some": "7.0.0",
  vectorclock: "0.0.0",
};
/** afd names this dependency by a git:// URL. */
const OVERRIDES = { "component-type": "1.2.1" };
const TURNS = 5;
const TURN_MS = 30;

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

async function rings(): Promise<void> {
  const HashRing = load("hashring");
  const builders: ((ids: string[]) => Pick<Ring, "get">)[] = [
    (ids) => Ring.build(ids),
    (ids) => new HashRing(ids),
  ];
  const built = builders.map((build) => build(servers));
  for (const count of [keys.length, 1000]) {
    await race(
      `get, ${count} keys`,
      ...built.map((ring) => (i: number) => ring.get(keys[i % count]!)),
    );
  }
  await race("build, 10 nodes", ...builders.map((build) => () => build(servers)));
  const placed = built.map((ring) => keys.map((key) => ring.get(key)));
  const busiest = (owners: string[]): number =>
    Math.max(...servers.map((id) => owners.filter((owner) => owner === id).length));
  row(
    "busiest node / mean",
    placed.map((owners) => (busiest(owners) * servers.length) / keys.length),
  );
  const added = "10.0.0.11:6379";
  const needless = builders.map((build, side) => {
    const larger = build([...servers, added]);
    return keys.filter((key, i) => ![added, placed[side]![i]].includes(larger.get(key))).length;
  });
  row(
    "keys that a join moves between old nodes, %",
    needless.map((count) => (100 * count) / keys.length),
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

async function quorums(): Promise<void> {
  const { default: pSome } = load("p-some");
  const nodes = servers.slice(0, 3);
  const call = async (node: string): Promise<string> => node;
  await race(
    "2 of 3 calls that answer at once",
    () => askQuorum(nodes, call),
    () => pSome(nodes.map(call), { count: 2 }),
  );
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
  member.join(seeds);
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
  writeFileSync(
    join(folder, "package.json"),
    JSON.stringify({ dependencies: OTHERS, overrides: OVERRIDES }),
  );
  execFileSync(
    "npm",
    [
      "install",
      "--prefix",
      folder,
      "--ignore-scripts",
      "--prefer-offline",
      "--no-audit",
      "--no-fund",
    ],
    { cwd: folder },
  );
  for (const [ours, other, measure] of [
    ["hash-ring", "hashring", rings],
    ["vector-clock", "vectorclock", clocks],
    ["phi-accrual", "afd", detectors],
    ["merkle-tree", "merkletreejs", trees],
    ["quorum", "p-some", quorums],
    ["swim", "happn-swim", memberships],
  ] as const) {
    console.log(`\n| | @coterie/${ours} | ${other} ${OTHERS[other]} |\n|---|--:|--:|`);
    await measure();
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
