import type { MergeCommand } from "@coterie/shard-engine";
import type { FrameReader, FrameWriter } from "./frame.ts";

type Era = NonNullable<MergeCommand["era"]>;

const NO_ERA: { readonly era?: Era } = {};

/** Writes the first era as two zeros. A missing era is the same. */
export function encodeEra(frame: FrameWriter, era: Era | undefined): void {
  frame.uint32(era?.swept ?? 0);
  frame.uint32(era?.collected ?? 0);
}

export function decodeEra(frame: FrameReader): { readonly era?: Era } {
  const swept = frame.uint32();
  const collected = frame.uint32();
  return swept === 0 && collected === 0 ? NO_ERA : { era: { swept, collected } };
}
