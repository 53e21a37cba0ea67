import prettyBytes from "pretty-bytes";
import prettyMs from "pretty-ms";

/** Three digits, and all of a large number. */
export function figure(value: number): string {
  return value.toLocaleString("en", { maximumFractionDigits: value < 1 ? 2 : value < 100 ? 1 : 0 });
}

export function percent(share: number): string {
  return `${(100 * share).toFixed(1)} %`;
}

export function latency(ms: number): string {
  return ms < 1_000 ? `${figure(ms < 10 ? ms : Math.round(ms))} ms` : `${figure(ms / 1_000)} s`;
}

export function size(bytes: number): string {
  return prettyBytes(Math.round(bytes), { binary: true });
}

export function clockTime(ms: number): string {
  return new Date(ms).toLocaleTimeString("en-GB");
}

/** An expiry may be later than any date. */
export function dateTime(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? "in the far future" : date.toLocaleString("sv");
}

export function duration(ms: number): string {
  return prettyMs(ms, { unitCount: 2, secondsDecimalDigits: 0, hideYear: true });
}
