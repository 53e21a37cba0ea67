// Quorum buckets and linearizable buckets share the code that forwards requests, lists keys and copies partitions.
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { create, GetRequestSchema, ListRequestSchema, PutRequestSchema } from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

const PARTITIONS = 2;

describe.each(["story", "linearizable"])("in the bucket %s", (bucket) => {
  let scenario: Scenario;
  beforeEach(async () => {
    const otherKeys = new Map([["any", "linearizable"] as const]);
    scenario = await Scenario.begin({ nodes: 4, owners: 3, partitions: PARTITIONS, otherKeys });
  });
  afterEach(() => scenario.close());

  const clientsOf = (node: string) => scenario.machine(node).storageNode!.clients;
  const until = <T>(work: Promise<T>) => scenario.world.until(work, 60_000);
  const fields = (key: string) => ({ bucket, key: encodeUtf8(key), timeoutMs: 5_000 });
  const put = (node: string, key: string) =>
    clientsOf(node).serve(
      "put",
      create(PutRequestSchema, { ...fields(key), value: encodeUtf8(key) }),
    );

  async function fill(count: number) {
    const keys = Array.from({ length: count }, (_, i) => `k${i}`).sort();
    for (let at = 0; at < count; at += 50) {
      const answers = await until(
        Promise.all(keys.slice(at, at + 50).map((key) => put("n1", key))),
      );
      expect(answers.filter(isFailure)).toEqual([]);
    }
    await scenario.run(1_000);
    return keys;
  }

  async function pagesAt(node: string, limit: number) {
    const pages: string[][] = [];
    let after: Uint8Array = new Uint8Array();
    do {
      const page = await until(
        clientsOf(node).list(create(ListRequestSchema, { bucket, after, limit })),
      );
      if (isFailure(page)) throw new Error(page.message);
      pages.push(page.matches.map(({ entry }) => decodeUtf8(entry!.key)));
      after = page.next;
    } while (after.length > 0);
    return pages;
  }

  test("a listing has every key once, in pages of at most its limit", async () => {
    const keys = await fill(20);
    const pages = await pagesAt("n1", 3);
    expect(pages.flat().sort()).toEqual(keys);
    expect(Math.max(...pages.map(({ length }) => length))).toBe(3);
  });

  test.each(["n1", "n2", "n3"])(
    "a node without data forwards past the silent %s",
    async (silent) => {
      expect([await until(put("n4", "k"))].filter(isFailure)).toEqual([]);
      scenario.isolate(silent);
      const read = await until(clientsOf("n4").serve("get", create(GetRequestSchema, fields("k"))));
      expect(read).toMatchObject({ siblings: [{ value: encodeUtf8("k") }] });
      await scenario.run(10_000);
      expect([await until(put("n4", "k"))].filter(isFailure)).toEqual([]);
    },
  );

  test("a new owner copies partitions of several pages", async () => {
    const keys = await fill(700);
    for (const change of [
      { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] },
      { kind: "leave", nodes: ["n1"] },
    ] as const) {
      expect(await scenario.changeRing("n3", change)).toBe("done");
      while (scenario.cluster.ring.record.change !== undefined) await scenario.run(250);
    }
    const { rows, linearizableKeys = 0 } = await until(scenario.machine("n4").stats());
    expect(rows + linearizableKeys).toBe(keys.length);
  });
});
