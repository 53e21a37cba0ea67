import { expect, test } from "vitest";
import { RequestTally } from "./request-tally.ts";

test("requests with the same labels share a histogram, whose buckets add up", () => {
  const tally = new RequestTally();
  const get = { operation: "get", level: "default", result: "ok" } as const;
  for (const tookMs of [0.5, 3, 3, 70_000]) tally.count({ ...get, tookMs });
  tally.count({ ...get, result: "overloaded", tookMs: 1 });
  const lines = tally.render().split("\n");
  const labels = 'operation="get",level="default",result="ok"';
  const sample = (name: string) =>
    lines
      .find((line) => line.startsWith(`coterie_request_duration_seconds_${name}`))
      ?.split(" ")[1];
  expect(sample(`bucket{${labels},le="0.0005"}`), "a bound belongs to its bucket").toBe("1");
  expect(sample(`bucket{${labels},le="0.0025"}`)).toBe("1");
  expect(sample(`bucket{${labels},le="0.005"}`)).toBe("3");
  expect(sample(`bucket{${labels},le="10"}`)).toBe("3");
  expect(sample(`bucket{${labels},le="+Inf"}`)).toBe("4");
  expect(sample(`sum{${labels}}`)).toBe("70.0065");
  expect(sample(`count{${labels}}`)).toBe("4");
  expect(sample('count{operation="get",level="default",result="overloaded"}')).toBe("1");
});

test("the totals tell reads from writes, and failures from requests that were wrong", () => {
  const tally = new RequestTally();
  tally.count({ operation: "get", level: "one", result: "ok", tookMs: 0 });
  tally.count({ operation: "get_range", level: "all", result: "invalid", tookMs: 0.125 });
  tally.count({ operation: "put", level: "one", result: "in_doubt", tookMs: 1e9 });
  expect(tally.totals()).toMatchObject({
    reads: [1, 0, 0, 0, 1],
    writes: [...Array(80).fill(0), 1],
    failed: 1,
    rejected: 1,
  });
});
