import type { Command } from "@commander-js/extra-typings";
import type { LiveKey } from "@coterie/client";
import { addReadOptions } from "../shared/connection/consistency-options.ts";
import { groupOption, inGroup } from "../shared/connection/group-option.ts";
import { addRangeOptions, rangeOf } from "../shared/connection/range-options.ts";
import { withExistingBucket } from "../shared/connection/with-store.ts";
import { jsonLine } from "../shared/output/json-line.ts";
import { keyToJson } from "../shared/output/key-value-text.ts";
import type { Terminal } from "../shared/output/terminal.ts";
import { addTransferOptions, callOptionsOf } from "../shared/transfer/transfer-options.ts";
import { noteNextPage, printNames, showPage, write } from "./listed-page.ts";

export function define(command: Command, terminal: Terminal): void {
  const own = addRangeOptions(addReadOptions(command).argument("<bucket>")).addOption(
    groupOption("only the keys of this group"),
  );
  addTransferOptions(own).action(async (name, options) => {
    const { group, r, concurrency, json } = options;
    const range = rangeOf(options);
    const asked = { ...callOptionsOf(options), ...range, r, concurrency };
    const last = await withExistingBucket(options, name, (bucket) =>
      showPage(
        range.limit,
        (limit) => inGroup(bucket, group).keys({ ...asked, limit }),
        (key) => show(terminal, key, json),
      ),
    );
    if (last === undefined) return;
    const end = { after: last.keyBytes, afterGroup: last.groupBytes };
    noteNextPage(terminal, ["keys", name], options, { group, ...range }, end);
  });
}

export const help = (program: string): string => `
One live key a line, in the order of their bytes. With --json each line is {"key"}, where a key that is not UTF-8 is
{"base64"}.

Without --group, the keys without a group come first, and then each group. Such a key follows the name of its group and
a tab, or its line has "group". --from, --to and --prefix apply to the keys within each group.

Examples:
  ${program} keys carts
  ${program} keys users --prefix user: --limit 100 --after user:4711
  ${program} keys orders --group-prefix acme/ --reverse`;

function show(terminal: Terminal, key: LiveKey, asJson: boolean | undefined): Promise<void> {
  const { groupBytes, keyBytes } = key;
  if (!asJson) return printNames(terminal, groupBytes ? [groupBytes, keyBytes] : [keyBytes]);
  const group = groupBytes && keyToJson(groupBytes);
  return write(terminal, `${jsonLine({ group, key: keyToJson(keyBytes) })}\n`);
}
