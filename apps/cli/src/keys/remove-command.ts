import { isDeepStrictEqual } from "node:util";
import type { Command } from "@commander-js/extra-typings";
import { set } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { readForWrite } from "../shared/connection/consistency-options.ts";
import { inGroup } from "../shared/connection/group-option.ts";
import { existingBucket, withFailFastStore } from "../shared/connection/with-store.ts";
import type { Terminal } from "../shared/output/terminal.ts";
import { visible } from "../shared/output/visible.ts";
import { addSetOptions, itemsOf, ValueAt } from "./typed-options.ts";
import { printWritten } from "./write-result.ts";

export function define(command: Command, terminal: Terminal): void {
  addSetOptions(command).action(async (name, key, items, options) => {
    const at = new ValueAt(set<unknown>(), options);
    // Without a flag, the word 8 names both the number and the text, so that neither stays behind.
    const meanings = itemsOf(items, options).map((item, i) =>
      options.jsonValue ? [item] : [...new Set([item, items[i]])],
    );
    const { w } = options;
    const written = await withFailFastStore(options, async (store, asked) => {
      await existingBucket(store, name);
      const bucket = inGroup(store.bucket(name, { type: at.type }), options.group);
      const seen = await bucket.get(key, readForWrite(asked(), store.rawBucket(name)));
      const there = at.valueIn(seen.value);
      const found = meanings.map((each) =>
        each.filter((meant) => there.some((item) => isDeepStrictEqual(item, meant))),
      );
      const missing = items.filter((_, i) => found[i]!.length === 0);
      if (missing.length > 0) {
        const quote = options.jsonValue ? "" : '"';
        const list = missing.map((item) => quote + visible(item) + quote).join(", ");
        const doubt = seen.receipt.intersects ? "" : ", but too few primaries answered to be sure";
        throw new CliError("not_found", `the set has no ${list}${doubt}: nothing was removed`);
      }
      const change = { ...asked(), w, seen };
      return bucket.update(key, (changes) => at.changesOf(changes).remove(...found.flat()), change);
    });
    printWritten(terminal, options.json === true, "removed", written);
  });
}

export const help = (program: string): string => `
The command reads the key first, and removes what it found. An item that is added in between stays. With --level
quorum or all, the read asks a majority at least. --strict is for the read, too.

A word such as 8 removes both the number and the text. With --json-value or --text-value, it removes only one of them.

Examples:
  ${program} remove baskets alice eggs
  ${program} remove posts p1 old --field tags`;
