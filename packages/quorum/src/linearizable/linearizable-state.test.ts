import { jsonValuesOfState, summaryOf } from "@coterie/caspaxos";
import { STATE_HEAD_BYTES } from "@coterie/shard-engine";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  applyChange,
  type LinearizableChange,
  type LinearizableState,
} from "./linearizable-state.ts";
import { decodeState, encodeState } from "./state-codec.ts";

const COUNTERS = 2 ** 32;
const text = (value: string) => new TextEncoder().encode(value);
const contentOf = (value: string): LinearizableState["content"] => ({
  ...{ value: text(value), encoding: "utf8", writtenAtMs: 1, expiresAtMs: undefined },
});
const id = (number: number): string => number.toString(16).padStart(16, "0").padEnd(32, "f");

function change(number: number, fields: Partial<LinearizableChange> = {}): LinearizableChange {
  return {
    ...{ operationId: id(number), retry: false, sinceEpoch: 1, content: contentOf(`${number}`) },
    ...{ ifVersion: undefined, fence: undefined, ...fields },
  };
}

/** Applies changes one after the other, each with the next ballot of epoch 1. */
function applied(count: number, before?: LinearizableState): LinearizableState {
  let state = before;
  for (let i = 1; i <= count; i++) {
    const counter = Math.max(COUNTERS, state?.version ?? 0) + 1;
    const effect = applyChange(state, change(100 + i), counter);
    if (effect.type === "changed") state = effect.state;
  }
  return state!;
}

describe("a change", () => {
  test("makes versions that only grow, also over a delete", () => {
    const first = applied(1);
    expect(first.version).toBe(COUNTERS + 1);
    const deleted = applyChange(first, change(2, { content: undefined }), COUNTERS + 1);
    expect(deleted).toMatchObject({ type: "changed", version: COUNTERS + 2 });
    const { state } = deleted as { state: LinearizableState };
    expect(applyChange(state, change(3), 5 * COUNTERS + 1)).toMatchObject({
      version: 5 * COUNTERS + 1,
    });
  });

  test("of an absent key may ask for the version that it had in an earlier epoch, as long as it was absent since", () => {
    const create = (ifVersion: number) =>
      applyChange(undefined, change(1, { ifVersion }), 5 * COUNTERS + 1, { droppedBefore: 3 }).type;
    expect([3, 4, 5].map((epoch) => create(epoch * COUNTERS))).toEqual([
      "changed",
      "changed",
      "changed",
    ]);
    // The key may have been written since the first one, the second is of a value that was lost, and the last is to
    // come.
    for (const other of [2 * COUNTERS, 4 * COUNTERS + 7, 6 * COUNTERS]) {
      expect(create(other)).toBe("versionMismatch");
    }
  });

  test("is refused if the key has another version, and told which", () => {
    const state = applied(2);
    const wrong = change(3, { ifVersion: state.version - 1 });
    const mismatch = { type: "versionMismatch", version: state.version };
    expect(applyChange(state, wrong, COUNTERS + 9)).toEqual(mismatch);
    expect(applyChange(state, change(3, { ifVersion: 0 }), COUNTERS + 9)).toEqual(mismatch);
    const right = change(3, { ifVersion: state.version });
    expect(applyChange(state, right, COUNTERS + 9).type).toBe("changed");
    expect(applyChange(undefined, change(1, { ifVersion: 0 }), COUNTERS + 9).type).toBe("changed");
  });

  test("with a lower fence than an earlier one is refused, and one without a fence is not", () => {
    const { state } = applyChange(undefined, change(1, { fence: 9 }), COUNTERS + 1) as {
      state: LinearizableState;
    };
    expect(applyChange(state, change(2, { fence: 8 }), COUNTERS + 2)).toEqual({
      ...{ type: "fenced", fence: 9 },
    });
    for (const fence of [9, 10, undefined]) {
      expect(applyChange(state, change(2, { fence }), COUNTERS + 2).type).toBe("changed");
    }
  });
});

test("a delete raises the fence, also if there is nothing to delete", () => {
  const fenced = change(1, { content: undefined, fence: 9 });
  const { state, ...told } = applyChange(undefined, fenced, COUNTERS + 1) as {
    state: LinearizableState;
  };
  expect(told).toEqual({ type: "unchanged", version: COUNTERS });
  expect(applyChange(state, change(2, { fence: 8 }), COUNTERS + 2)).toEqual({
    type: "fenced",
    fence: 9,
  });
  expect(applyChange(state, fenced, COUNTERS + 2)).toEqual(told);
});

test("whoever has succeeded with a fence keeps out all lower ones, whatever else happens to the key", async () => {
  const step = fc.record({
    fence: fc.option(fc.integer({ min: 1, max: 9 }), { nil: undefined }),
    deletes: fc.boolean(),
    ifVersion: fc.constantFrom(undefined, 0),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
      let state: LinearizableState | undefined;
      let highest = 0;
      for (const [i, { fence, deletes, ifVersion }] of steps.entries()) {
        const content = deletes ? undefined : contentOf("x");
        const effect = applyChange(
          state,
          change(i, { fence, ifVersion, content }),
          COUNTERS + i + 1,
        );
        if ("state" in effect) state = effect.state;
        if (effect.type !== "changed" && effect.type !== "unchanged") continue;
        expect(fence ?? highest).toBeGreaterThanOrEqual(highest);
        highest = fence ?? highest;
      }
    }),
  );
});

describe("a request that is sent again", () => {
  test("is told what its first attempt did, and changes nothing", () => {
    const state = applied(3);
    const again = applyChange(state, change(102, { retry: true }), COUNTERS + 9);
    expect(again).toEqual({ type: "unchanged", version: COUNTERS + 2 });
  });

  test("is not taken for another one whose id begins or ends alike", () => {
    const ids = [
      "0".repeat(31).concat("1"),
      "0".repeat(31).concat("2"),
      "1".concat("0".repeat(31)),
    ];
    let state: LinearizableState | undefined;
    for (const [i, operationId] of ids.entries()) {
      const effect = applyChange(state, { ...change(i), operationId }, COUNTERS + i + 1);
      expect(effect.type).toBe("changed");
      state = decodeState(encodeState((effect as { state: LinearizableState }).state));
    }
    const again = { ...change(0), operationId: ids[0]!, retry: true };
    expect(applyChange(state, again, COUNTERS + 9)).toEqual({
      ...{ type: "unchanged", version: COUNTERS + 1 },
    });
  });

  test("is carried out if it asked for one version and cannot have been carried out before", () => {
    const state = applied(3);
    const retry = change(1, { retry: true, ifVersion: state.version });
    expect(applyChange(state, retry, COUNTERS + 9).type).toBe("changed");
    const late = change(1, { retry: true, ifVersion: state.version - 1 });
    expect(applyChange(state, late, COUNTERS + 9).type).toBe("versionMismatch");
  });

  test("stays in doubt if more changes came since than the key remembers", () => {
    const state = applied(20);
    const retry = change(1, { retry: true, ifVersion: COUNTERS + 2 });
    expect(applyChange(state, retry, COUNTERS + 99)).toEqual({ type: "unknown", cannotTell: true });
  });

  test("is never carried out if its first attempt, which may wait somewhere, could still be", () => {
    for (const ifVersion of [undefined, 0]) {
      const retry = change(1, { retry: true, ifVersion });
      expect(applyChange(undefined, retry, COUNTERS + 1)).toEqual({ type: "unknown" });
      expect(applyChange(applied(20), retry, COUNTERS + 99)).toEqual({ type: "unknown" });
    }
  });

  test("can create a key in a later epoch, unless the key may have been written, deleted and dropped since", () => {
    const create = change(1, { retry: true, ifVersion: 2 * COUNTERS, sinceEpoch: 2 });
    const before = (droppedBefore: number) =>
      applyChange(undefined, create, 5 * COUNTERS + 1, { droppedBefore });
    expect(before(0)).toMatchObject({ type: "changed", version: 5 * COUNTERS + 1 });
    expect(before(2).type).toBe("changed");
    expect(before(3).type).toBe("unknown");
  });

  test("can create a key safely if it asks for the version of the delete", () => {
    const { state } = applyChange(applied(2), change(3, { content: undefined }), COUNTERS + 5) as {
      state: LinearizableState;
    };
    const create = change(4, { retry: true, ifVersion: state.version });
    const created = applyChange(state, create, COUNTERS + 6) as { state: LinearizableState };
    const deleted = applyChange(created.state, change(5, { content: undefined }), COUNTERS + 7);
    const late = change(6, { retry: true, ifVersion: state.version });
    expect(
      applyChange((deleted as { state: LinearizableState }).state, late, COUNTERS + 8).type,
    ).toBe("versionMismatch");
  });

  test("by its own coordinator is carried out, because its first round is void", () => {
    const state = applied(2);
    expect(applyChange(state, change(1), COUNTERS + 9, { basedOn: COUNTERS + 1 }).type).toBe(
      "changed",
    );
    expect(applyChange(applied(20), change(1), COUNTERS + 99, { basedOn: COUNTERS + 1 }).type).toBe(
      "unknown",
    );
  });
});

test("a list that an earlier release has left too long gets its length back", () => {
  const full = applied(20);
  const oldest = { operationId: "ff".repeat(16), version: full.knownAbove };
  const knownAbove = full.knownAbove - 1;
  const longer = { ...full, changes: [oldest, ...full.changes], knownAbove, unlisted: undefined };
  expect(applyChange(longer, change(500), COUNTERS + 99)).toMatchObject({
    state: { changes: { length: 8 }, knownAbove: full.changes[0]!.version },
  });
});

test("a state comes back from its bytes, and its beginning says everything but the value", async () => {
  const moment = fc.maxSafeNat();
  const content = fc.record({
    value: fc.uint8Array(),
    encoding: fc.constantFrom("bytes", "utf8", "json"),
    writtenAtMs: moment,
    expiresAtMs: fc.option(moment, { nil: undefined }),
  });
  const operationId = fc.stringMatching(/^[0-9a-f]{32}$/);
  const version = fc.nat({ max: 2 ** 50 });
  const unlisted = fc.record({
    latestMs: fc.maxSafeNat().map((ms) => ms % 2 ** 48),
    fromEpoch: fc.nat({ max: 2 ** 21 }),
    voidBelow: fc.maxSafeNat(),
  });
  const state: fc.Arbitrary<LinearizableState> = fc
    .record({
      content: fc.option(content, { nil: undefined }),
      fence: moment,
      operationIds: fc.array(operationId, { maxLength: 8 }),
      // Each change has a version of its own.
      versions: fc.uniqueArray(version, { minLength: 10, maxLength: 10 }),
      unlisted: fc.option(unlisted, { nil: undefined }),
    })
    .map(({ operationIds, versions, ...rest }) => {
      const [knownAbove, ...later] = versions.sort((a, b) => a - b);
      const changes = operationIds.map((operationId, i) => ({ operationId, version: later[i]! }));
      return { ...rest, changes, knownAbove: knownAbove!, version: later.at(-1)! };
    });
  await fc.assert(
    fc.property(state, (each) => {
      const bytes = encodeState(each);
      expect(decodeState(bytes)).toEqual(each);
      const { version, fence, content } = each;
      const isDeleted = content === undefined;
      const summary = { version, fence, isDeleted, expiresAtMs: content?.expiresAtMs };
      expect(summaryOf(bytes.subarray(0, STATE_HEAD_BYTES))).toEqual(summary);
      if (isDeleted) expect(bytes.length).toBeLessThanOrEqual(STATE_HEAD_BYTES);
    }),
  );
});

test("a shard finds the JSON values of a state and of its intent", async () => {
  const optional = <T>(present: fc.Arbitrary<T>) => fc.option(present, { nil: undefined, freq: 3 });
  const [number, id, row] = [fc.maxSafeNat(), fc.constant("ab".repeat(16)), fc.uint8Array()];
  const content = optional(
    fc.record({
      value: fc.uint8Array(),
      encoding: fc.constantFrom("bytes", "utf8", "json", "json"),
      writtenAtMs: number,
      expiresAtMs: optional(number),
    }),
  );
  const ticket = fc.record({ epoch: fc.integer({ min: 1 }), atUs: number });
  const attempt = fc.record({ id, firstRow: optional(row), ticket, begunAtMs: number });
  const write = optional(fc.record({ content, fence: optional(number) }));
  const commit = fc.record({
    id,
    operationId: id,
    version: number,
    atUs: number,
    rows: fc.array(row),
  });
  const marks = fc.record(
    {
      intent: fc.record({ attempt, write }),
      closed: ticket,
      commits: fc.array(commit),
      refusals: fc.array(fc.record({ operationId: id, place: fc.nat(99), version: number })),
    },
    { requiredKeys: [] },
  );
  const type = fc.constantFrom("counted", "outOfRange");
  const results = fc.record(
    {
      result: fc.oneof(
        fc.record({ type, value: fc.maxSafeInteger() }),
        fc.constant({ type: "notANumber" as const }),
      ),
    },
    { requiredKeys: [] },
  );
  const property = fc.property(content, marks, results, (content, marks, result) => {
    const changes = [
      { operationId: "cd".repeat(16), version: 200, ...result },
      { operationId: "ef".repeat(16), version: 300 },
    ];
    const state = { content, version: 300, fence: 2, knownAbove: 1, changes, ...marks };
    const values = [marks.intent?.write?.content, content].flatMap((each) =>
      each?.encoding === "json" ? [each.value] : [],
    );
    expect(jsonValuesOfState(encodeState(state))).toEqual(values);
    if (content !== undefined) expect(decodeState(encodeState(state)).changes).toEqual(changes);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
