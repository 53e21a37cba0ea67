import { type Command, Option } from "@commander-js/extra-typings";
import type { CallOptions, RawBucket, ReadOptions } from "@coterie/client";
import { flagWords } from "../input/flag-words.ts";
import { type OptionsOf, sharedOptions } from "../input/option-types.ts";
import { wholeNumber } from "./cluster-options.ts";

export type ConsistencyOptions = OptionsOf<typeof addReadOptions> &
  OptionsOf<typeof addWriteOptions>;

const COUNT_MAX = 255;

export const addReadOptions = sharedOptions((command: Command) =>
  addLevel(
    command.option("--r <n>", "number of replicas that must answer", wholeNumber(1, COUNT_MAX)),
  ),
);

export const addWriteOptions = sharedOptions((command: Command) =>
  addLevel(
    command.option(
      "--w <n>",
      "number of replicas that must have the write on disk",
      wholeNumber(1, COUNT_MAX),
    ),
  ),
);

/** The options of a call. An explicit number has priority over the level. */
export function levelOf({
  level,
  strict,
  eachRegion,
}: ConsistencyOptions): Pick<CallOptions, "level" | "strict" | "regions"> {
  return {
    level,
    ...(strict === true ? { strict: true } : {}),
    ...(eachRegion && { regions: "each" }),
  };
}

/** The options of a read as words of a command line, for a command that goes on in the same way. */
export function readOptionWords({ r, level, strict, eachRegion }: ConsistencyOptions): string[] {
  return flagWords({ r, level, strict, eachRegion });
}

/**
 * The options of a read that decides what is written. The bucket's own reads are enough for an ordinary write. Where
 * the write asks for more, the read asks for a majority or the strict minimum. Before a write to all replicas, it finds
 * all that W of them have. It asks no more than that takes: a replica that recovers confirms writes, and cannot answer
 * reads yet.
 */
export function readForWrite(
  { level, strict, regions, timeoutMs, bookmark }: CallOptions & Pick<ReadOptions, "bookmark">,
  { isLinearizable, readNumbers }: Pick<RawBucket, "isLinearizable" | "readNumbers">,
): ReadOptions {
  const kept = { timeoutMs, ...(bookmark && { bookmark }) };
  // Such reads always need a majority, and take no level.
  if (isLinearizable) return kept;
  // The write creates the bucket, with defaults that are enough for any write.
  if (readNumbers === undefined) return { ...kept, strict, regions };
  const { n, r, rMin, w } = readNumbers;
  const majority = level === "quorum" || level === "all" ? Math.floor(n / 2) + 1 : 1;
  const meetingWrites = level === "all" ? n - w + 1 : 1;
  const needed = Math.max(r, majority, meetingWrites, strict ? rMin : 1);
  return { ...kept, r: needed, strict, regions };
}

const LEVELS = ["one", "quorum", "all"] as const;

const addLevel = sharedOptions((command: Command) =>
  command
    .addOption(
      new Option("--level <level>", "the same by name, instead of a number").choices(LEVELS),
    )
    .option("--strict", "count only the key's own replicas, not nodes that stand in for them")
    .option(
      "--each-region",
      "wait for that many replicas in every region, not only in the near one",
    ),
);
