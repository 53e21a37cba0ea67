import { CoterieError, type RawBucket, type RawRead, type Written } from "@coterie/client";
import { CallQueue } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { expect, test, vi } from "vitest";
import { readLines } from "../shared/input/read-lines.ts";
import { ContestedKeys } from "../shared/transfer/contested-keys.ts";
import { BEGINNING } from "./checkpoint.ts";
import { type ImportOptions, importLines, type LineOutcome } from "./import-lines.ts";

type Effect = Written["effect"];

/** Imports exported lines. For each line there is a list with the result of each of its values. */
async function outcomes(...lines: readonly (readonly (Effect | CoterieError)[])[]) {
  const script = lines.flat();
  const bucket = {
    name: "b",
    put: async () => {
      const next = script.shift();
      if (next instanceof CoterieError) throw next;
      return { effect: next };
    },
  } as unknown as RawBucket;
  const text = lines
    .map((values, index) => ({ key: `k${index}`, values: values.map(String), context: "" }))
    .map((line) => JSON.stringify(line))
    .join("\n");
  const chunks = (async function* () {
    yield encodeUtf8(text);
  })();
  const options = {
    bucket,
    shape: undefined,
    ttlMs: undefined,
    clusterTime: async () => Date.now(),
    replace: false,
    mode: undefined,
    contested: new ContestedKeys(),
    write: {},
    concurrency: 1,
    queue: new CallQueue(),
    prepare: async () => {},
  };
  const told: string[] = [];
  for await (const { type, inDoubt, detail, progress } of importLines(
    readLines(chunks, { offset: 0, number: 1 }),
    BEGINNING,
    options,
  )) {
    const part = /^\d of its \d/.exec(detail)?.[0] ?? "";
    told.push(
      `${type}${inDoubt ? " in doubt" : ""}, ${progress.lines} behind${part && `, ${part}`}`,
    );
  }
  return told;
}

const error = (code: "INVALID" | "UNAVAILABLE" | "IN_DOUBT") => new CoterieError(code, "scripted");

test("a refused line is skipped, and the next run continues at a line that failed or is in doubt", async () => {
  expect(await outcomes([undefined], [error("INVALID")], [undefined])).toEqual([
    "written, 1 behind",
    "malformed, 2 behind",
    "written, 3 behind",
  ]);
  expect(await outcomes([undefined], [error("UNAVAILABLE")], [undefined])).toEqual([
    "written, 1 behind",
    "failed, 1 behind",
    "written, 1 behind",
  ]);
  expect(await outcomes([error("IN_DOUBT")])).toEqual(["failed in doubt, 0 behind"]);
});

test("a record that this import has certainly not written has failed, whatever an earlier import did", async () => {
  const told = async (code: "UNAVAILABLE" | "FORBIDDEN") => {
    const cause = new CoterieError(code, "scripted");
    const put = () => Promise.reject(new CoterieError("IN_DOUBT", "call again", { cause }));
    const outcomes = await outcomesOf(each('{"id":"a"}'), put);
    return outcomes.map(({ type, inDoubt, detail }) => ({ type, inDoubt, detail }));
  };
  const failed = { type: "failed", inDoubt: false };
  expect(await told("UNAVAILABLE")).toEqual([
    { ...failed, detail: "scripted. An earlier import may have written it" },
  ]);
  expect(await told("FORBIDDEN")).toEqual([{ ...failed, detail: "scripted" }]);
});

test.each([
  [undefined, { type: "written", inDoubt: false }],
  [error("UNAVAILABLE"), { type: "failed", inDoubt: true }],
])(
  "a write that runs out of time while others succeed is repeated with its operation id: %#",
  async (second, outcome) => {
    let nowMs = 0;
    const queue = new CallQueue({
      timeoutMs: 1_000,
      monotonicMs: () => nowMs,
      pause: async () => {},
      movesUntilMs: () => 0,
      spareCalls: () => 0,
      answers: {},
    });
    const ids: unknown[] = [];
    const put = async (...args: Parameters<RawBucket["put"]>) => {
      if (ids.push(args[3]?.operationId) > 1)
        return second ? Promise.reject(second) : ({} as never);
      nowMs += 1_000;
      await queue.run(async () => {});
      throw error("IN_DOUBT");
    };
    expect(await outcomesOf(each('{"id":"a"}'), put, { queue })).toMatchObject([outcome]);
    expect(ids).toEqual([expect.any(String), ids[0]]);
  },
);

test("if the last values of a line fail, the report says how many were written", async () => {
  expect(await outcomes([undefined, error("INVALID")])).toEqual([
    "malformed, 1 behind, 1 of its 2",
  ]);
  expect(await outcomes([undefined, error("UNAVAILABLE")])).toEqual([
    "failed, 0 behind, 1 of its 2",
  ]);
});

test("the effect that a node reports for a write decides what is reported for the record, and nodes of an earlier release report none", async () => {
  expect(await outcomes(["written"], ["unchanged"], ["superseded"], [undefined])).toEqual([
    "written, 1 behind",
    "unchanged, 2 behind",
    "skipped, 3 behind",
    "written, 4 behind",
  ]);
  expect(await outcomes(["unchanged", "written"], ["superseded", "unchanged"])).toEqual([
    "written, 1 behind",
    "skipped, 2 behind",
  ]);
});

/** Imports objects with an `id`, and returns only the types of the outcomes. `put` answers each write. */
async function importObjects(...args: Parameters<typeof outcomesOf>): Promise<string[]> {
  return (await outcomesOf(...args)).map(({ type }) => type);
}

async function outcomesOf(
  lines: AsyncIterable<string>,
  put: RawBucket["put"],
  more: Partial<ImportOptions> = {},
): Promise<LineOutcome[]> {
  const bucket = { name: "b", isLinearizable: false, put } as RawBucket;
  const options = {
    bucket,
    shape: { keyFields: ["id"], keySeparator: "/", valueField: undefined },
    ttlMs: undefined,
    clusterTime: async () => Date.now(),
    replace: false,
    mode: undefined,
    contested: new ContestedKeys(),
    write: {},
    concurrency: 8,
    queue: new CallQueue(),
    prepare: async () => {},
    ...more,
  };
  const chunks = (async function* () {
    for await (const line of lines) yield encodeUtf8(`${line}\n`);
  })();
  const found: LineOutcome[] = [];
  const read = readLines(chunks, { offset: 0, number: 1 });
  for await (const outcome of importLines(read, BEGINNING, options)) found.push(outcome);
  return found;
}

async function* each(...lines: readonly string[]): AsyncGenerator<string> {
  yield* lines;
}

test("records of one key are written in the order of the file, and do not hold up others", async () => {
  const events: string[] = [];
  const waiting: (() => void)[] = [];
  const put: RawBucket["put"] = async (key, { bytes }, basis) => {
    const { n } = JSON.parse(Buffer.from(bytes).toString());
    const after = basis === "unseen" ? "" : Buffer.from(basis.context).toString();
    events.push(`${key}${n} after "${after}"`);
    if (key === "a") await new Promise<void>((resolve) => waiting.push(resolve));
    return { context: encodeUtf8(`${key}${n}`) } as Written;
  };
  const lines = each('{"id":"a","n":1}', '{"id":"a","n":2}', '{"id":"b","n":3}');
  // A user who may only write.
  const get = () => Promise.reject(new CoterieError("FORBIDDEN", "scripted"));
  const bucket = { name: "b", isLinearizable: false, get, put } as unknown as RawBucket;
  const types = importObjects(lines, put, { bucket, mode: "lww", replace: true });
  await vi.waitFor(() => expect(events).toEqual(['a1 after ""', 'b3 after ""']));
  waiting.shift()!();
  // With the context of the first write, the second one is later, whatever the clocks of the nodes say.
  await vi.waitFor(() => expect(events.at(-1)).toBe('a2 after "a1"'));
  waiting.shift()!();
  expect(await types).toEqual(["written", "replacing", "written"]);
});

test("after a record that failed, later ones of its key are not written, so that a repeated import keeps the order", async () => {
  const written: string[] = [];
  const put: RawBucket["put"] = async (_key, { bytes }) => {
    const text = Buffer.from(bytes).toString();
    if (text.includes('"n":1')) throw error("UNAVAILABLE");
    if (text.includes('"n":2')) throw error("INVALID");
    written.push(text);
    return { effect: "written" } as Written;
  };
  const lines = ['{"id":"a","n":1}', '{"id":"b","n":2}', '{"id":"a","n":3}', '{"id":"b","n":4}'];
  expect(await importObjects(each(...lines), put)).toEqual([
    "failed",
    "malformed",
    "failed",
    "written",
  ]);
  expect(written).toEqual(['{"id":"b","n":4}']);
});

test("where the last write wins, a key that only stand-ins call absent is not written", async () => {
  const put: RawBucket["put"] = async () => ({ effect: "written" }) as Written;
  const answeredBy = (primaries: number) => {
    const receipt = { primaries, required: 2, intersects: primaries === 2 };
    const get = async () => ({ siblings: [], context: new Uint8Array(0), receipt });
    const bucket = { name: "b", isLinearizable: false, get, put } as unknown as RawBucket;
    return importObjects(each('{"id":"a"}'), put, { bucket, mode: "lww" });
  };
  expect([await answeredBy(1), await answeredBy(2)]).toEqual([["failed"], ["written"]]);
});

test("where the last write wins, a repeated key is skipped even if the read misses the earlier record", async () => {
  const put: RawBucket["put"] = async () => ({ effect: "written" }) as Written;
  const receipt = { primaries: 1, required: 1, intersects: false };
  const get = async () => ({ siblings: [], context: new Uint8Array(0), receipt });
  const bucket = { name: "b", isLinearizable: false, get, put } as unknown as RawBucket;
  const lines = each('{"id":"a","n":1}', '{"id":"a","n":2}');
  expect(await importObjects(lines, put, { bucket, mode: "lww" })).toEqual(["written", "skipped"]);
});

test("where siblings are kept, a record does not replace the one before it", async () => {
  const bases: number[] = [];
  const put: RawBucket["put"] = async (_key, _value, basis) => {
    bases.push(basis === "unseen" ? 0 : basis.context.length);
    return { context: encodeUtf8("seen") } as Written;
  };
  await importObjects(each('{"id":"a","n":1}', '{"id":"a","n":2}'), put);
  expect(bases).toEqual([0, 0]);
});

test("the time to live counts from the write, and not from the begin of the import", async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: 0 });
  try {
    const written: unknown[] = [];
    let onWritten = (): void => {};
    const firstWrite = new Promise<void>((resolve) => {
      onWritten = resolve;
    });
    const put: RawBucket["put"] = async (_key, _value, _basis, options) => {
      written.push(options?.ttlMs, options?.operationId);
      onWritten();
      return { effect: "written" } as Written;
    };
    const line = '{"id":"a"}';
    const lines = (async function* () {
      yield line;
      await firstWrite;
      vi.setSystemTime(7_200_000);
      yield '{"id":"b"}';
    })();
    expect(await importObjects(lines, put, { ttlMs: 3_600_000 })).toEqual(["written", "written"]);
    expect(written.filter((_, index) => index % 2 === 0)).toEqual([3_600_000, 3_600_000]);
    // Later, the same record is the same write.
    await importObjects(each(line), put, { ttlMs: 3_600_000 });
    expect(written.at(-1)).toBe(written[1]);
  } finally {
    vi.useRealTimers();
  }
});

test("a record is left out only if it has expired by the time of the cluster", async () => {
  const put: RawBucket["put"] = async () => ({ effect: "written" }) as Written;
  const exported = (ms: number) =>
    `{"key":"k${ms}","values":[1],"expiresAtMs":[${ms}],"context":""}`;
  const more = { shape: undefined, clusterTime: async () => 5_000 };
  expect(await importObjects(each(exported(4_000)), put, more)).toEqual(["expired"]);
  expect(await importObjects(each(exported(6_000)), put, more)).toEqual(["written"]);
});

test("with replace, a value that expires at another time than this import asks for is written again", async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: 1_000 });
  try {
    const hourMs = 3_600_000;
    /** Whether the record is written over the same value, and when it expires then. */
    const replaced = async (
      line: string,
      thereUntilMs: number | undefined,
      more: Partial<ImportOptions>,
      isLinearizable: boolean,
    ): Promise<string> => {
      const there = {
        bytes: encodeUtf8('{"id":"a"}'),
        encoding: "json",
        expiresAtMs: thereUntilMs,
      };
      const get = async () => ({ siblings: [there], context: new Uint8Array(0), version: 1 });
      let expiry = "";
      const put: RawBucket["put"] = async (_key, _value, _basis, options) => {
        expiry = options?.ttlMs ? ` for ${options.ttlMs}` : ` until ${options?.expiresAtMs}`;
        return { effect: "written" } as Written;
      };
      const bucket = { name: "b", isLinearizable, get, put } as unknown as RawBucket;
      const types = await importObjects(each(line), put, { bucket, replace: true, ...more });
      return types.join() + expiry;
    };
    const exported = (expiresAtMs: number | null) =>
      `{"key":"a","values":[{"id":"a"}],"expiresAtMs":[${expiresAtMs}],"context":""}`;
    for (const isLinearizable of [false, true]) {
      const object = (untilMs: number | undefined, ttlMs: number | undefined) =>
        replaced('{"id":"a"}', untilMs, { ttlMs }, isLinearizable);
      expect(await object(undefined, undefined)).toBe("unchanged");
      expect(await object(undefined, hourMs)).toBe("written for 3600000");
      expect(await object(2_000, hourMs)).toBe("written for 3600000");
      expect(await object(2_000, undefined)).toBe("written until undefined");
      const record = (untilMs: number | undefined, ownMs: number | null) =>
        replaced(exported(ownMs), untilMs, { shape: undefined }, isLinearizable);
      expect(await record(5_000, 5_000)).toBe("unchanged");
      expect(await record(2_000, 5_000)).toBe("written until 5000");
      expect(await record(2_000, null)).toBe("written until undefined");
    }
  } finally {
    vi.useRealTimers();
  }
});

test("a text is replaced by the JSON value that has the same bytes", async () => {
  const replaced = async (encoding: string): Promise<string[]> => {
    const there = { bytes: encodeUtf8('{"id":"a"}'), encoding };
    const get = async () => ({ siblings: [there], context: new Uint8Array(0) });
    const put: RawBucket["put"] = async () => ({ effect: "written" }) as Written;
    const bucket = { name: "b", isLinearizable: false, get, put } as unknown as RawBucket;
    return importObjects(each('{"id":"a"}'), put, { bucket, replace: true });
  };
  expect(await replaced("json")).toEqual(["unchanged"]);
  expect(await replaced("utf8")).toEqual(["written"]);
});

test("the read that decides what is written asks for as many replicas as the bucket and the write need, and can be met", async () => {
  const readWith = async (write: ImportOptions["write"], readNumbers: RawBucket["readNumbers"]) => {
    const reads: unknown[] = [];
    const get: RawBucket["get"] = async (_key, options) => {
      reads.push(options);
      return { siblings: [], context: new Uint8Array(0) } as unknown as RawRead;
    };
    const put: RawBucket["put"] = async () => ({ effect: "written" }) as Written;
    const bucket = { name: "b", isLinearizable: false, readNumbers, get, put } as RawBucket;
    const more = { bucket, write: { timeoutMs: 5, ...write } };
    await importObjects(each('{"id":"a"}'), put, { ...more, replace: true });
    await importObjects(each('{"id":"a"}'), put, { ...more, mode: "siblings" });
    expect(reads[1]).toEqual(reads[0]);
    return reads[0];
  };
  const quick = { n: 3, r: 1, rMin: 2, w: 3 };
  expect(await readWith({}, quick)).toEqual({ r: 1, timeoutMs: 5 });
  expect(await readWith({ strict: true }, quick)).toEqual({ r: 2, strict: true, timeoutMs: 5 });
  // One of three replicas may recover, and answers no reads until it has done so.
  expect(await readWith({ level: "all" }, quick)).toEqual({ r: 2, timeoutMs: 5 });
  // Only one replica may have what was acknowledged.
  const hasty = { n: 3, r: 1, rMin: 2, w: 1 };
  expect(await readWith({ level: "all" }, hasty)).toEqual({ r: 3, timeoutMs: 5 });
  expect(await readWith({}, hasty)).toEqual({ r: 1, timeoutMs: 5 });
  const careful = { n: 3, r: 3, rMin: 2, w: 2 };
  for (const level of ["one", "quorum"] as const) {
    expect(await readWith({ level }, careful)).toEqual({ r: 3, timeoutMs: 5 });
  }
  expect(await readWith({ strict: true }, undefined)).toEqual({ strict: true, timeoutMs: 5 });
});

test("a record is refused if its read is, and written if replicas do not answer the read", async () => {
  const put: RawBucket["put"] = async () => ({ effect: "written" }) as Written;
  const after = (code: "INVALID" | "UNAVAILABLE") => {
    const get = () => Promise.reject(error(code));
    const bucket = { name: "b", isLinearizable: false, get, put } as unknown as RawBucket;
    return importObjects(each('{"id":"a"}'), put, { bucket, mode: "siblings" });
  };
  expect(await after("INVALID")).toEqual(["malformed"]);
  expect(await after("UNAVAILABLE")).toEqual(["written"]);
});
