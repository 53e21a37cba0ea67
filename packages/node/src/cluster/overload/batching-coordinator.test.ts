import { VirtualTime } from "@coterie/core/testing";
import { encodeChanges } from "@coterie/data-types";
import type { GetOutcome, ReadRequest, WriteOutcome, WriteRequest } from "@coterie/quorum";
import { expect, test } from "vitest";
import { BatchingCoordinator } from "./batching-coordinator.ts";

const QUORUM = { count: undefined, level: undefined, strict: false };

/** Records what reaches the coordinator. Each call takes `takesMs`. */
function setUp(takesMs: number, rowBytes = 100) {
  const time = new VirtualTime();
  const writes: string[][] = [];
  const readsAtMs: number[] = [];
  const later = <T>(outcome: object): Promise<T> =>
    new Promise((resolve) => time.after(takesMs, () => resolve(outcome as T)));
  const coordinator = {
    write(request: WriteRequest): Promise<WriteOutcome> {
      const all = [request, ...(request.furtherUpdates ?? [])];
      writes.push(all.map(({ operationId }) => operationId));
      return later({ type: "ok", rowBytes, updates: all.map(() => ({ type: "ok" })) });
    },
    get(): Promise<GetOutcome> {
      readsAtMs.push(time.monotonicMs() - startMs);
      return later({ type: "ok", versions: new Uint8Array(rowBytes) });
    },
  };
  const startMs = time.monotonicMs();
  const batching = new BatchingCoordinator(coordinator, time, time);
  const common = {
    rowKey: Uint8Array.of(1),
    bucket: { mode: "types", n: 3, r: 2, w: 2 },
    consistency: QUORUM,
    deadlineMs: startMs + 5_000,
  };
  /** As `CoordinatorAdapter` does it. */
  const write = async (
    operationId: string,
    fields: Partial<WriteRequest> = {},
  ): Promise<WriteOutcome> => {
    const value = encodeChanges([]);
    const asked = { ...common, operationId, isUpdate: true, value, ...fields } as WriteRequest;
    const outcome = await (batching.takesWrite(asked) ? batching : coordinator).write(asked);
    batching.noteSize(asked.rowKey, rowBytes);
    return outcome;
  };
  const get = (): Promise<GetOutcome> => batching.get(common as unknown as ReadRequest);
  return { time, startMs, writes, readsAtMs, write, get };
}

test("updates that arrive during a write of their row become few writes of bounded size", async () => {
  const { time, writes, write } = setUp(10);
  for (let i = 0; i < 1_100; i++) void write(`${i}`);
  await time.run(100);
  expect(writes.map(({ length }) => length)).toEqual([1, 512, 512, 75]);
});

test("an update of another row, quorum or era neither waits nor joins the batch", () => {
  const { writes, write } = setUp(10);
  void write("a");
  void write("waits");
  void write("row", { rowKey: Uint8Array.of(2) });
  void write("quorum", { consistency: { ...QUORUM, count: 3 } });
  void write("era", { era: { swept: 1, lastClosed: 1 } });
  expect(writes).toEqual([["a"], ["row"], ["quorum"], ["era"]]);
});

test("an update fails unsent if its deadline passes in the queue, and is in doubt if it passes later", async () => {
  const { time, startMs, writes, write } = setUp(100);
  const outcomes = Promise.all([
    write("a"),
    write("b", { deadlineMs: startMs + 50 }),
    write("c", { deadlineMs: startMs + 150 }),
    write("d"),
  ]);
  await time.run(300);
  expect(await outcomes).toMatchObject([
    { type: "ok" },
    { type: "failed" },
    { type: "inDoubt", operationId: "c" },
    { type: "ok" },
  ]);
  expect(writes).toEqual([["a"], ["c", "d"]]);
});

test("a write that hangs does not hold up its queue until its deadline", async () => {
  const { time, writes, write } = setUp(5_000);
  void write("a");
  void write("b");
  await time.run(2_500);
  expect(writes).toEqual([["a"], ["b"]]);
});

test.each([
  [100, 50],
  [1 << 20, 3],
])(
  "in a row of %d bytes, %d of 50 small puts start within two write times",
  async (rowBytes, started) => {
    const { time, writes, write } = setUp(10, rowBytes);
    void write("first", { isUpdate: false });
    await time.run(20);
    for (let i = 0; i < 50; i++) void write(`${i}`, { isUpdate: false });
    await time.run(15);
    expect(writes.slice(1)).toHaveLength(started);
  },
);

test("gets share a read that is sent after they have begun", async () => {
  const { time, readsAtMs, get } = setUp(10);
  for (let i = 0; i < 100; i++) void get();
  await time.run(50);
  expect(readsAtMs).toEqual([0, 10]);
});
