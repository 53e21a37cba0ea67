import { expect, test } from "vitest";
import { CoterieError, type ErrorCode } from "../coterie-error.ts";
import type { Written } from "../result.ts";
import { Updates } from "./updates.ts";

const ID = "00".repeat(16);
const inTime = () => ({ timeoutMs: 500 });

/** An update whose writes end in this way, one after the other. Each decision is the number of decisions so far. */
function scripted(...ends: readonly (ErrorCode | undefined)[]) {
  const updates = new Updates<number>();
  const told = { decided: 0, written: [] as number[] };
  const run = (options = {}, left = inTime, key = "k") =>
    updates.run(
      key,
      options,
      left,
      async () => ++told.decided,
      async (decision) => {
        const code = ends[told.written.push(decision) - 1];
        if (code !== undefined) throw new CoterieError(code, "scripted", { operationId: ID });
        return { operationId: ID } as Written;
      },
    );
  return { told, run };
}

test("an update that was refused is tried again, a bounded number of times", async () => {
  const { told, run } = scripted("UNAVAILABLE", "UNAVAILABLE", "UNAVAILABLE");
  await expect(run({ retries: 2 })).rejects.toMatchObject({ code: "UNAVAILABLE" });
  expect(told.written).toEqual([1, 2, 3]);
});

test("no attempt begins when the time of the update is over", async () => {
  const { told, run } = scripted("UNAVAILABLE", "UNAVAILABLE", "UNAVAILABLE");
  const left = () => ({ timeoutMs: told.decided === 2 ? 1 : 500 });
  await expect(run({}, left)).rejects.toMatchObject({ code: "UNAVAILABLE" });
  expect(told.decided).toBe(2);
});

test("an update that is in doubt is not applied again: it might count twice", async () => {
  const { told, run } = scripted("IN_DOUBT");
  await expect(run()).rejects.toMatchObject({ code: "IN_DOUBT" });
  expect(told.decided).toBe(1);
});

test("an update in doubt that is repeated by its operation id sends the same value again", async () => {
  const { told, run } = scripted("IN_DOUBT", "UNAVAILABLE", undefined, undefined);
  await expect(run()).rejects.toMatchObject({ operationId: ID });
  await expect(run({ operationId: ID })).rejects.toMatchObject({ code: "UNAVAILABLE" });
  await run({ operationId: ID.toUpperCase() });
  expect(told.written).toEqual([1, 1, 1]);
  await run();
  expect(told.written).toEqual([1, 1, 1, 2]);
});

test("an update of another key with the operation id of one in doubt is decided anew", async () => {
  const { told, run } = scripted("IN_DOUBT");
  await expect(run({ operationId: ID })).rejects.toMatchObject({ code: "IN_DOUBT" });
  await run({ operationId: ID }, inTime, "other");
  await run({ operationId: ID });
  expect(told.written).toEqual([1, 2, 1]);
});
