import { IntervalClock } from "@coterie/vector-clock";
import { causalityOf, encodeVersions } from "@coterie/versions";
import { expect, test } from "vitest";
import { hasLostListedRow } from "./row-copier.ts";

/** A row that has seen the first `writes` writes of one actor. */
function rowAfter(writes: number): Uint8Array {
  let context = IntervalClock.EMPTY;
  for (let counter = 1; counter <= writes; counter++) {
    context = context.add({ actor: "00000000000000a1", counter });
  }
  return encodeVersions({ context, siblings: [] });
}

const listed = causalityOf(rowAfter(2));

test.each([
  ["no row", undefined],
  ["an older row", rowAfter(1)],
])(
  "a source that has lost data since its page, and now has %s, has not delivered it",
  (_, versions) => {
    expect(hasLostListedRow({ versions, recovering: true }, listed)).toBe(true);
  },
);

test("a recovering source that still has the listed row, or a newer one, delivers it", () => {
  for (const versions of [rowAfter(2), rowAfter(3)]) {
    expect(hasLostListedRow({ versions, recovering: true }, listed)).toBe(false);
  }
});

test("a source that has lost nothing is believed when the row is gone", () => {
  expect(hasLostListedRow({ versions: undefined, recovering: false }, listed)).toBe(false);
});
