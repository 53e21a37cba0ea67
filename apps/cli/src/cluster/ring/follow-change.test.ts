import { describe, expect, test } from "vitest";
import { askScriptedNode } from "../../../test/ask-scripted-node.ts";

const stable = { epoch: 7, phase: "stable" };
const leaving = { epoch: 5, phase: "joining", id: "c1", kind: "leave", nodes: ["n2"] };
const plan = { placements: [], nodes: [], cells: [{ name: "c1", owners: ["n1"] }] };

/**
 * Runs a command that follows a change. `seen` are the states that it finds one after the other, the last one for ever.
 */
function follow(
  args: readonly string[],
  seen: readonly object[],
  owners: readonly { id: string; weight?: number }[],
) {
  const states = [...seen];
  return askScriptedNode(["ring", ...args], {
    getStatus: async () => ({ nodes: [], featureLevel: 6 }),
    beginRingChange: async () => ({ plan, state: leaving }),
    getRingChange: async () => ({ state: states.length > 1 ? states.shift()! : states[0]! }),
    getRing: async () => ({ epoch: 7, partitions: 64, n: 3, owners: [...owners] }),
  });
}

const [n1, n2, n3] = [{ id: "n1" }, { id: "n2", weight: 1 }, { id: "n3" }];

test("a change that made the owners as asked is done", async () => {
  const { code, stdout } = await follow(["leave", "n2"], [stable], [n1, n3]);
  expect({ code, stdout }).toEqual({
    code: 0,
    stdout: expect.stringMatching(/done: ring epoch 7\n$/),
  });
});

describe("a change that another operator has cancelled ends with exit code 4:", () => {
  test.each([
    [["leave", "n2"], [n1, n2, n3], "n2 still owns data"],
    [["remove", "n2", "n3"], [n1, n2, n3], "n2, n3 still own data"],
    [["join", "n4"], [n1, n2, n3], "n4 owns no data"],
    [["replace", "n2", "n4"], [n1, n2, n3], "n2 still owns data"],
    [["weight", "n2", "3"], [n1, n2, n3], "n2 has weight 1"],
    [["regroup"], [n1, n2, n3], "n1 is not in its new cell"],
  ])("%j", async (args, owners, missed) => {
    const { code, stdout, stderr } = await follow(args, [stable], owners);
    expect(stderr).toContain(`the ring change was cancelled, and ${missed}`);
    expect(stdout).not.toContain("done");
    expect(code).toBe(4);
  });
});

test("whoever only follows a change learns that it was cancelled", async () => {
  const followed = await follow(["status", "--follow"], [leaving, stable], [n1, n2, n3]);
  expect(followed.stderr).toContain("cancelled, and n2 still owns data");
  expect(followed.code).toBe(4);
  for (const aim of [
    { kind: "regroup", nodes: [], cells: plan.cells },
    { kind: "weight", weight: 3 },
  ]) {
    const seen = [{ ...leaving, ...aim }, stable];
    expect((await follow(["status", "--follow"], seen, [n1, n2, n3])).code).toBe(4);
  }
  const idle = await follow(["status", "--follow"], [stable], [n1, n2, n3]);
  expect(idle.code).toBe(0);
});

test("a change that is paused is not done, and the error says how to go on", async () => {
  const paused = { ...leaving, paused: true };
  const { code, stdout, stderr } = await follow(["leave", "n2"], [paused], [n1, n2, n3]);
  expect(stdout).toContain("leave n2: paused");
  expect(stderr).toMatch(/paused: `?coterie ring resume/);
  expect(code).toBe(4);
});

test("a node that has not heard of the change yet does not end it", async () => {
  const before = { epoch: 4, phase: "stable" };
  const { code, stderr } = await follow(["leave", "n2"], [before, leaving, stable], [n1, n3]);
  expect(stderr).toContain("leave n2: copied");
  expect(code).toBe(0);
});
