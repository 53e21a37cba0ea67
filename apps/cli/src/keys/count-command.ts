import type { Command } from "@commander-js/extra-typings";
import { addReadOptions } from "../shared/connection/consistency-options.ts";
import { groupOption, inGroup } from "../shared/connection/group-option.ts";
import {
  addBoundOptions,
  addPagedClusterOptions,
  groupsOf,
} from "../shared/connection/range-options.ts";
import { withExistingBucket } from "../shared/connection/with-store.ts";
import { print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { withProgress } from "../shared/transfer/transfer-bar.ts";
import { callOptionsOf } from "../shared/transfer/transfer-options.ts";

interface Counted {
  readonly keys: number;
  /** With --bytes. */
  readonly bytes?: number;
}

export function define(command: Command, terminal: Terminal): void {
  const own = addBoundOptions(command.argument("<bucket>"))
    .addOption(groupOption("only the keys of this group"))
    .option("--bytes", "also add up the bytes of the keys and their values");
  addPagedClusterOptions(addReadOptions(own)).action(async (name, options) => {
    const { group, from, to, prefix, r } = options;
    const counted = await withExistingBucket(options, name, (whole) =>
      withProgress(terminal, options, async (onProgress): Promise<Counted> => {
        const asked = {
          ...callOptionsOf(options),
          ...groupsOf(options),
          from,
          to,
          prefix,
          r,
          onProgress,
        };
        const bucket = inGroup(whole, group);
        return options.bytes ? bucket.size(asked) : { keys: await bucket.count(asked) };
      }),
    );
    if (options.json) printJson(terminal, counted);
    else print(terminal, options.bytes ? `${counted.keys}\t${counted.bytes}` : `${counted.keys}`);
  });
}

export const help = (program: string): string => `
Prints the number of keys that "keys" would list. With --bytes, a tab and their bytes follow: those of the keys and all
their values, without replicas. The time grows with the number of keys. "bucket show" has a quick estimate.

Examples:
  ${program} count orders --group alice --from 2026-01 --to 2026-04
  ${program} count orders --group-prefix acme/ --bytes`;
