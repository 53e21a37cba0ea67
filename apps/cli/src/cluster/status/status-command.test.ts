import type { MessageInitShape } from "@bufbuild/protobuf";
import {
  BucketMode,
  type GetStatusResponseSchema,
  type NodeStatusSchema,
  type RingChangeStateSchema,
} from "@coterie/wire";
import { expect, test } from "vitest";
import { askScriptedNode } from "../../../test/ask-scripted-node.ts";

type Node = MessageInitShape<typeof NodeStatusSchema>;

const lives = { state: "alive", version: "0.1.0", uptimeMs: 60_000 };
const dead = { state: "dead", owner: true };

/** What `status` prints for these nodes and this ring. Without a ring, no node says how far it is. */
async function status(
  nodes: readonly Node[],
  ring?: MessageInitShape<typeof RingChangeStateSchema>,
  advice?: { lost: string[]; text: string },
  buckets: { name: string; n: number; home?: string }[] = [],
): Promise<string> {
  const { code, stdout, stderr } = await askScriptedNode(["status"], {
    getStatus: async () => ({ answeredBy: "n1", nodes: [...nodes] }),
    listBuckets: async () => ({ buckets }),
    ...(ring && { getRingChange: async () => ({ state: ring, ...(advice && { advice }) }) }),
  });
  const namesFailures = /^(Reads|Writes|Strict|Region) /.test(stdout);
  expect({ code, stderr }).toEqual({ code: namesFailures ? 4 : 0, stderr: "" });
  return stdout;
}

const cluster: readonly Node[] = [
  { id: "n1", owner: true, ...lives },
  { id: "n2", ...dead },
  { id: "n5", ...lives },
];

const advice = {
  lost: ["n2"],
  withoutData: ["n2"],
  atRisk: ["carts: recent writes are lost"],
  text: "Let new nodes take over.",
  command: ["ring", "replace", "n2", "n5"],
  flags: ["--accept-loss"],
};

test("status warns of the last epoch of the ring", async () => {
  const { stdout } = await askScriptedNode(["status"], {
    getStatus: async () => ({ answeredBy: "n1", nodes: [cluster[0]!], epoch: 2_000_000 }),
    listBuckets: async () => ({}),
  });
  expect(stdout).toContain("the ring has 90000 epochs left");
});

test("without a ring change, status says how to use an idle member", async () => {
  const [owner, , idle] = cluster;
  expect(await status([owner!, idle!], {})).toContain("on n5, too: coterie ring join n5\n");
  const inRegion = await status([{ id: "n1", owner: true, ...lives, region: "eu" }, idle!], {});
  expect(inRegion).toContain("coterie ring join n5 --region REGION\n");
});

test("for a dead owner, status names the harmless way, the cost, and then the command", async () => {
  const shown = await status(cluster, { phase: "stable" }, advice);
  expect(shown).toMatch(
    /Start n2 again.*carts: .*\nNext: coterie ring replace n2 n5 --accept-loss\n/s,
  );
  expect(shown).not.toContain("ring join");
});

test.each([
  ["n2 may still be alive. Ask again in some seconds.", [], false],
  ["n3 may be running: DNS has not answered. Repair DNS, and ask again.", [], false],
  ["The ring cannot do without these ids. Start n2 on other machines.", [], true],
  ["Let the other owners take over, or start new nodes and ask again.", ["ring", "remove"], true],
])(
  "status announces advice for lost nodes only if it follows: %s",
  async (text, command, follows) => {
    const given = { lost: ["n2"], text, command, undecided: !follows };
    const shown = await status(cluster, { phase: "stable" }, given);
    expect(shown).toContain("Start n2 again, or repair the network.");
    expect(shown).toContain(text);
    expect(shown.includes("only for nodes that are switched off for ever")).toBe(follows);
  },
);

test("an owner that was stopped, or that nobody has heard of, gets the same advice as a dead one", async () => {
  for (const state of ["left", "unknown"]) {
    const shown = await status([cluster[0]!, { id: "n2", owner: true, state }], {});
    expect(shown).toContain("Start n2 again.");
  }
});

test("a dead pod of Kubernetes is not to be removed, because it would come back under its id", async () => {
  const address = "coterie-1.coterie-nodes.default.svc:7400";
  const shown = await status([cluster[0]!, { id: "coterie-1", address, ...dead }], {}, advice);
  expect(shown).toContain("Kubernetes starts coterie-1 again. If its volume is lost: kubectl ");
  expect(shown).not.toContain("ring replace");
});

test("during a ring change, status names it and proposes no other", async () => {
  const change = { id: "a", kind: "replace", nodes: ["n2", "n5"], copied: 3, toCopy: 64 };
  const shown = await status(cluster, { phase: "joining", ...change });
  expect(shown).toContain(
    "\nRing change in progress: replace n2 n5: copied 3 of 64 replicas. See coterie ring status\n",
  );
  expect(shown).not.toMatch(/ring (join|replace|remove)|Start n2/);
});

test("during a ring change, a dead owner that it does not replace is to be started again", async () => {
  const change = { id: "a", kind: "join", nodes: ["n5"], toCopy: 64 };
  const shown = await status(cluster, { phase: "joining", ...change });
  expect(shown).toContain("\nStart n2 again.\n");
});

test("if no node says how far the ring is, status proposes no ring change", async () => {
  const shown = await status(cluster);
  expect(shown).toContain("\nStart n2 again.\n");
  expect(shown).not.toContain("coterie ring");
});

test("a single deleted key is counted in the singular", async () => {
  const node = { id: "n1", owner: true, ...lives };
  expect(await status([{ ...node, tombstones: 1 }], {})).toContain("1 marker of a deleted key\n");
  expect(await status([{ ...node, tombstones: 2 }], {})).toContain("2 markers of deleted keys\n");
});

test("a node that seems to run and has not answered in time does not pass for a healthy one", async () => {
  const nodes: readonly Node[] = [
    { id: "n1", owner: true, ...lives },
    { id: "n2", owner: true, state: "alive", version: "0.1.0" },
    { id: "n3", owner: true, ...lives, diskSilent: true, degraded: "its disk is slow" },
    { id: "n4", ...dead },
  ];
  const rows = (await status(nodes, {})).split("\n");
  const rowOf = (id: string) => rows.find((row) => row.startsWith(id));
  expect(rowOf("n2")).toMatch(/ does not answer$/);
  expect(rowOf("n3")).toMatch(/ its disk does not answer, degraded: its disk is slow$/);
  expect(`${rowOf("n1")}${rowOf("n4")}`).not.toContain("answer");
  const { stdout } = await askScriptedNode(["status", "--json"], {
    getStatus: async () => ({ nodes: [...nodes] }),
  });
  const told = JSON.parse(stdout).nodes.map(({ answers }: { answers: boolean }) => answers);
  expect(told).toEqual([true, false, false, false]);
});

test("a large backlog of removals is shown", async () => {
  const nodes = [9_999, 12_000].map((removalBacklog, i) => ({
    id: `n${i}`,
    ...lives,
    removalBacklog,
  }));
  const { stdout } = await askScriptedNode(["status"], { getStatus: async () => ({ nodes }) });
  expect(stdout.match(/\S+ to remove/g)).toEqual(["12,000 to remove"]);
});

test.each([
  [["eu", "us"], "; up to 40 s of the writes to accounts"],
  [["eu", "us", "ap"], ""],
])("the loss of one of the regions %s costs linearizable keys, too", async (regions, writes) => {
  const regionLags = regions.map((region) => ({ region, comparedAgoMs: 40_000 }));
  const nodes = regions.map((region) => ({
    id: `${region}1`,
    owner: true,
    region,
    regionLags,
    ...lives,
  }));
  const buckets = [
    { name: "accounts", n: 3, home: "all" },
    { name: "carts", n: 3 },
    { name: "locks", n: 3, home: "us" },
  ];
  const shown = (await status(nodes, { phase: "stable" }, undefined, buckets)).replace(/ +/g, " ");
  const both = `1 of 1 writes in flight writes in flight${writes}`;
  expect(shown).toContain(`eu ${both} 40 s ago`);
  expect(shown).toContain(`us ${both}; all its keys of locks 40 s ago`);
});

test("status says how far a silent region is behind, and what the loss of either would cost", async () => {
  const inEu = (id: string, hints: number, ms: number) => ({
    id,
    owner: true,
    region: "eu",
    ...lives,
    regionLags: [{ region: "us", hints, oldestHintMs: ms, comparedAgoMs: ms + 10_000 }],
  });
  const nodes = [
    inEu("eu1", 3, 20_000),
    inEu("eu2", 4, 30_000),
    { id: "us1", region: "us", ...dead },
  ];
  const shown = (await status(nodes, { phase: "stable" })).replace(/ +/g, " ");
  expect(shown).toContain("eu 2 of 2 unknown 7 hints, the oldest 30 s unknown");
  expect(shown).toContain(
    "us 0 of 1 7 hints, the oldest 30 s up to 40 s of its local writes 40 s ago",
  );
  expect(shown).toContain("Region us is cut off or down.");
  expect(shown).not.toContain("ring replace");
});

test("status does not know how far a silent region is behind while no hints are counted", async () => {
  const nodes = [
    { id: "eu1", owner: true, region: "eu", ...lives, regionLags: [{ region: "us" }] },
    { id: "us1", region: "us", ...dead },
  ];
  expect(await status(nodes, { phase: "stable" })).toMatch(/us +0 of 1 +unknown/);
});

const hundred = Array.from({ length: 100 }, (_, i) => ({
  id: `n${i + 1}`,
  owner: true,
  zone: "abc"[i % 3]!,
  ...(i % 3 === 2 ? dead : { ...lives, rows: 10, lastRound: "collected 1 rows" }),
  degraded: i === 97 ? "its disk is slow" : "",
}));
const large = {
  getStatus: async () => ({
    nodes: hundred,
    partitions: 1_024,
    placement: { owners: hundred.map(({ id, zone }) => ({ id, zone, weight: 1 })) },
  }),
  getRing: async () => ({ owners: hundred }),
};

test("a silent region is named in place of its zones", async () => {
  const nodes = ["eu-a", "eu-b", "us-a", "us-b"].map((id) => ({
    id,
    owner: true,
    region: id.slice(0, 2),
    zone: id.slice(3),
    ...(id === "eu-a" ? lives : dead),
  }));
  const script = {
    getStatus: async () => ({ nodes }),
    listBuckets: async () => ({}),
    getRing: async () => ({ owners: nodes }),
  };
  expect((await askScriptedNode(["status"], script)).stdout).toContain(
    "No owner answers in zone b in eu, region us.",
  );
});

test("among a hundred nodes, status leads with a lost zone and one slow disk", async () => {
  const lines = (await askScriptedNode(["status"], large)).stdout.trim().split("\n");
  expect(lines).toEqual([
    "34 of 100 nodes need attention: n3, n6, n9, n12, n15 and 29 more",
    "No owner answers in zone c.",
    "  n3, n6, n9, n12, n15 and 28 more: dead",
    "  n98: degraded: its disk is slow",
    expect.stringMatching(/^67 of 100 nodes answer: 670 rows/),
    "Start n3, n6, n9, n12, n15 and 28 more again.",
    expect.stringMatching(/^1,024 partitions are few for 100 owners.*--partitions 4096/),
    expect.stringMatching(/^last removal/),
    expect.stringMatching(/--all lists every node$/),
  ]);
});

test("--all and --json name each of a hundred nodes", async () => {
  const all = await askScriptedNode(["status", "--all"], large);
  expect(all.stdout.match(/^n\d+ +(alive|dead)/gm)).toHaveLength(100);
  const json = await askScriptedNode(["status", "--json"], large);
  expect(JSON.parse(json.stdout).nodes).toHaveLength(100);
});

test("status shows how far the linking of keys has come, and says when it is done", async () => {
  const linking = async (...facts: Node[]): Promise<string | undefined> => {
    const nodes = facts.map((each, i) => ({ id: `n${i + 1}`, owner: true, ...lives, ...each }));
    const { stdout } = await askScriptedNode(["status"], {
      getStatus: async () => ({ answeredBy: "n1", nodes }),
    });
    return stdout.split("\n").find((line) => /linking/i.test(line));
  };
  const done = { linkedShare: 1, wasLinking: true };
  expect(await linking(done, { linkedShare: 0.2 })).toContain("60% done, still running on n2.");
  expect(await linking(done, done)).toBe("The linking of keys is done on all nodes.");
  expect(await linking(done, { ...dead, uptimeMs: 0 })).toContain("not known for n2");
  expect(await linking({ linkedShare: 1 })).toBeUndefined();
});

/** What `status` prints for owners in cells of three, of which these are dead. */
async function statusOfCells(
  owners: number,
  down: readonly number[],
  rest: MessageInitShape<typeof GetStatusResponseSchema>,
  ...flags: string[]
): Promise<string> {
  const nodes = Array.from({ length: owners }, (_, i) => ({
    id: `n${i + 1}`,
    cell: `c${Math.floor(i / 3) + 1}`,
    ...(down.includes(i + 1) ? dead : { owner: true, ...lives }),
  }));
  const getStatus = async () => ({ partitions: 1_024, nodes, ...rest });
  return (await askScriptedNode(["status", ...flags], { getStatus })).stdout;
}

test("status names the cells, and what they survive", async () => {
  const margins = [{ spareNodes: 1, survivesOnePerCell: true, survivesZone: true }];
  expect(await statusOfCells(6, [], { margins })).toContain(
    "2 cells: c1 (n1 n2 n3), c2 (n4 n5 n6).\nEvery key keeps its majority if one node of each cell fails, or if one zone fails. If 2 nodes of one cell fail, some keys can lose it.\n",
  );
  expect(JSON.parse(await statusOfCells(6, [4], { margins }, "--json"))).toMatchObject({
    cells: [{ answering: 3 }, { name: "c2", owners: ["n4", "n5", "n6"], answering: 2 }],
    margins: [{ spareNodes: 1, criticalNodes: [], partitionsWithoutMajority: 0 }],
  });
});

test("of many cells, status names those that lack a node, the worst first", async () => {
  const margins = [{ partitionsWithoutMajority: 31, criticalNodes: ["n10", "n11"] }];
  expect(await statusOfCells(99, [12, 50, 51], { margins })).toContain(
    "33 cells of 3 owners. Not all answer in c17 (1 of 3), c4 (2 of 3).\n31 of 1,024 partitions have no majority: strict and linearizable requests for their keys fail. If one of n10, n11 fails, more keys lose their majority.\n",
  );
});

test("status proposes to regroup only while all owners answer", async () => {
  const proposal = "`coterie ring regroup` forms them";
  expect(await statusOfCells(6, [], { advice: [proposal] })).toContain(proposal);
  expect(await statusOfCells(6, [2], { advice: [proposal] })).not.toContain(proposal);
  expect(await statusOfCells(6, [], {})).not.toContain(proposal);
});

/** Three nodes, of which those in `by` avoid n3. */
function avoiding(by: string[], forMs: number, share = 0, uptimeMs = 600_000): Node[] {
  return ["n1", "n2", "n3"].map((id) => ({
    id,
    owner: true,
    ...lives,
    uptimeMs,
    avoids: { nodes: by.includes(id) ? [{ id: "n3", forMs, share }] : [] },
  }));
}

test.each([
  [["n1", "n2"], 0, /^n3 has been avoided by n1, n2 for 12 s, .* check its process, CPU/m],
  [["n1", "n3"], 0, /^n3 has been avoided by n1 for 12 s, .* check its disk/m],
  [["n3"], 0, /^n3 has avoided its own disk for 12 s/m],
  [["n1"], 0.25, /^n3 has been .* has 25 % of its requests back/m],
])("status names a node that %j avoid, with the share %d", async (by, share, line) => {
  expect(await status(avoiding(by, 12_000, share))).toMatch(line);
});

test("an avoided node needs attention after a minute, but not if it has just started", async () => {
  expect(await status(avoiding(["n1"], 59_000))).not.toContain("attention");
  expect(await status(avoiding(["n1"], 60_000))).toContain("needs attention: n3");
  expect(await status(avoiding(["n1"], 300_000, 0, 2_000))).not.toContain("attention");
});

test("the JSON says who avoids a node, also if that node does not answer", async () => {
  const silent = { id: "n3", state: "suspect" };
  const nodes = [avoiding(["n1"], 3_000, 0.5)[0]!, avoiding(["n2"], 2_000)[1]!, silent];
  const { stdout } = await askScriptedNode(["status", "--json"], {
    getStatus: async () => ({ nodes }),
  });
  const [n1, , n3] = JSON.parse(stdout).nodes;
  expect(n1).not.toHaveProperty("avoided");
  expect(n3.avoided).toEqual({ by: ["n1", "n2"], forMs: 3_000, share: 0 });
});

const withRoom = (id: string): Node => ({ id, owner: true, ...lives });
const full = (id: string, busiestBucket = "carts", forMs = 42_000): Node => ({
  id,
  owner: true,
  ...lives,
  atCapacity: { forMs, busiestBucket, busy: `a shard of ${id}` },
});

test.each([
  [
    [full("n1", "jobs"), full("n2"), full("n3")],
    /^The cluster has been at its capacity for 42 s: .* bucket is "carts"\. Make fewer calls, or add nodes\.\n/,
  ],
  [
    [withRoom("n1"), full("n2", ""), withRoom("n3")],
    /^n2 has been at its capacity for 42 s: .* OVERLOADED\. They wait for a shard of n2\. If `coterie top` shows a hot key/,
  ],
  [[full("n1", "jobs", 3_000), withRoom("n2")], /"jobs"\. A burst, .* Look again in a minute\.\n/],
  [
    [full("n1"), { id: "n2", ...dead }, full("n3")],
    /^1 of 3 nodes needs attention: n2\nThe cluster has .* until all nodes answer again\.\n/,
  ],
])(
  "status says who is at its capacity and what to do, and blames no node for it: %#",
  async (nodes, said) => {
    expect(await status(nodes, {})).toMatch(said);
  },
);

test("status --json says of each node whether it is at its capacity", async () => {
  const getStatus = async () => ({ nodes: [full("n1"), withRoom("n2")] });
  const { nodes } = JSON.parse((await askScriptedNode(["status", "--json"], { getStatus })).stdout);
  expect(nodes[0]).toMatchObject({
    atCapacityMs: 42_000,
    busiestBucket: "carts",
    busy: "a shard of n1",
  });
  expect(nodes[1]).not.toHaveProperty("atCapacityMs");
});

const SLOPPY = { name: "carts", n: 3, r: 2, w: 2 };
const LINEARIZABLE = { ...SLOPPY, name: "names", mode: BucketMode.LINEARIZABLE };

test.each([
  [1, 3, [SLOPPY, LINEARIZABLE], "Reads and writes fail: 1 of 3 owners answers."],
  [1, 3, [], "Reads and writes fail: 1 of 3 owners answers."],
  [
    1,
    3,
    [SLOPPY, { name: "logs", n: 3, r: 1, w: 1 }],
    "Reads and writes of carts fail: 1 of 3 owners answers.",
  ],
  [
    2,
    3,
    [SLOPPY, { name: "safe", n: 3, r: 1, w: 3 }],
    "Writes of safe fail: 2 of 3 owners answer.",
  ],
  [1, 1, [SLOPPY], "Reads and writes fail: 1 owner is too few."],
  [2, 5, [SLOPPY], "Reads fail for some keys: 2 of 5 owners answer."],
  [3, 5, [SLOPPY], "Strict reads and writes fail for some keys: 3 of 5 owners answer."],
  [1, 3, [LINEARIZABLE], "Reads and writes fail: 1 of 3 owners answers."],
  [1, 1, [], expect.stringMatching(/^node /)],
  [2, 3, [SLOPPY], "1 of 3 nodes needs attention: n3"],
])(
  "if %d of %d owners answer, status first says which requests fail: %#",
  async (up, owners, buckets, first) => {
    const nodes = Array.from({ length: owners }, (_, i) => ({
      id: `n${i + 1}`,
      ...(i < up ? { owner: true, ...lives } : dead),
    }));
    const script = { getStatus: async () => ({ nodes }), listBuckets: async () => ({ buckets }) };
    const { code, stdout } = await askScriptedNode(["status"], script);
    expect(stdout.split("\n")[0]).toEqual(first);
    const requestsFail = / fail/.test(first.toString());
    const json = await askScriptedNode(["status", "--json"], script);
    expect([code, json.code]).toEqual(requestsFail ? [4, 4] : [0, 0]);
    const told = JSON.parse(json.stdout);
    expect(told.requestsFail).toBe(requestsFail);
    expect(told.outages[0]?.text).toBe(requestsFail ? first.slice(0, -1) : undefined);
  },
);

test("status names the buckets that survive no failure", async () => {
  const { code, stdout } = await askScriptedNode(["status"], {
    getStatus: async () => ({
      nodes: ["n1", "n2", "n3"].map((id) => ({ id, owner: true, ...lives })),
      margins: [{ spareNodes: 1 }],
    }),
    listBuckets: async () => ({ buckets: [SLOPPY, { name: "cache", n: 1, r: 1, w: 1 }] }),
  });
  expect(code).toBe(0);
  expect(stdout).toContain("\nKeys of cache have fewer than 3 replicas");
});
