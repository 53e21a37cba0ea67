import { assert } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import type { LogLevelCall } from "@coterie/wire";
import { create, PeerReplySchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { isFailure } from "../../local/wire/failure.ts";
import { LogLevels, type LogLevelsParts } from "./log-levels.ts";

function scene(level = "info") {
  const time = new VirtualTime();
  const log = { level };
  const levels: LogLevels = new LogLevels({
    self: "n1",
    clock: time,
    timers: time,
    log,
    cluster: { hasRing: false } as LogLevelsParts["cluster"],
    membership: { others: [] },
    peers: {
      call: async (_, asked) => {
        const value = levels.answer(asked.value as LogLevelCall);
        assert(!isFailure(value), "the node has a log");
        const reply = create(PeerReplySchema, { body: { case: "logLevel", value } });
        return { type: "reply", reply, latencyMs: 0 };
      },
    },
  });
  const set = (changed: string, forMs = 0, nodes: string[] = []) =>
    levels.set({ $typeName: "coterie.v1.SetLogLevelRequest", level: changed, forMs, nodes });
  return { time, log, set };
}

test("a level for a limited time ends by itself, also if it was changed twice", async () => {
  const { time, log, set } = scene();
  expect(await set("debug", 60_000)).toMatchObject({ nodes: [{ nodeId: "n1", level: "debug" }] });
  await time.run(59_000);
  await set("error", 60_000);
  await time.run(59_999);
  expect(await set("")).toMatchObject({ nodes: [{ level: "error", forMs: 1 }] });
  expect(log.level).toBe("error");
  await time.run(1);
  expect(log.level).toBe("info");
});

test("a level without a limit stays, and asking changes nothing", async () => {
  const { time, log, set } = scene();
  await set("debug", 1_000);
  await set("warn");
  await time.run(2_000);
  expect(log.level).toBe("warn");
  expect(await set("")).toMatchObject({ nodes: [{ nodeId: "n1", level: "warn" }] });
  expect(log.level).toBe("warn");
});

test("an unknown level, an unknown node and a time beyond a day are refused with what is possible", async () => {
  const { log, set } = scene();
  expect(await set("loud")).toMatchObject({ message: expect.stringMatching(/use debug, info,/) });
  expect(await set("debug", 0, ["n7"])).toMatchObject({
    message: 'there is no node "n7"; the nodes are n1',
  });
  expect(await set("debug", 1e9)).toMatchObject({ message: expect.stringMatching(/for a day/) });
  expect(log.level).toBe("info");
});
