import { create } from "@bufbuild/protobuf";
import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { Error_Code, UpdateRequestSchema, UpdateResponseSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { RecentIncrements } from "./recent-increments.ts";
import { Tallies } from "./tallies.ts";

test("a forgotten call from the future counts once, and leaves the repeats of others alone", async () => {
  let nowMs = 0;
  let writes = 0;
  const clock = { monotonicMs: () => nowMs };
  const startId = Uint8Array.of(7);
  const recent = new RecentIncrements(
    clock,
    startId,
    new Tallies(clock, new VirtualTime(), new SeededRandom(1)),
  );
  const count = (id: number, monotonicMs: number, retry: boolean) => {
    const request = create(UpdateRequestSchema, {
      changes: [{ act: { case: "increment", value: 1 } }],
      operationId: Uint8Array.of(id),
      countedBy: { startId, monotonicMs },
      retry,
    });
    return recent.count(Uint8Array.of(1), request, nowMs + 1_000, async () => {
      writes++;
      return create(UpdateResponseSchema);
    });
  };
  await count(1, 1e9, false);
  nowMs = 100_000;
  await count(2, nowMs, true);
  expect(writes).toBe(2);
  nowMs = 1e9;
  expect(await count(1, 1e9, true)).toMatchObject({ code: Error_Code.IN_DOUBT });
  expect(writes).toBe(2);
});
