import { CoterieError } from "@coterie/client";
import { expect, it } from "vitest";
import { noFailures } from "./failures.ts";
import { loadConcurrency, loadRecords } from "./load-phase.ts";
import { Values } from "./values.ts";

it("loads with fewer writes at once the larger they are, and always with one", () => {
  const at = (fieldBytes: number, processes = 1): number =>
    loadConcurrency({ processes, fields: 1, fieldBytes });
  expect([at(100), at(1 << 16), at(1 << 20), at(64 << 20)]).toEqual([256, 256, 16, 1]);
  expect([at(100, 4), at(1 << 20, 4)]).toEqual([64, 4]);
});

it("counts failed writes, replaces one that is in doubt, and goes on after a key that is refused", async () => {
  const siblings = [0, 0, 0, 0];
  const store = async (key: number, count: number): Promise<void> => {
    if (key === 2) throw new CoterieError("INVALID", "too large");
    const isFirst = siblings[key] === 0;
    siblings[key] = count;
    if (key === 1 && isFirst) throw new CoterieError("IN_DOUBT", "too slow");
  };
  const failures = noFailures();
  const written = await loadRecords({
    target: {
      readsBeforeWrites: 0,
      conflicts: 0,
      read: async (key) => siblings[key]!,
      insert: (key) => store(key, siblings[key]! + 1),
      update: (key) => store(key, 1),
      close: () => {},
    },
    values: new Values(1),
    share: { records: 4, process: 0, processes: 1 },
    concurrency: 1,
    isNew: true,
    failures,
    onProgress: () => {},
  });
  expect([written, siblings]).toEqual([3, [1, 1, 0, 1]]);
  expect(failures).toEqual({
    errorsByKind: { IN_DOUBT: 1, INVALID: 4 },
    firstErrorByKind: { IN_DOUBT: "too slow", INVALID: "too large" },
  });
});

it("ends with the reason of a refusal, although later attempts are in doubt", async () => {
  const loading = loadRecords({
    target: {
      readsBeforeWrites: 0,
      conflicts: 0,
      read: async () => 0,
      insert: () => Promise.reject(new CoterieError("UNAVAILABLE", "too few copies")),
      update: () => Promise.reject(new CoterieError("CLOSED", "no answer", { inDoubt: true })),
      close: () => {},
    },
    values: new Values(1),
    share: { records: 1, process: 0, processes: 1 },
    concurrency: 1,
    isNew: true,
    failures: noFailures(),
    onProgress: () => {},
  });
  await expect(loading).rejects.toThrow("too few copies");
});
