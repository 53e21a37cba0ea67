const UNITS_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;
const SMALL_UNITS_MS = { ns: 1e-6, us: 1e-3, µs: 1e-3, μs: 1e-3 } as const;

const AMOUNT = String.raw`(\d{1,12}(?:\.\d{1,9})?)`;
const PART = `${AMOUNT}(ms|[nuµμ]s|[smhd])`;
/** `90s`, or as Go and Kotlin print it: `1m30s`, `1.5s`, `1h 30m`. */
const WITH_UNITS = new RegExp(`^${PART}(?: ?${PART}){0,6}$`);
/** These forms have days, hours, minutes and seconds, in this order. */
const IN_ORDER = [
  // ISO 8601, as Java prints it: `PT1M30S`. Months and years have no fixed length.
  new RegExp(`^P(?=.)(?:${AMOUNT}D)?(?:T(?=.)(?:${AMOUNT}H)?(?:${AMOUNT}M)?(?:${AMOUNT}S)?)?$`),
  // .NET and Python: `00:01:30`, `2.00:00:00`, `2 days, 0:00:00`.
  /^(?:(\d{1,9})(?:\.| days?, ))?(\d\d?):([0-5]\d):([0-5]\d(?:\.\d{1,9})?)$/,
];

/** Whole milliseconds, which are 0 only if the duration is. Undefined if the text is no duration with a unit. */
export function durationMsOf(text: string): number | undefined {
  const parts = partsOf(text);
  if (parts === undefined) return undefined;
  const units: Record<string, number> = { ...UNITS_MS, ...SMALL_UNITS_MS };
  const ms = parts.reduce((sum, [amount = 0, unit]) => sum + Number(amount) * units[unit]!, 0);
  return ms === 0 ? 0 : Math.max(1, Math.round(ms));
}

function partsOf(text: string): [amount: string | undefined, unit: string][] | undefined {
  if (WITH_UNITS.test(text))
    return Array.from(text.matchAll(new RegExp(PART, "g")), ([, amount, unit]) => [amount, unit!]);
  const found = IN_ORDER.map((form) => form.exec(text)).find(Boolean);
  return found?.slice(1).map((amount, i) => [amount, "dhms"[i]!]);
}

/** The inverse of `durationMsOf`, without rounding: 1,800,000 → `30m`. */
export function durationToText(ms: number): string {
  const units = Object.entries(UNITS_MS).reverse();
  const [unit, unitMs] = units.find(([, each]) => ms % each === 0) ?? ["ms", 1];
  return `${ms / unitMs}${unit}`;
}
