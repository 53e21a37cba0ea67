import { expect, test } from "vitest";
import { enter, NEXT, play } from "../../test/visitor.ts";
import { clusterPicture } from "../stage/picture.ts";
import { signsInWords } from "./signs.ts";

test("each sign is explained as long as it is to be seen", async () => {
  const visit = await enter("likes");
  const signs = (): string[] => signsInWords(clusterPicture(visit, 0).nodes);
  expect(signs()).toEqual([]);
  await play(visit, NEXT);
  expect(signs()).toContain("“→ n5 n4”: kept for n4 and n5, until they can be reached.");
  await play(visit, NEXT);
  expect(signs()).toEqual([
    "“10 | 10”: two values side by side, because neither writer had seen the other one.",
  ]);
});
