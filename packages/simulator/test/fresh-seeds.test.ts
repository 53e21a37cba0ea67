import { it } from "vitest";
import { expectNoViolation, FIRST, optionsOf } from "./fresh-seeds.ts";
import {
  drawDiskLoss,
  drawMajorityLoss,
  loseDiskDuringJoin,
  loseMajority,
} from "./scenarios/recovery-drill.ts";

/** No further seed begins after this time. In `seeds.test.ts`, every set of features gets one. */
const SECONDS = 60;

it(`fresh seeds, from ${FIRST} on, keep what is promised`, async () => {
  const endMs = performance.now() + SECONDS * 1_000;
  for (let seed = FIRST; performance.now() < endMs; seed++) {
    // One disaster alone can take minutes.
    if (!optionsOf(seed).disasters) await expectNoViolation(seed);
  }
}, 300_000);

it.each([FIRST, FIRST + 1, FIRST + 2])(
  "the recoveries of the manual end, seed %i",
  async (seed) => {
    await loseMajority(drawMajorityLoss(seed));
    await loseDiskDuringJoin(drawDiskLoss(seed));
  },
  300_000,
);
