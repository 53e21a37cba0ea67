import { once } from "node:events";
import type { Writable } from "node:stream";
import type { LiveBucket, PlanOutput } from "@coterie/backup";
import { jsonOf, withoutExpired } from "@coterie/data-types";
import { live, type VersionSet } from "@coterie/versions";
import { valueToText } from "../shared/output/key-value-text.ts";

/** A plan shows this many characters of a value, and this many concurrent values. */
const SHOWN_MAX = { characters: 60, values: 3 };

/** Writes a plan to a stream, with keys and values as other commands print them. */
export function planOutput(output: Writable, bucket: LiveBucket): PlanOutput {
  let drained: Promise<unknown> | undefined;
  return {
    async write(text) {
      if (output.write(text)) return;
      drained ??= once(output, "drain").finally(() => {
        drained = undefined;
      });
      await drained;
    },
    showName: (bytes) => valueToText({ bytes, encoding: "utf8" }, (text) => text),
    showValue: (set, nowMs) => shown(bucket, set, nowMs),
  };
}

/** The beginning of what readers see. Null if they see nothing. */
function shown(bucket: LiveBucket, set: VersionSet, nowMs: number): string | null {
  const texts = bucket.hasDataTypes
    ? [jsonOf(withoutExpired(set, nowMs)) ?? []].flat()
    : live(set, nowMs).map(({ value: bytes, encoding }) =>
        valueToText({ bytes, encoding: encoding === "entry" ? "bytes" : encoding }, (text) => text),
      );
  if (texts.length <= 1) return texts[0] === undefined ? null : beginOf(texts[0]);
  const rest = texts.length > SHOWN_MAX.values ? ["…"] : [];
  return `${texts.length} values: ${[...texts.slice(0, SHOWN_MAX.values).map(beginOf), ...rest].join(" | ")}`;
}

function beginOf(text: string): string {
  const { characters } = SHOWN_MAX;
  const begin = [...text.slice(0, 2 * characters)].slice(0, characters).join("");
  return begin.length < text.length ? `${begin}…` : begin;
}
