import { expect, test } from "vitest";
import { askScriptedNode } from "../../../test/ask-scripted-node.ts";

const ids = (length: number, region = ""): string[] =>
  Array.from({ length }, (_, i) => (region ? `${region}${i}@${region}` : `n${i}`));

async function init(owners: string[], flags: string[] = [], existed = false) {
  let partitions = 0;
  const { code, stderr } = await askScriptedNode(["init", "--owners", owners.join(), ...flags], {
    getStatus: async () => ({}),
    foundCluster: async (request) => {
      partitions = request.partitions;
      return { existed };
    },
  });
  return { code, stderr, partitions };
}

test("init chooses the partitions for the largest region", async () => {
  expect(await init(ids(100))).toEqual({ code: 0, stderr: "", partitions: 4_096 });
  expect((await init([...ids(30, "eu"), ...ids(30, "us")])).partitions).toBe(1_024);
});

test("init warns of too few partitions, and proposes to begin again only in a new cluster", async () => {
  const flags = ["--partitions", "1024"];
  const stderr = expect.stringMatching(/few for 100 owners.*--partitions 4096.*begin again/);
  expect(await init(ids(100), flags)).toEqual({ code: 0, stderr, partitions: 1_024 });
  expect((await init(ids(100), flags, true)).stderr).toBe("");
});

test("the plan of a join warns when the cluster outgrows its partitions", async () => {
  const join = (...nodes: string[]) =>
    askScriptedNode(["ring", "join", ...nodes, "--plan"], {
      getRing: async () => ({ partitions: 1_024, owners: ids(60).map((id) => ({ id })) }),
      getRingChange: async () => ({}),
      beginRingChange: async () => ({ plan: {} }),
    });
  expect((await join("a")).stderr).toBe("");
  expect((await join("a", "b")).stderr).toContain("1,024 partitions are few for 62 owners");
});

test.each([
  ["n4", true],
  ["n5:a n4", true],
  ["n4:a", false],
  ["n4 --zone a", false],
  ["n4 --region us", false],
])("`ring join %s` among owners with zones warns of a missing zone: %s", async (words, warns) => {
  const { stderr } = await askScriptedNode(["ring", "join", ...words.split(" "), "--plan"], {
    getStatus: async () => ({ featureLevel: 3 }),
    getRing: async () => ({ partitions: 1_024, owners: [{ id: "n1", zone: "a", region: "eu" }] }),
    getRingChange: async () => ({}),
    beginRingChange: async () => ({ plan: {} }),
  });
  expect(stderr).toMatch(warns ? /but not n4,.*n4:a/ : /^$/);
});
