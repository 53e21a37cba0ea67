import { FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import { expect, test } from "vitest";
import { VERSION } from "../../version.ts";
import { featureLevelKnownBy, releaseOf } from "./feature-levels.ts";

test("each feature level names the release that brought it, up to this one", () => {
  expect(releaseOf(1)).toBe("0.1.0");
  expect(releaseOf(FEATURE_LEVEL).localeCompare(VERSION, "en", { numeric: true })).not.toBe(1);
  expect(releaseOf(FEATURE_LEVEL + 1)).toBe(`one later than ${releaseOf(FEATURE_LEVEL)}`);
});

test("a node that says nothing about levels knows the first", () => {
  expect(featureLevelKnownBy({ featureLevel: 0 })).toBe(1);
});
