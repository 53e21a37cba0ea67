import type { Command } from "@commander-js/extra-typings";
import { set } from "@coterie/client";
import { inGroup } from "../shared/connection/group-option.ts";
import { withFailFastStore } from "../shared/connection/with-store.ts";
import { ttl } from "../shared/input/ttl.ts";
import type { Terminal } from "../shared/output/terminal.ts";
import { addSetOptions, itemsOf, ValueAt } from "./typed-options.ts";
import { printWritten } from "./write-result.ts";

export function define(command: Command, terminal: Terminal): void {
  addSetOptions(command)
    .option("--ttl <duration>", "time after which the items expire: 90s, 15m, 12h, 30d", ttl)
    .action(async (bucket, key, items, options) => {
      const at = new ValueAt(set<unknown>(), options);
      const added = itemsOf(items, options);
      const { w, ttl: ttlMs } = options;
      const written = await withFailFastStore(options, (store, asked) =>
        inGroup(store.bucket(bucket, { type: at.type }), options.group).update(
          key,
          (changes) => at.changesOf(changes).add(...added),
          { ...asked(), w, ttlMs },
        ),
      );
      printWritten(terminal, options.json === true, "added", written);
    });
}

export const help = (program: string): string => `
A set merges by itself: nothing that is added at the same time is lost, also while nodes cannot reach one another. The
first use creates the bucket, with mode types. \`get\` prints the set as JSON.

As with \`put\`, a number such as 5 or -0.5, true and false are stored as JSON. Other words are text, also 007 and 1.10.

Examples:
  ${program} add baskets alice milk eggs
  ${program} add zips north 10115 --text-value
  ${program} add posts p1 new --field tags
  ${program} add online lobby alice --ttl 5m
  ${program} get baskets alice`;
