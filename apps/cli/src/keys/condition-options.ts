import { type Command, Option } from "@commander-js/extra-typings";
import { wholeNumber } from "../shared/connection/cluster-options.ts";
import { sharedOptions } from "../shared/input/option-types.ts";

/** Adds the options that only writes to linearizable buckets have. They are the fields of `RawConditions`. */
export const addConditionOptions = sharedOptions((command: Command, versionMin: 0 | 1) => {
  const absent = versionMin === 0 ? "; 0: only if it is absent" : "";
  return command
    .option(
      "--if-version <n>",
      `in a linearizable bucket: only if the key has this version${absent}`,
      wholeNumber(versionMin, Number.MAX_SAFE_INTEGER),
    )
    .addOption(fenceOption());
});

export function fenceOption(): Option<"--fence <token>", undefined, undefined, number> {
  return new Option(
    "--fence <token>",
    "in a linearizable bucket: only if no later holder of the lock has written the key (COTERIE_TOKEN)",
  ).argParser(wholeNumber(1, Number.MAX_SAFE_INTEGER));
}
