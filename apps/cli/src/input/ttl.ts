import { InvalidArgumentError } from "commander";

const UNITS_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** Parses `90s`, `15m`, `12h` or `30d` into milliseconds. */
export function ttl(text: string): number {
  const [, digits, unit] = /^([1-9][0-9]{0,8})(ms|s|m|h|d)$/.exec(text) ?? [];
  if (digits === undefined) {
    throw new InvalidArgumentError(
      "It is not a duration above zero, such as 90s, 15m, 12h or 30d.",
    );
  }
  return Number(digits) * UNITS_MS[unit as keyof typeof UNITS_MS];
}

/** A duration as `ttl` parses it, without rounding: 1,800,000 → `30m`. */
export function ttlToText(ms: number): string {
  const units = Object.entries(UNITS_MS).reverse();
  const [unit, unitMs] = units.find(([, each]) => ms % each === 0) ?? ["ms", 1];
  return `${ms / unitMs}${unit}`;
}
