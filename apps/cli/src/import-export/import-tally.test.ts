import { expect, test } from "vitest";
import { BEGINNING } from "./checkpoint.ts";
import { ImportTally } from "./import-tally.ts";

test("the summary says how many of the failed records are in doubt", () => {
  const tally = new ImportTally(BEGINNING, { format: "jsonl", placeInWords: String });
  const failed = { type: "failed", detail: "", record: undefined, progress: BEGINNING } as const;
  tally.add({ ...failed, line: 1, inDoubt: false });
  expect(tally.summary(0, 1)).not.toHaveProperty("inDoubt");
  tally.add({ ...failed, line: 2, inDoubt: true });
  expect(tally.summary(0, 1)).toMatchObject({ failed: 2, inDoubt: 1 });
});
