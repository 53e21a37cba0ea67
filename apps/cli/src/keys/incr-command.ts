import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import { counter } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { inGroup } from "../shared/connection/group-option.ts";
import { withFailFastStore } from "../shared/connection/with-store.ts";
import { ttl } from "../shared/input/ttl.ts";
import type { Terminal } from "../shared/output/terminal.ts";
import { fenceOption } from "./condition-options.ts";
import { addTypedOptions, ValueAt } from "./typed-options.ts";
import { printWritten } from "./write-result.ts";

export function define(command: Command, terminal: Terminal): void {
  addTypedOptions(command, "counter")
    .argument("[by]", "whole number to add; write a negative one after --", wholeNumber, 1)
    .option(
      "--ttl <duration>",
      "lifetime of a new linearizable number, or length of a counter's fixed windows: 1s, 1m, 1h, 1d",
      ttl,
    )
    .option(
      "--min <n>",
      "in a linearizable bucket: fail if the new number would be lower",
      wholeNumber,
    )
    .option(
      "--max <n>",
      "in a linearizable bucket: fail if the new number would be higher",
      wholeNumber,
    )
    .addOption(fenceOption())
    .action(async (bucket, key, by, options) => {
      const at = new ValueAt(counter(), options);
      const { w, ttl: ttlMs, min, max, fence, group } = options;
      const written = await withFailFastStore(options, async (store, asked) => {
        const raw = inGroup(store.rawBucket(bucket), group);
        const terms = { ...asked(), w, ttlMs };
        if (!raw.isLinearizable && (min ?? max ?? fence) === undefined) {
          const counters = inGroup(store.bucket(bucket, { type: at.type }), group);
          return counters.updateAndGet(
            key,
            (changes) => at.changesOf(changes).increment(by),
            terms,
          );
        }
        if (options.field !== undefined)
          throw new CliError(
            "usage",
            "--field: a linearizable number is the whole value of its key",
          );
        const exact = await raw.increment(key, by, { ...terms, min, max, fence });
        return { ...exact, context: new Uint8Array(0) };
      });
      // A copy has no `value` if the node has told none, as to a user who may only write.
      const { value } = { ...written };
      const count = value === undefined ? undefined : at.valueIn(value);
      printWritten(terminal, options.json === true, "counted", written, count);
    });
}

export const help = (program: string): string => `
All increments count, also those that are made at the same time, or while nodes cannot reach one another. The first use
creates the bucket, with mode types. If the answer is lost (exit code 5), the increment may have counted: read the counter
before you repeat it.

In a linearizable bucket, the new number is exact, and can have limits. At a limit, nothing is counted (exit code 4).
A number that is beyond a limit may move towards it. --ttl counts from the first increment, and later ones keep the expiry.

Examples:
  ${program} incr hits /home
  ${program} incr stock apples -- -12
  ${program} incr posts p1 --field likes
  ${program} incr calls alice --ttl 1m
  ${program} incr seats row-1 --min 0 -- -3      in a linearizable bucket
  ${program} get hits /home`;

function wholeNumber(text: string): number {
  const value = Number(text);
  if (text.trim() !== "" && Number.isSafeInteger(value)) return value;
  throw new InvalidArgumentError("It must be a whole number.");
}
