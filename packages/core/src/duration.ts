const UNITS_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** A duration above zero, as people write it: `90s`, `15m`, `12h` or `30d`. */
export const DURATION = /^([1-9][0-9]{0,8})(ms|s|m|h|d)$/;

/** Undefined if the text is no `DURATION`. */
export function durationMsOf(text: string): number | undefined {
  const [, digits, unit] = DURATION.exec(text) ?? [];
  return digits === undefined
    ? undefined
    : Number(digits) * UNITS_MS[unit as keyof typeof UNITS_MS];
}

/** The inverse of `durationMsOf`, without rounding: 1,800,000 → `30m`. */
export function durationToText(ms: number): string {
  const units = Object.entries(UNITS_MS).reverse();
  const [unit, unitMs] = units.find(([, each]) => ms % each === 0) ?? ["ms", 1];
  return `${ms / unitMs}${unit}`;
}
