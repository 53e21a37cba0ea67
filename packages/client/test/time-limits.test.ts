import { Error_Code } from "@coterie/wire";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ModelRegisters } from "./model-registers.ts";
import { obey, refuse, type Script, ScriptedCluster } from "./scripted-cluster.ts";

let cluster: ScriptedCluster;
const script = (each: Script): void => {
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, each);
};

beforeEach(async () => {
  cluster = new ScriptedCluster();
  await cluster.open();
});
afterEach(() => cluster.store.close());

test("a write that reads first has one time limit for both", async () => {
  script((call) =>
    call.body.case === "get"
      ? new Promise((resolve) => cluster.time.after(400, () => resolve(obey(call)!)))
      : undefined,
  );
  const notes = cluster.store.bucket<string>("notes", { merge: (a) => a });
  for (const call of [
    () => notes.put("k", "v", { timeoutMs: 500 }),
    () => notes.delete("k", { timeoutMs: 500 }),
  ]) {
    const { result, tookMs } = await cluster.outcome(call());
    expect(result).toMatchObject({ code: "IN_DOUBT" });
    expect(tookMs).toBeLessThan(520);
  }
});

test("a large write that full nodes have refused is not sent again when its answer would come too late", async () => {
  script((call) => {
    if (call.body.case !== "put") return obey(call);
    const refusal = refuse(Error_Code.OVERLOADED, { retryAfterMs: 100 });
    return new Promise((resolve) => cluster.time.after(280, () => resolve(refusal)));
  });
  const notes = cluster.store.bucket<string>("notes", { merge: (a) => a });
  const put = notes.put("k", "v".repeat(1_000_000), { timeoutMs: 1_000 });
  expect((await cluster.outcome(put)).result).toMatchObject({ code: "OVERLOADED", inDoubt: false });
});

test("the first use of a bucket ends with the time or the signal of the call, and the next call finds it", async () => {
  const answers: (() => void)[] = [];
  script((call) => {
    if (call.body.case !== "define") return obey(call);
    const { value } = call.body;
    return new Promise((resolve) => answers.push(() => resolve({ case: "define", value })));
  });
  const fresh = cluster.store.bucket<string>("fresh");
  const { result, tookMs } = await cluster.outcome(fresh.get("k", { timeoutMs: 300 }));
  expect(result).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
  expect(tookMs).toBeLessThan(320);
  const controller = new AbortController();
  const aborted = cluster.outcome(fresh.get("k", { signal: controller.signal }));
  cluster.time.after(100, () => controller.abort());
  expect(await aborted).toMatchObject({ result: { code: "ABORTED" }, tookMs: expect.any(Number) });
  const found = cluster.outcome(fresh.get("k"));
  for (const answer of answers) answer();
  expect((await found).result).toMatchObject({ kind: "absent" });
});

test("the first use of a bucket outlasts an outage for as long as the call may take", async () => {
  const beganMs = cluster.time.monotonicMs();
  script((call) => {
    if (call.body.case !== "define") return obey(call);
    const { value } = call.body;
    const isOut = cluster.time.monotonicMs() - beganMs < 12_000;
    return isOut ? refuse(Error_Code.UNAVAILABLE) : { case: "define", value };
  });
  const fresh = cluster.store.bucket<string>("fresh");
  const short = await cluster.outcome(fresh.get("k", { timeoutMs: 7_000 }));
  expect(short.result).toMatchObject({ code: "UNAVAILABLE" });
  expect(short.tookMs).toBeGreaterThan(6_500);
  expect(short.tookMs).toBeLessThanOrEqual(7_000);
  const { result } = await cluster.outcome(fresh.get("k", { timeoutMs: 40_000 }));
  expect(result).toMatchObject({ kind: "absent" });
});

test("a store that fails fast checks a bucket once", async () => {
  const hasty = new ScriptedCluster({ failFast: true });
  await hasty.open();
  for (const id of ["a", "b", "c"]) hasty.scripts.set(id, () => refuse(Error_Code.NOT_READY));
  const { result, tookMs } = await hasty.outcome(hasty.store.bucket("fresh").get("k"));
  expect(result).toMatchObject({ code: "UNAVAILABLE" });
  expect(tookMs).toBeLessThan(20);
  hasty.store.close();
});

test("an update that waits for its turn can be aborted, and the others go on", async () => {
  const notes = cluster.store.bucket<string>("notes", { merge: (a) => a });
  let go = (): void => {};
  const first = notes.update("k", () => new Promise((resolve) => (go = () => resolve("1"))));
  const controller = new AbortController();
  let hasRun = false;
  const second = notes.update(
    "k",
    () => {
      hasRun = true;
      return "2";
    },
    { signal: controller.signal },
  );
  const third = notes.update("k", () => "3");
  cluster.time.after(50, () => controller.abort());
  const { result, tookMs } = await cluster.outcome(second);
  expect(result).toMatchObject({ code: "ABORTED", inDoubt: false });
  expect(tookMs).toBeLessThan(60);
  go();
  expect((await cluster.outcome(Promise.all([first, third]))).result).toHaveLength(2);
  expect(hasRun).toBe(false);
});

test.each(["notes", "accounts"])(
  "an update within the function of another one of the same key fails soon and says why (%s)",
  async (name) => {
    const registers = new ModelRegisters();
    script((call) => (name === "notes" ? obey(call) : registers.answer(call)));
    const { store } = cluster;
    const bucket =
      name === "notes"
        ? store.bucket<number>(name, { merge: Math.max })
        : store.bucket<number>(name, { mode: "linearizable" });
    const nested = (key: string) =>
      bucket.update("k", async (value = 0) => {
        await bucket.get("k");
        await bucket.update("between", async (other = 0) => {
          await bucket.update(key, () => 1);
          return other + 1;
        });
        return value + 1;
      });
    const { result, tookMs } = await cluster.outcome<unknown>(nested("k"));
    expect(result).toMatchObject({ code: "INVALID", inDoubt: false });
    expect((result as Error).message).toContain(
      "in the function of another one, and for 4 s each has waited",
    );
    expect(tookMs).toBeLessThan(4_100);
    expect((await cluster.outcome<unknown>(nested("other"))).result).toMatchObject({
      kind: "written",
    });
  },
);

test("an update that the function of another one calls and does not wait for comes after it", async () => {
  const notes = cluster.store.bucket<string>("notes", { merge: (a) => a });
  let later: Promise<unknown> | undefined;
  const change = (): string => {
    later = notes.update("k", () => "2");
    return "1";
  };
  expect((await cluster.outcome(notes.update("k", change))).result).toMatchObject({
    kind: "written",
  });
  expect((await cluster.outcome(later!)).result).toMatchObject({ kind: "written" });
});

test("what the function of an update has started can update the key when the function has ended", async () => {
  const notes = cluster.store.bucket<string>("notes", { merge: (a) => a });
  let later: Promise<unknown> | undefined;
  const change = (): string => {
    later = new Promise((resolve) => cluster.time.after(100, () => resolve(undefined))).then(() =>
      notes.update("k", () => "2"),
    );
    return "1";
  };
  await cluster.outcome(notes.update("k", change));
  // Another function runs meanwhile.
  notes.update("other", () => new Promise(() => {})).catch(() => {});
  expect((await cluster.outcome(later!)).result).toMatchObject({ kind: "written" });
});

test("an update of a linearizable key does not wait for its turn for longer than its time", async () => {
  const registers = new ModelRegisters();
  script((call) => registers.answer(call));
  const accounts = cluster.store.bucket<number>("accounts", { mode: "linearizable" });
  accounts.update("alice", () => new Promise(() => {})).catch(() => {});
  const { result, tookMs } = await cluster.outcome(
    accounts.update("alice", () => 1, { timeoutMs: 500 }),
  );
  expect(result).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
  expect(tookMs).toBeLessThan(520);
});

test("an update of a linearizable key that was given up is not carried out when its turn comes", async () => {
  const registers = new ModelRegisters();
  script((call) => registers.answer(call));
  const accounts = cluster.store.bucket<number>("accounts", { mode: "linearizable" });
  let go = (): void => {};
  const first = accounts.update("alice", () => new Promise((resolve) => (go = () => resolve(1))));
  let hasRun = false;
  const change = () => {
    hasRun = true;
    return 2;
  };
  const second = accounts.update("alice", change, { timeoutMs: 500 });
  expect((await cluster.outcome(second)).result).toMatchObject({ code: "UNAVAILABLE" });
  go();
  await cluster.outcome(first);
  await cluster.outcome(accounts.update("alice", (balance) => balance));
  expect(hasRun).toBe(false);
});

test("the first write of a linearizable key has one time limit for its read and its write", async () => {
  const registers = new ModelRegisters();
  const takesMs: Record<string, number> = { get: 400, put: 5_000 };
  script(
    (call) =>
      new Promise((resolve) => {
        const answer = () => resolve(registers.answer(call)!);
        cluster.time.after(takesMs[call.body.case!] ?? 0, answer);
      }),
  );
  const accounts = cluster.store.bucket<number>("accounts", { mode: "linearizable" });
  const { result, tookMs } = await cluster.outcome(accounts.put("alice", 1, { timeoutMs: 500 }));
  expect(result).toMatchObject({ code: "IN_DOUBT" });
  expect(tookMs).toBeLessThan(520);
});

test("nobody is told an old list of buckets when no node answers", async () => {
  const { result } = await cluster.outcome(cluster.store.buckets());
  expect(result).toContainEqual(expect.objectContaining({ name: "notes" }));
  for (const id of ["a", "b", "c"]) cluster.stop(id);
  expect((await cluster.outcome(cluster.store.buckets())).result).toMatchObject({
    code: "UNAVAILABLE",
  });
});

test.each([
  { message: "retry", answerMs: 100, timeoutMs: 240, sent: 2 },
  { message: "hedge", answerMs: 260, timeoutMs: 290, sent: 1 },
])(
  "a write that is refused is not left in doubt by a $message at the last moment",
  async ({ answerMs, timeoutMs, sent }) => {
    const refusal = refuse(Error_Code.UNAVAILABLE);
    script(() => new Promise((resolve) => cluster.time.after(answerMs, () => resolve(refusal))));
    const notes = cluster.store.bucket<string>("notes");
    const put = notes.put("k", "v", { context: new Uint8Array() }, { timeoutMs });
    const { result } = await cluster.outcome(put);
    expect(result).toMatchObject({ code: "UNAVAILABLE", inDoubt: false });
    expect(cluster.asked).toHaveLength(sent);
  },
);

test("a write that is in doubt already is repeated until the last moment", async () => {
  const doubt = refuse(Error_Code.IN_DOUBT);
  script((call, nth) =>
    nth > 1 ? obey(call) : new Promise((resolve) => cluster.time.after(180, () => resolve(doubt))),
  );
  const notes = cluster.store.bucket<string>("notes");
  const put = notes.put("k", "v", { context: new Uint8Array() }, { timeoutMs: 200 });
  expect((await cluster.outcome(put)).result).toMatchObject({ kind: "written" });
});

test("an update that other writers always outrun is not left in doubt at the last moment", async () => {
  const registers = new ModelRegisters();
  const mismatch = refuse(Error_Code.VERSION_MISMATCH);
  script((call) =>
    call.body.case === "put"
      ? new Promise((resolve) => cluster.time.after(90, () => resolve(mismatch)))
      : registers.answer(call),
  );
  const accounts = cluster.store.bucket<number>("accounts", { mode: "linearizable" });
  const { result } = await cluster.outcome(accounts.update("alice", () => 1, { timeoutMs: 450 }));
  expect(result).toMatchObject({ inDoubt: false, cause: { code: "VERSION_MISMATCH" } });
});
