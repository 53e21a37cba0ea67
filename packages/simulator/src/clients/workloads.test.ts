import { expect, it } from "vitest";
import { WORKLOADS } from "./workloads.ts";

it("no two workloads draw the same random numbers", () => {
  const streams = Object.values(WORKLOADS).map(({ stream }) => stream);
  expect(streams).toEqual([...new Set(streams)]);
});
