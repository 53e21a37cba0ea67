import { describe, expect, it } from "vitest";
import { momentInWords, momentOf, momentToText } from "./moment.ts";

const here = { nowMs: Date.parse("2026-03-01T10:30:00Z"), zone: "Europe/Berlin" };
const read = (text: string, where = here): string =>
  new Date(momentOf(text, where).ms).toISOString();

describe("a moment", () => {
  it.each([
    "2026-03-01T09:00:00Z",
    "2026-03-01t09:00z",
    "2026-03-01T10:00:00+01:00",
    "2026-03-01 04:00:00-05",
    "2026-03-01 14:30:00 +0530",
    "2026-03-01 10:00",
    "2026-03-01T04:00-05:00",
    "2026-03-01 04:00 -05:00",
    "10:00",
    "10:00 +01:00",
    " 9:00 UTC ",
    "today 10:00",
    "90m ago",
    "1h30m ago",
    "@1772355600",
  ])("can be written as %s", (text) => {
    expect(read(text)).toBe("2026-03-01T09:00:00.000Z");
  });

  it.each([
    ["now", "2026-03-01T10:30:00.000Z"],
    ["yesterday 23:50", "2026-02-28T22:50:00.000Z"],
    ["2026-02-27", "2026-02-26T23:00:00.000Z"],
    ["2025-07-01 10:00", "2025-07-01T08:00:00.000Z"],
    ["2026-03-01 10:00:00,25", "2026-03-01T09:00:00.250Z"],
    ["2026-03-01T09:00:00.123999999Z", "2026-03-01T09:00:00.123Z"],
    ["2025-10-26 02:30 +01:00", "2025-10-26T01:30:00.000Z"],
  ])("%s is %s", (text, expected) => {
    expect(read(text)).toBe(expected);
  });

  it.each([
    [
      "2025-10-26 02:30",
      "twice, because they were set back. Add +02:00 for the first time, or +01:00",
    ],
    ["2025-03-30 02:30", "skipped this time"],
    ["23:50", "has not come yet today: it is now 2026-03-01 11:30:00 +01:00"],
    ["2026-02-30 10:00", "no such day"],
    ["25:00", "no such day or time"],
    ["01/03/2026 10:00", "not a time such as"],
    ["10:00 IST", "not a time such as"],
    ["10:00 Mars/Olympus", "not a time such as"],
    ["15 ago", 'a duration before "ago"'],
    ["2 months ago", 'a duration before "ago"'],
    ["15m", "not a time such as"],
    ["10", "not a time such as"],
    ["", "not a time such as"],
    ["friday 10:00", "not a time such as"],
    ["10:00 XYZ", "not a time such as"],
    ["09:00-10:00", "not a time such as"],
    ["yesterday 10:00-10:30", "not a time such as"],
    ["2026-02-27 10:00-11:00", "not a time such as"],
    ["10am-11", "not a time such as"],
    ["2026-02-27-11:00", "not a time such as"],
    ["10:00 (Pacific Time)", "not a time such as"],
    ["10:00 +02:00 CET", "not a time such as"],
    ["10:00 UTC Europe/Berlin", "not a time such as"],
    ["2026-03-01T09:00:00Z (UTC+1)", "not a time such as"],
    ["Mon Mar 1 10:00:00 2026", "not a time such as"],
  ])("%s is refused", (text, reason) => {
    expect(() => read(text)).toThrow(reason);
  });

  it.each([
    ["10:20", 59_999],
    ["10:20:15", 999],
    ["1772355600", 999],
    ["10:20:15.000", 0],
    ["15m ago", 0],
    ["yesterday", 24 * 3_600_000 - 1],
    ["2025-10-26", 25 * 3_600_000 - 1],
  ])("lasts as long as the smallest unit that it names: %s", (text, moreMs) => {
    const { ms, lastMs = ms } = momentOf(text, here);
    expect(lastMs - ms).toBe(moreMs);
  });

  it("is repeated in a form that can be typed again", () => {
    const ms = Date.parse("2025-10-26T01:30:00.250Z");
    expect(momentToText(ms, here.zone)).toBe("2025-10-26 02:30:00.250 +01:00");
    for (const zone of ["UTC", "Asia/Kolkata", "America/St_Johns"])
      expect(momentOf(momentToText(ms, zone), here).ms).toBe(ms);
    expect(momentInWords(here.nowMs - 90_000, here)).toBe(
      "2026-03-01 11:28:30 +01:00 (1 min 30 s ago)",
    );
  });
});
