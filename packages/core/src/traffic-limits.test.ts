import { expect, test } from "vitest";
import { TRAFFIC, trafficRelations } from "./traffic-limits.ts";

test("a node that began as much work as a client waits for in silence breaks a relation", () => {
  const gate = { ...TRAFFIC.gate, workMs: TRAFFIC.sdk.silenceMs / 2 };
  const broken = Object.entries(trafficRelations({ ...TRAFFIC, gate })).filter(([, ok]) => !ok);
  expect(broken[0]?.[0]).toContain("before a client calls the node silent");
});
