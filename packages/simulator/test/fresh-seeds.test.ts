import { it } from "vitest";
import { expectNoViolationFor, FIRST } from "./fresh-seeds.ts";

/** In `seeds.test.ts`, fresh seeds get more time, and every set of features gets one. */
const SECONDS = 15;

it(`fresh seeds, from ${FIRST} on, keep what is promised`, async () => {
  await expectNoViolationFor(SECONDS, FIRST);
}, 300_000);
