import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import type { RequestSender } from "../attempts/request-sender.ts";
import { CoterieError } from "../coterie-error.ts";
import { Operations } from "./operations.ts";
import { RunningFunctions } from "./running-functions.ts";

const KEY = { bucket: "b", key: "k" };

function table(tableSize: number) {
  const sender = {
    ...{ timers: new VirtualTime(), closed: new AbortController().signal, monotonicMs: 0 },
    ...{ random: new SeededRandom(1), nodesMs: 1_800_000_000_123, tableSize, generation: 0 },
    generationOf: () => sender.generation,
  };
  const running = new RunningFunctions(sender);
  const operations = new Operations(sender as unknown as RequestSender, running);
  /** Makes a write that fails with this code, and returns its id. */
  const fail = (code: "IN_DOUBT" | "UNAVAILABLE", bytes = 0): Promise<string> =>
    operations
      .run(KEY, {}, async (operation) => {
        const error = new CoterieError(code, "scripted", { operationId: operation.id });
        operation.bytesHeld = bytes;
        operation.noteEnd(error);
        throw error;
      })
      .catch(({ operationId }) => operationId);
  const look = (operationId: string) => operations.run(KEY, { operationId }, async (each) => each);
  const failMany = async (count: number, ...how: Parameters<typeof fail>) => {
    const ids = [];
    for (let i = 0; i < count; i++) ids.push(await fail(...how));
    return ids;
  };
  return { sender, fail, failMany, look };
}

test("no number of other writes makes a store forget a doubt, and later doubts do", async () => {
  const { fail, failMany, look } = table(10);
  const id = await fail("IN_DOUBT");
  await failMany(100, "UNAVAILABLE");
  expect((await look(id)).fate).toBe("inDoubt");
  await failMany(100, "IN_DOUBT");
  expect((await look(id)).fate).toBe("unknown");
});

test("of doubts with large values, a store keeps the latest hundred", async () => {
  const { failMany, look } = table(10_000);
  const ids = await failMany(1_000, "IN_DOUBT", 1 << 20);
  const fates = await Promise.all(ids.map(async (id) => (await look(id)).fate));
  expect(fates).toEqual([...Array(900).fill("unknown"), ...Array(100).fill("inDoubt")]);
});

test("an id of the SDK tells any store when its operation began, and another id tells nothing", async () => {
  const id = await table(10).fail("IN_DOUBT");
  expect((await table(10).look(id)).unknownSinceMs).toBe(1_800_000_000_123);
  expect((await table(10).look("5a".repeat(16))).unknownSinceMs).toBeUndefined();
});

test("a write that was done before a drop is not taken for one of the new bucket", async () => {
  const { sender, fail, look } = table(10);
  const id = await fail("IN_DOUBT");
  (await look(id)).noteEnd();
  expect((await look(id)).fate).toBe("done");
  sender.generation++;
  expect((await look(id)).fate).toBe("unknown");
});
