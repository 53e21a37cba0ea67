import { expect, test } from "vitest";
import { momentMsOf, sortableMoment } from "./iso-moment.ts";

test.each([
  "2030-03-01T00:00:00Z",
  "2030-03-01t00:00:00.000000z",
  "2030-03-01T05:30+0530",
  "2030-02-28T19:00:00,0-05:00",
  "2030-03-01 02:00:00+02",
  "2030-03-01T01:00:00+01:00[Europe/Oslo]",
  "2030-02-28T24:00:00.000Z",
  "20300301T000000Z",
  "2030-03-01T00:00:00",
  "2030-03-01",
  "2030-03",
])("%s is the first moment of March in UTC", (text) => {
  expect(sortableMoment(text)).toBe("2030-03-01T00:00:00.000Z");
});

test.each(["2030", "20300301", "2030-0301", "2030-13", "2030-02-30", "2030-03-01 notes", ""])(
  '"%s" is no date',
  (text) => expect(sortableMoment(text)).toBe(text),
);

test("moments sort by time, also within a millisecond and in far years", () => {
  const sorted = [
    "-000002-01-01T00:00:00Z",
    "-000001-01-01T00:00:00Z",
    "0050-01-01",
    "2030-03-01T12:00:00+02:00",
    "2030-03-01T10:00:00.00001Z",
    "2030-03-01T10:00:00.0002Z",
    "2030-03-01T10:00:00.001Z",
    "+010000-01-01T00:00:00Z",
  ].map(sortableMoment);
  expect([...new Set(sorted)].sort()).toEqual(sorted);
});

test("only a real day with a time and a zone names a moment", () => {
  for (const text of ["2030-01-31 13:00+01:00", "2030-01-31T12:00:00.0009Z[Europe/Berlin]"])
    expect(momentMsOf(text), text).toBe(Date.UTC(2030, 0, 31, 12));
  for (const text of ["2030-01-31", "2030-01-31T12:00:00", "2030-02-30T12:00:00.000Z", "12:00Z"])
    expect(momentMsOf(text), text).toBeUndefined();
});
