import { create } from "@bufbuild/protobuf";
import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import {
  ChangeSchema,
  Error_Code,
  type UpdateRequest,
  UpdateRequestSchema,
  type UpdateResponse,
  UpdateResponseSchema,
} from "@coterie/wire";
import { expect, test } from "vitest";
import { type Failure, failure } from "../../local/wire/failure.ts";
import { Tallies } from "./tallies.ts";
import type { Send, TallyWrite } from "./tally-write.ts";

const ROW = Uint8Array.of(1);
const WRITTEN = create(UpdateResponseSchema);

/** Tallies whose writes are answered by the test, one after the other. */
function begin() {
  const time = new VirtualTime();
  const tallies = new Tallies(time, time, new SeededRandom(1));
  const sent: {
    text: string;
    context: Uint8Array;
    answer: (answer: UpdateResponse | Failure) => void;
  }[] = [];
  const send = (request: UpdateRequest): Promise<UpdateResponse | Failure> =>
    new Promise((answer) => {
      const [series, ...numbers] = String(request.changes.at(-1)?.act.value).split(":");
      const text = `${series!.slice(0, 4)} ${numbers.join(" ")}`;
      sent.push({ text, answer, context: request.context });
    });
  const deadlines: number[] = [];
  const count = (value: number, path: string[] = [], deadlineMs = 1_000) => {
    const change = create(ChangeSchema, { path, act: { case: "increment", value } });
    const request = create(UpdateRequestSchema, { changes: [change] });
    return tallies.count(ROW, request, deadlineMs, (counted) => {
      deadlines.push(deadlineMs);
      return send(counted);
    });
  };
  return { time, sent, deadlines, count };
}

test("increments that arrive during a write go into the next one together", async () => {
  const { sent, count } = begin();
  const first = count(1);
  const others = [count(2), count(3), count(4)];
  expect(sent).toHaveLength(1);
  sent[0]!.answer(WRITTEN);
  expect(await first).toBe(WRITTEN);
  expect(sent).toHaveLength(2);
  sent[1]!.answer(WRITTEN);
  expect(await Promise.all(others)).toEqual([WRITTEN, WRITTEN, WRITTEN]);
  const [series] = sent[0]!.text.split(" ");
  expect(sent.map(({ text }) => text)).toEqual([`${series} 1 1`, `${series} 2 10`]);
});

test("what was certainly not written is not in the next total", async () => {
  const { sent, count } = begin();
  const first = count(2);
  sent[0]!.answer(WRITTEN);
  await first;
  const refused = count(5);
  sent[1]!.answer(failure(Error_Code.UNAVAILABLE, "nobody there"));
  expect(await refused).toMatchObject({ message: "nobody there" });
  void count(1);
  expect(sent[2]!.text).toBe(`${sent[0]!.text.split(" ")[0]} 3 3`);
});

test("after a write in doubt, a new tally begins", async () => {
  const { sent, count } = begin();
  const doubtful = count(5);
  sent[0]!.answer(failure(Error_Code.IN_DOUBT, "who knows"));
  await doubtful;
  void count(1);
  const [before, after] = sent.map(({ text }) => text.split(" "));
  expect(after!.slice(1)).toEqual(["2", "1"]);
  expect(after![0]).not.toBe(before![0]);
});

test("writes in doubt that are confirmed later leave no more than two series, and all count once", async () => {
  const time = new VirtualTime();
  const tallies = new Tallies(time, time, new SeededRandom(1));
  const totals = new Map<string, number>();
  const storing =
    (answer: UpdateResponse | Failure) =>
    async ({ changes }: UpdateRequest) => {
      const [series, , total] = String(changes[0]!.act.value).split(":");
      totals.set(series!, Number(total));
      return answer;
    };
  const request = create(UpdateRequestSchema, {
    changes: [{ act: { case: "increment", value: 1 } }],
  });
  const inDoubt = storing(failure(Error_Code.IN_DOUBT, "who knows"));
  for (let turn = 0; turn < 10; turn++) {
    let write!: TallyWrite;
    await tallies.count(ROW, request, 1_000, inDoubt, undefined, (each) => {
      write = each;
    });
    await write.confirm(inDoubt);
    await tallies.count(ROW, request, 1_000, storing(WRITTEN));
    await Promise.all([write.confirm(storing(WRITTEN)), write.confirm(storing(WRITTEN))]);
  }
  expect(totals.size).toBe(2);
  expect([...totals.values()].reduce((sum, total) => sum + total)).toBe(20);
});

test("an increment whose time is over when its turn comes is not counted", async () => {
  const { time, sent, count } = begin();
  void count(1);
  const late = count(2);
  time.advance(1_000);
  sent[0]!.answer(WRITTEN);
  expect(await late).toMatchObject({ code: Error_Code.UNAVAILABLE });
  expect(sent).toHaveLength(1);
});

test("each increment has its answer at its own deadline, also if the write takes longer", async () => {
  const { time, sent, count } = begin();
  const patient = count(1, [], 60_000);
  const waiting = count(2, [], 2_000);
  await time.run(2_000);
  expect(await waiting).toMatchObject({ code: Error_Code.UNAVAILABLE });
  const [hasty, other] = [count(3, [], 4_000), count(4, [], 60_000)];
  sent[0]!.answer(WRITTEN);
  expect(await patient).toBe(WRITTEN);
  expect(sent).toHaveLength(2);
  await time.run(2_000);
  expect(await hasty).toMatchObject({ code: Error_Code.IN_DOUBT });
  // The tally is being written, so the next one waits for it.
  const next = count(5, [], 60_000);
  expect(sent).toHaveLength(2);
  sent[1]!.answer(WRITTEN);
  expect(await other).toBe(WRITTEN);
  sent[2]!.answer(WRITTEN);
  expect(await next).toBe(WRITTEN);
  expect(sent.map(({ text }) => text.split(" ").at(-1))).toEqual(["1", "8", "13"]);
});

test("a write for several increments has the time of the most patient one", async () => {
  const { sent, deadlines, count } = begin();
  void count(1);
  void count(2, [], 500);
  void count(3, [], 900);
  sent[0]!.answer(WRITTEN);
  await expect.poll(() => deadlines).toEqual([1_000, 900]);
});

test("a wrong increment fails alone", async () => {
  const { sent, count } = begin();
  const first = count(1);
  const right = count(2, ["likes"]);
  const wrong = count(3, ["title"]);
  sent[0]!.answer(WRITTEN);
  await first;
  const refusal = failure(Error_Code.INVALID, "the field title is a register");
  sent[1]!.answer(refusal);
  await expect.poll(() => sent.length).toBe(3);
  sent[2]!.answer(WRITTEN);
  expect(await right).toBe(WRITTEN);
  await expect.poll(() => sent.length).toBe(4);
  sent[3]!.answer(refusal);
  expect(await wrong).toBe(refusal);
  expect(sent[2]!.text.split(" ").at(-1)).toBe("2");
});

test("no number of windows ends the series of a counter that does not expire", async () => {
  const time = new VirtualTime();
  const tallies = new Tallies(time, time, new SeededRandom(1), 10);
  const written: unknown[] = [];
  const windows = Array.from({ length: 100 }, (_, at) => at + 1);
  for (const expiresAtMs of [undefined, ...windows, undefined]) {
    const change = create(ChangeSchema, { expiresAtMs, act: { case: "increment", value: 1 } });
    const request = create(UpdateRequestSchema, { changes: [change] });
    await tallies.count(ROW, request, 1_000, async ({ changes }) => {
      written.push(changes[0]!.act.value);
      return WRITTEN;
    });
  }
  expect(written.at(-1)).toMatch(/:102:2$/);
});

test("a write in doubt is sent again in the era of its first attempt", async () => {
  const time = new VirtualTime();
  const tallies = new Tallies(time, time, new SeededRandom(1));
  const request = create(UpdateRequestSchema, {
    changes: [{ act: { case: "increment", value: 1 } }],
  });
  const eras: unknown[] = [];
  const send: Send = async (_, era) => {
    eras.push(era);
    return failure(Error_Code.IN_DOUBT, "who knows");
  };
  const writes: TallyWrite[] = [];
  const era = { swept: 7, lastClosed: 7 };
  await tallies.count(ROW, request, 1_000, send, era, (write) => writes.push(write));
  await writes[0]!.confirm(send);
  expect(eras).toEqual([era, era]);
});
