import { it } from "vitest";
import { expectNoViolationFor, FIRST } from "./fresh-seeds.ts";

/** `seeds.test.ts` has further fresh seeds. */
const SECONDS = 4;

it(`fresh seeds, from ${FIRST} on, keep what is promised`, async () => {
  await expectNoViolationFor(SECONDS, FIRST);
}, 300_000);
