import type { RawRead } from "@coterie/client";
import { expect, test } from "vitest";
import { Demo, type DemoBucket, type Item } from "./demo.ts";

const progress = { begin: () => {}, step: () => {}, end: () => {} };
const items: readonly Item[] = Array.from({ length: 100 }, (_, i) => ({
  key: `key ${i}`,
  value: Uint8Array.of(i),
}));

/** Nodes that share their values. Each refuses the first calls for every key, this many of each kind. */
function busyNodes(refusals: number): readonly DemoBucket[] {
  const values = new Map<string, Uint8Array>();
  const operations = new Map<string, string>();
  const node = (): DemoBucket => {
    const calls = new Map<string, number>();
    const refuse = (call: string): void => {
      const before = calls.get(call) ?? 0;
      calls.set(call, before + 1);
      if (before < refusals) throw new Error(`${call} came too late`);
    };
    return {
      get: async (key) => {
        refuse(`a read of ${key}`);
        const bytes = values.get(String(key));
        return { siblings: bytes === undefined ? [] : [{ bytes }] } as unknown as RawRead;
      },
      put: async (key, { bytes }, _, { operationId } = {}) => {
        const name = String(key);
        expect(operationId).toBe(operations.get(name) ?? operationId);
        operations.set(name, operationId!);
        refuse(`a write of ${name}`);
        values.set(name, bytes);
        return {} as Awaited<ReturnType<DemoBucket["put"]>>;
      },
    };
  };
  return [node(), node(), node()];
}

test("a demo whose calls are refused at first tries them again, and is complete", async () => {
  const report = await new Demo(progress, 1).run(items, busyNodes(2));
  expect(report).toMatchObject({ records: 100, written: 100, reads: 300, failures: [] });
});

test("a demo whose records are there already writes nothing, and reads them again", async () => {
  const nodes = busyNodes(0);
  await new Demo(progress).run(items, nodes);
  const again = await new Demo(progress).run(items, nodes);
  expect(again).toMatchObject({ records: 100, written: 0, reads: 300, failures: [] });
});

test("a demo whose calls are always refused gives up, and says why", async () => {
  const { written, reads, failures } = await new Demo(progress, 1).run(items, busyNodes(99));
  expect([written, reads]).toEqual([0, 0]);
  expect(failures[0]).toMatch(/^a read of key \d+ came too late$/);
});
