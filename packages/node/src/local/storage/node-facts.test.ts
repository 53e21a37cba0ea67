import { SeededRandom } from "@coterie/core";
import { expect, test } from "vitest";
import { NodeFacts, StartRefused } from "./node-facts.ts";

/** A directory's facts, that outlive its processes. */
function directory(): { facts: Map<string, Uint8Array>; start: () => NodeFacts } {
  const facts = new Map<string, Uint8Array>();
  const store: ConstructorParameters<typeof NodeFacts>[0] = {
    installRing: async () => {},
    meta: async (prefix) =>
      [...facts].flatMap(([key, value]) => (key.startsWith(prefix) ? { key, value } : [])),
    putMeta: async (key, value) => {
      if (value === undefined) facts.delete(key);
      else facts.set(key, value);
    },
  };
  return { facts, start: () => new NodeFacts(store) };
}

test("the mark that a node knew the closed rounds survives restarts, until the node owns nothing", async () => {
  const { start } = directory();
  const first = start();
  expect(await first.hasEverKnownEras()).toBe(false);
  await first.markErasKnown();
  expect(await first.hasEverKnownEras()).toBe(true);
  const second = start();
  expect(await second.hasEverKnownEras()).toBe(true);
  await second.unmarkErasKnown();
  expect(await second.hasEverKnownEras()).toBe(false);
  expect(await start().hasEverKnownEras()).toBe(false);
});

test("a directory whose record of the first start is of a newer release is refused with a sentence", async () => {
  const { start, facts } = directory();
  const random = new SeededRandom(1);
  await start().openFirstStart("n1", random);
  const [[key, firstStart]] = [...facts] as [[string, Uint8Array]];
  facts.set(key, Uint8Array.of(firstStart[0]! + 1, ...firstStart.subarray(1)));
  const opened = start().openFirstStart("n1", random);
  await expect(opened).rejects.toBeInstanceOf(StartRefused);
  await expect(opened).rejects.toThrow("start the newest release");
});
