import { compareBytes } from "@coterie/core";
import { successor } from "@coterie/versions";
import type { View } from "./terms.ts";

/** Keys of entries, `to` excluded, of which none is for scans of this view from this time on. */
export interface HiddenSpan {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
  readonly view: View;
  readonly sinceMs: number;
}

/** For each index. The oldest one is forgotten. */
const SPANS_MAX = 32;

/**
 * Remembers where scans of one index have met nothing but entries that had expired, or were for other views. Later
 * scans jump over these spans, so only the first one pays for them. A span that is forgotten only costs time.
 * Scans see only what is committed, so a failed transaction cannot make a span wrong.
 */
export class HiddenSpans {
  #spans: HiddenSpan[] = [];

  /** The span that a scan can jump over from this key. */
  around(key: Uint8Array, view: View, expiredByMs: number): HiddenSpan | undefined {
    return this.#spans.find(
      (span) => span.view === view && span.sinceMs <= expiredByMs && includes(span, key),
    );
  }

  /** Unites it with the spans that it touches. */
  add(span: HiddenSpan): void {
    const touching = this.#spans.filter(
      ({ view, from, to }) =>
        view === span.view && compareBytes(from, span.to) <= 0 && compareBytes(span.from, to) <= 0,
    );
    this.#replace(touching, [touching.reduce(united, span)]);
  }

  /** To be called when an entry is put. */
  split(key: Uint8Array): void {
    if (this.#spans.length === 0) return;
    const hit = this.#spans.filter((span) => includes(span, key));
    const halves = hit.flatMap((span) => [
      { ...span, to: new Uint8Array(key) },
      { ...span, from: successor(key) },
    ]);
    if (hit.length > 0) this.#replace(hit, halves);
  }

  #replace(old: readonly HiddenSpan[], added: readonly HiddenSpan[]): void {
    const kept = this.#spans.filter((span) => !old.includes(span));
    this.#spans = [...added, ...kept].slice(0, SPANS_MAX);
  }
}

function includes({ from, to }: HiddenSpan, key: Uint8Array): boolean {
  return compareBytes(key, to) < 0 && compareBytes(from, key) <= 0;
}

function united(a: HiddenSpan, b: HiddenSpan): HiddenSpan {
  return {
    from: compareBytes(a.from, b.from) < 0 ? a.from : b.from,
    to: compareBytes(a.to, b.to) > 0 ? a.to : b.to,
    view: a.view,
    sinceMs: Math.max(a.sinceMs, b.sinceMs),
  };
}
