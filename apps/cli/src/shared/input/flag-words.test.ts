import { expect, test } from "vitest";
import { flagWords } from "./flag-words.ts";

test("options become words in their order, and only those that are undefined are left out", () => {
  const options = {
    eachRegion: true,
    group: undefined,
    prefix: "",
    limit: 0,
    key: ["a", "b"],
  } as const;
  expect(flagWords(options).join()).toBe("--each-region,--prefix,,--limit,0,--key,a,--key,b");
});
