import { below, pick, SeededRandom, shuffle } from "@coterie/core";
import { IntervalClock } from "@coterie/vector-clock";
import { expect, it } from "vitest";
import { mergeVersions } from "./merge.ts";
import { mint } from "./mint.ts";
import { outlineOf } from "./outline.ts";
import { touch } from "./touch.ts";
import type { VersionSet } from "./version.ts";
import { decodeVersions, encodeVersions } from "./version-codec.ts";

const merged = (sets: readonly VersionSet[]): VersionSet =>
  sets.reduce((a, b) => mergeVersions("lww", a, b));

it("in any order of merges, touches change the expiry of the last write, but not which write is the last", () => {
  const random = new SeededRandom(1);
  let counter = 0;
  const nextDot = () => ({ actor: String(below(random, 4)).repeat(16), counter: ++counter });
  for (let run = 0; run < 300; run++) {
    const writes = [false, false, true].map(
      (tombstone, i) =>
        mint("lww", undefined, {
          dot: nextDot(),
          timestamp: { wallMs: 1 + below(random, 2), logical: 0 },
          operationId: String(i).repeat(32),
          requestContext: IntervalClock.EMPTY,
          follows: [],
          repeated: false,
          tombstone,
          encoding: "bytes",
          expiresAtMs: tombstone ? undefined : 10 + below(random, 3),
          value: new Uint8Array(0),
        }).set,
    );
    const values = writes.slice(0, 2);
    while (values.length < 8) {
      const set = pick(random, values);
      const expiresAtMs = set.siblings[0]!.expiresAtMs! + 1 + below(random, 2);
      const touched = touch({ set, lastOwnCounter: undefined }, nextDot(), expiresAtMs);
      expect(decodeVersions(encodeVersions(touched))).toEqual(touched);
      expect(outlineOf(encodeVersions(touched)).dots).toEqual([touched.siblings[0]!.dot]);
      values.push(touched);
    }
    const all = [...writes, ...values];
    expect(merged(shuffle(random, [...all]))).toEqual(merged(all));
    const { operationId, expiresAtMs = 0 } = merged(all).siblings[0]!;
    expect(operationId).toBe(merged(writes).siblings[0]!.operationId);
    const ofWinner = all
      .flatMap(({ siblings }) => siblings)
      .filter((each) => each.operationId === operationId);
    expect(expiresAtMs).toBe(Math.max(...ofWinner.map((each) => each.expiresAtMs ?? 0)));
  }
});
