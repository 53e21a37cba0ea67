import { expect, test } from "vitest";
import { notFound } from "./absent-key.ts";

test.each([
  ["lww", 2, true, "not_found", 'bucket carts has no key "ada"'],
  ["lww", 2, false, "not_found", "it is not sure"],
  ["lww", 1, false, "unavailable", "it is not sure"],
  ["siblings", 1, false, "not_found", "it is not sure"],
] as const)(
  "in mode %s, with %i primaries among two answers and intersects %s, an absent key is %s",
  (mode, primaries, intersects, code, beginning) => {
    const receipt = {
      epoch: 1,
      coordinator: "a",
      acknowledged: ["a", "b"],
      required: 2,
      primaries,
      intersects,
    };
    expect(notFound({ name: "carts", mode }, { receipt }, 'key "ada"')).toMatchObject({
      code,
      message: expect.stringMatching(`^${beginning}`),
    });
  },
);
