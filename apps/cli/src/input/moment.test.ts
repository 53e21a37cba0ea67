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
    "2026-03-01T10:00:00+01:00[Europe/Berlin]",
    "2026-03-01 04:00:00-05",
    "2026-03-01 14:30:00 +0530",
    "2026-03-01 09:00:00 +0000 UTC",
    "2026-03-01 10:00",
    "2026/03/01 10:00:00",
    "2026-03-01 04:00 America/New_York",
    "20260301T090000Z",
    "Sun Mar  1 09:00:00 UTC 2026",
    "Sun Mar  1 10:00:00 AM CET 2026",
    "Sun 01 Mar 2026 06:00:00 PM JST",
    "Sun Mar  1 06:00:00 -03 2026",
    "Sun Mar 1 10:00:00 2026 +0100",
    "Sun, 01 Mar 2026 09:00:00 GMT",
    "Sun 2026-03-01 10:00:00 CET",
    "Sun Mar 01 2026 10:00:00 GMT+0100 (Central European Standard Time)",
    "Mar  1 10:00:00",
    "March 1, 2026 10am",
    "Mar 1, 2026 @ 10:00:00.000",
    "March 1, 2026 at 10:00:00 AM UTC+1",
    "March 1st, 2026, 10 a.m.",
    '"2026-03-01T09:00:00Z"',
    "March 1, 2026, 11:00:00 (UTC+2)",
    "March 1, 2026, 09:00:00 (UTC)",
    "March 1, 2026, 01:00 (UTC-08:00)",
    "2026-03-01 10:00:00 +01:00 (1 h 30 min ago)",
    "2026-03-01 14:30:00 +0530 IST",
    "2026-03-01T04:00-05:00",
    "2026-03-01 04:00 -05:00",
    "01-Mar-2026 10:00:00",
    "Sun Mar  1 11:00:00 SAST 2026",
    "[01/Mar/2026:09:00:00 +0000]",
    "10:00",
    " 9:00 UTC ",
    "today 10:00",
    "90m ago",
    "1h30m ago",
    "1 hour 30 minutes ago",
    "1 h 30 min ago",
    "@1772355600",
    "1772355600000",
  ])("can be written as %s", (text) => {
    expect(read(text)).toBe("2026-03-01T09:00:00.000Z");
  });

  it.each([
    ["now", "2026-03-01T10:30:00.000Z"],
    ["an hour ago", "2026-03-01T09:30:00.000Z"],
    ["yesterday 23:50", "2026-02-28T22:50:00.000Z"],
    ["10:00 (yesterday)", "2026-02-28T09:00:00.000Z"],
    ["12:05 am", "2026-02-28T23:05:00.000Z"],
    ["2026-02-27", "2026-02-26T23:00:00.000Z"],
    ["Dec 31 23:00:00", "2025-12-31T22:00:00.000Z"],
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
    ["25:00", "No day has this time"],
    ["01/03/2026 10:00", "Write the year first"],
    ["10:00 IST", "Write +05:30 or +02:00 or +01:00"],
    ["10:00 Mars/Olympus", "no zone Mars/Olympus"],
    ["15 ago", 'a duration before "ago"'],
    ["2 months ago", 'a duration before "ago"'],
    ["15m", "not a time such as"],
    ["10", "not a time such as"],
    ["", "not a time such as"],
    ["friday 10:00", "not a time such as"],
    ["10:00 XYZ", "not a time such as"],
    ["09:00-10:00", "two times"],
    ["yesterday 10:00-10:30", "two times"],
    ["2026-02-27 10:00-11:00", "two times"],
    ["10am-11", "two times"],
    ["2026-02-27-11:00", "not a time such as"],
    ["10:00 (Pacific Time)", "not a time such as"],
    ["10:00 +02:00 CET", "two zones"],
    ["10:00 UTC Europe/Berlin", "two zones"],
    ["2026-03-01T09:00:00Z (UTC+1)", "two zones"],
    ["Mon Mar 1 10:00:00 2026", "another day of the week"],
  ])("%s is refused", (text, reason) => {
    expect(() => read(text)).toThrow(reason);
  });

  it.each([
    ["CST", "America/New_York"],
    ["CST", "America/Bogota"],
    ["IST", "Europe/London"],
    ["PST", "Asia/Singapore"],
  ])("does not take %s for the zone of %s, which only has one of its offsets", (name, zone) => {
    expect(() => read(`2026-02-27 10:00 ${name}`, { ...here, zone })).toThrow("Several zones");
  });

  it("takes an abbreviation of several zones as this machine means it", () => {
    expect(read("17:00 CST", { ...here, zone: "Asia/Shanghai" })).toBe("2026-03-01T09:00:00.000Z");
    expect(read("05:00 CDT", { ...here, zone: "America/Havana" })).toBe("2026-03-01T09:00:00.000Z");
    expect(read("03:00 CST", { ...here, zone: "America/Chicago" })).toBe(
      "2026-03-01T09:00:00.000Z",
    );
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
