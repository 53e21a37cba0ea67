import { expect, test } from "vitest";
import { askScriptedNode } from "../../../test/ask-scripted-node.ts";
import { runHere } from "../../../test/run-here.ts";

/** What `ring leave n2 --plan` prints if each node gains and loses these partitions. */
async function planned(nodes: readonly { id: string; gained: number; lost: number }[]) {
  const placement = { n: 3, fullest: "n1", fullestHolds: 64, fullestCap: 64, copies: 3 };
  const { stdout } = await askScriptedNode(["ring", "leave", "n2", "--plan"], {
    getRingChange: async () => ({}),
    beginRingChange: async () => ({
      plan: {
        placements: [placement],
        nodes: nodes.map(({ id, gained, lost }) => ({ id, gained: [gained], lost: [lost] })),
      },
    }),
  });
  return stdout;
}

test("a plan that leaves fewer replicas says what the progress will count, although none moves", async () => {
  const shown = await planned([{ id: "n2", gained: 0, lost: 64 }]);
  expect(shown).toContain("N=3: 0 replicas move");
  expect(shown).toContain("The progress counts these partitions as replicas to copy.");
  const moves = [
    { id: "n2", gained: 0, lost: 64 },
    { id: "n4", gained: 64, lost: 0 },
  ];
  expect(await planned(moves)).not.toContain("The progress counts");
});

test("a pod of Kubernetes is not refused for ever by mistake, because it comes back under its id", async () => {
  const address = "coterie-1.coterie-nodes.default.svc:7400";
  const asked: unknown[] = [];
  const remove = (id: string, ...more: string[]) =>
    askScriptedNode(["ring", "remove", id, "--no-wait", ...more], {
      getStatus: async () => ({
        nodes: [
          { id: "coterie-1", address },
          { id: "n2", address: "db2:7400" },
        ],
      }),
      getRingChange: async () => ({ state: {} }),
      beginRingChange: async ({ change, plan }) => {
        if (!plan) asked.push(change.value);
        return { plan: {}, state: {} };
      },
    });
  const refused = await remove("coterie-1");
  expect(refused).toMatchObject({ code: 2, stdout: "" });
  expect(refused.stderr).toContain(
    "kubectl delete pvc data-coterie-1 --wait=false && kubectl delete",
  );
  expect(asked).toEqual([]);
  expect(await remove("coterie-1", "--yes")).toMatchObject({ code: 0 });
  expect(await remove("n2")).toMatchObject({ code: 0 });
  expect(asked).toHaveLength(2);
});

test("nodes that were lost together are replaced by one order, and each needs a successor", async () => {
  const asked: unknown[] = [];
  const replace = (...nodes: string[]) =>
    askScriptedNode(["ring", "replace", ...nodes, "--no-wait"], {
      getStatus: async () => ({ nodes: [] }),
      getRingChange: async () => ({ state: { epoch: 7 } }),
      beginRingChange: async ({ change, seenEpoch, plan }) => {
        if (!plan) asked.push([change.case, seenEpoch]);
        return { plan: {}, state: {} };
      },
    });
  expect(await replace("n1", "n4", "n2")).toMatchObject({ code: 2 });
  expect(await replace("n1", "n4", "n2", "n5")).toMatchObject({ code: 0 });
  expect(await replace("n1", "n4")).toMatchObject({ code: 0 });
  expect(asked).toEqual([
    ["replaceAll", 7],
    ["replace", 7],
  ]);
});

test("the help names the default throttle as one can type it", async () => {
  const { stdout } = await runHere(["ring", "join", "--help"]);
  expect(stdout).toContain("(default: auto)");
  expect(stdout).not.toContain("(default: 0)");
});

test("a plan suggests --accept-loss only to those who have not given it", async () => {
  const node = {
    getRingChange: async () => ({}),
    beginRingChange: async () => ({ plan: { placements: [{ n: 3, copies: 3, unproven: 5 }] } }),
  };
  const args = ["ring", "replace", "n1", "n4", "--plan"];
  expect((await askScriptedNode(args, node)).stderr).toContain("unless you add");
  expect((await askScriptedNode([...args, "--accept-loss"], node)).stderr).toContain(
    "goes on without them",
  );
});

test("a plan names the cells, a cheaper way, and the nodes whose disks are too small", async () => {
  const nodes = [
    { id: "n1", diskBytes: 3_000, diskFreeBytes: 2_000 },
    { id: "n2", diskBytes: 4_000, diskFreeBytes: 9_000 },
    { id: "n3", diskBytes: 1_000 },
  ];
  const cells = [{ name: "c1", owners: ["n1", "n2", "n3"] }];
  const { stdout, stderr } = await askScriptedNode(["ring", "regroup", "--plan"], {
    getRingChange: async () => ({}),
    beginRingChange: async () => ({ plan: { nodes, cells, advice: ["Cheaper: wait."] } }),
  });
  expect(stdout).toMatch(/cell c1: n1 n2 n3\n.*more disk \(n2\)/s);
  expect(stderr.match(/warning: \w+/g)).toEqual(["warning: n1"]);
  expect(stderr).toContain("Cheaper: wait.");
});

test.each([
  ["regroup n4", "write ID/CELL"],
  ["join us1:2:a", "ID:ZONE."],
  ["join 10.0.0.4:7400", "not a node id"],
  ["leave us1 --region us", "either nodes or a region"],
  ["leave", "at least one node"],
])("ring %s is wrong usage, and sends no order", async (line, cause) => {
  const { code, stderr } = await askScriptedNode(["ring", ...line.split(" ")], {});
  expect([code, stderr]).toEqual([2, expect.stringContaining(cause)]);
});
