import { sleep } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test, vi } from "vitest";
import { type AskQuorumOptions, askQuorum, type QuorumAnswers } from "./ask-quorum.ts";

/** The node `up:5` answers after 5 ms, and `down:5` fails then. Returns when all calls have ended. */
async function ask(
  nodes: readonly string[],
  options: AskQuorumOptions = {},
): Promise<QuorumAnswers<string>> {
  const timers = new VirtualTime();
  const call = async (node: string, primary: string): Promise<string> => {
    await sleep(timers, Number(node.split(":")[1]));
    if (node.startsWith("down")) throw new Error("refused");
    return primary;
  };
  const result = askQuorum(nodes, call, { ...options, timers });
  await timers.run(10_000);
  return result;
}

test.each(["up:9", "down:9"])(
  "a majority is enough, and the late %s changes nothing",
  async (late) => {
    expect(await ask([late, "up:2", "up:1"])).toMatchObject({
      type: "reached",
      answers: [{ node: "up:1" }, { node: "up:2" }],
      failures: [],
      pending: [late],
    });
  },
);

test("it ends as soon as too few nodes are left", async () => {
  expect(await ask(["down:1", "up:2", "up:3"], { required: 3 })).toEqual({
    type: "unreachable",
    answers: [],
    failures: [{ node: "down:1", error: new Error("refused") }],
    pending: ["up:2", "up:3"],
  });
});

test("half of the nodes are no majority, and a timeout names the silent ones", async () => {
  expect(await ask(["up:1", "up:6000"])).toMatchObject({ type: "timedOut", pending: ["up:6000"] });
});

test("fallbacks stand in one after the other, and learn for whom", async () => {
  expect(await ask(["up:1", "down:1"], { fallbacks: ["down:2", "up:3", "up:4"] })).toMatchObject({
    type: "reached",
    answers: [{ node: "up:1" }, { node: "up:3", value: "down:1" }],
    pending: [],
  });
});

test.each([
  { required: 2, type: "reached", asked: ["down:20", "up:3"] },
  { required: 3, timeoutMs: 5, type: "timedOut", asked: [] },
])(
  "a call that fails after the result $type gets the fallbacks $asked",
  async ({ type, asked, ...options }) => {
    const timers = new VirtualTime();
    const standIns: string[] = [];
    const call = async (node: string, primary: string): Promise<void> => {
      if (node !== primary) standIns.push(node);
      await sleep(timers, Number(node.split(":")[1]));
      if (node.startsWith("down")) throw new Error("refused");
    };
    const fallbacks = ["down:20", "up:3", "up:4"];
    const result = askQuorum(["up:1", "up:2", "down:9"], call, { ...options, fallbacks, timers });
    await timers.run(10_000);
    expect(standIns).toEqual(asked);
    expect(await result).toMatchObject({ type, failures: [], pending: ["down:9"] });
  },
);

test("calls that throw at once are failures, and no timer is left", async () => {
  const timers = new VirtualTime();
  const result = await askQuorum(["a"], () => JSON.parse("{"), { fallbacks: ["b"], timers });
  expect(result).toMatchObject({ type: "unreachable", failures: [{ node: "a" }, { node: "b" }] });
  expect(timers.step()).toBe(false);
});

test.each([
  [[], {}, "at least one node"],
  [["a"], { fallbacks: ["a"] }, "a is named twice"],
  [["a"], { required: 2 }, "from 1 to 1"],
  [["a"], { timeoutMs: 0 }, "must be positive"],
  [["a"], { timeoutMs: "5" }, 'a number, not "5"'],
  [["a"], { w: 1 }, "no option w"],
])("%j with %j is refused before any call", async (nodes, options, cause) => {
  const call = vi.fn();
  await expect(askQuorum(nodes, call, options as AskQuorumOptions)).rejects.toThrow(cause);
  expect(call).not.toHaveBeenCalled();
});
