import { below, decodeUtf8, encodeUtf8, fraction, SeededRandom } from "@coterie/core";
import { encodeRowKey } from "@coterie/shard-engine";
import type { ReadTrafficResult, TopLists } from "@coterie/wire";
import { create, GetRequestSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { TrafficCounter } from "../../local/observation/traffic-counter.ts";
import { topLists } from "./top.ts";

/** Three nodes get these keys in turn. */
function topOf(keys: readonly number[]): TopLists {
  const clock = { nowMs: () => 0, monotonicMs: () => 0 };
  const nodes = [0, 1, 2].map(() => new TrafficCounter(clock, () => 1024));
  const get = create(GetRequestSchema);
  for (const [index, key] of keys.entries())
    nodes[index % 3]!.count(get, encodeRowKey("b", encodeUtf8(`${key}`)));
  return topLists(
    nodes.flatMap((node) => (node.report(0) as ReadTrafficResult).reads),
    () => true,
  );
}

test.each([2, 10, 50, 100, 300, 100_000])("an even load on %i keys has nothing hot", (distinct) => {
  const random = new SeededRandom(distinct);
  for (const length of [10, 200, 10_000]) {
    const { keys, partitions } = topOf(Array.from({ length }, () => below(random, distinct)));
    expect([...keys, ...partitions].filter(({ hot }) => hot)).toEqual([]);
  }
});

test.each([200, 1_000, 1_000_000])(
  "a skewed load on %i keys is counted within the stated error",
  (distinct) => {
    const random = new SeededRandom(distinct);
    const stream = Array.from({ length: 20_000 }, () => Math.floor(distinct ** fraction(random)));
    const { keys, undercountMax } = topOf(stream);
    expect(keys[0]).toMatchObject({ key: Uint8Array.from(encodeUtf8("1")), hot: true });
    expect(undercountMax).toBeLessThanOrEqual(200);
    for (const { key, requests } of keys) {
      const number = Number(decodeUtf8(key!));
      const exact = stream.filter((each) => each === number).length;
      expect(requests).toBeLessThanOrEqual(exact);
      expect(requests + undercountMax).toBeGreaterThanOrEqual(exact);
    }
  },
);

test("a key that gets hot when all counters are taken is found", () => {
  const { keys } = topOf(
    Array.from({ length: 20_000 }, (_, i) => (i > 10_000 && i % 25 === 0 ? -1 : i)),
  );
  expect(keys.map(({ key, hot }) => [decodeUtf8(key!), hot])).toEqual([["-1", true]]);
});
