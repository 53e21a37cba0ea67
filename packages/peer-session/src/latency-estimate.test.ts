import { fraction, SeededRandom } from "@coterie/core";
import { expect, test } from "vitest";
import { LatencyEstimate } from "./latency-estimate.ts";

test("about one call in twenty takes longer than the p95", () => {
  const [latency, random] = [new LatencyEstimate(), new SeededRandom(1)];
  let slower = 0;
  for (let ms = 0; ms < 4_000; ms++) {
    const tookMs = 5 + 4 * (fraction(random) + fraction(random) + fraction(random));
    if (tookMs > (latency.p95Ms ?? tookMs)) slower++;
    latency.noteCall(tookMs, false, ms);
  }
  expect(slower / 4_000).toBeGreaterThan(0.03);
  expect(slower / 4_000).toBeLessThan(0.09);
});

test("load and stalls leave the distance alone, and a longer route becomes it within two minutes", () => {
  const latency = new LatencyEstimate();
  latency.noteReply(30, true, 0);
  const distances = [];
  for (let ms = 1_000; ms <= 121_000; ms += 1_000) {
    latency.noteReply(200, true, ms);
    distances.push(latency.distanceMs);
  }
  expect([distances[58], distances.at(-1), latency.roundTripMs]).toEqual([30, 200, 200]);
});

test("a quick refusal does not make a peer look fast, and a slow one counts", () => {
  const latency = new LatencyEstimate();
  latency.noteCall(10, false, 0);
  latency.noteCall(1, true, 0);
  expect(latency.meanMs).toBe(10);
  latency.noteCall(30, true, 0);
  expect(latency.meanMs).toBe(20);
});

test("a slow peer is expected to be quick again after a pause, and its next call then counts most", () => {
  const latency = new LatencyEstimate();
  for (let i = 0; i < 100; i++) latency.noteCall(500, false, 0);
  expect(latency.expectedMs(20_000)).toBeLessThan(1);
  latency.noteCall(2, false, 20_000);
  expect(latency.meanMs).toBeLessThan(3);
});
