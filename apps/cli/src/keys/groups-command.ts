import type { Command } from "@commander-js/extra-typings";
import { addReadOptions } from "../shared/connection/consistency-options.ts";
import { addPagedClusterOptions, limitOption } from "../shared/connection/range-options.ts";
import { withExistingBucket } from "../shared/connection/with-store.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import { jsonLine } from "../shared/output/json-line.ts";
import { keyToJson } from "../shared/output/key-value-text.ts";
import type { Terminal } from "../shared/output/terminal.ts";
import { callOptionsOf } from "../shared/transfer/transfer-options.ts";
import { noteNextPage, printNames, showPage, write } from "./listed-page.ts";

export function define(command: Command, terminal: Terminal): void {
  const own = command
    .argument("<bucket>")
    .option("--prefix <text>", "groups that begin with it", notEmpty)
    .option("--after <name>", "go on after this group, the last of the page before")
    .option("--reverse", "the highest name first")
    .addOption(limitOption("groups"));
  addPagedClusterOptions(addReadOptions(own)).action(async (name, options) => {
    const { reverse, prefix, limit, after, r, json } = options;
    const range = { reverse, ...(prefix && { prefix }), limit, after };
    const last = await withExistingBucket(options, name, (bucket) =>
      showPage(
        limit,
        (limit) => bucket.groups({ ...callOptionsOf(options), ...range, r, limit }),
        ({ groupBytes }) =>
          json
            ? write(terminal, `${jsonLine({ group: keyToJson(groupBytes) })}\n`)
            : printNames(terminal, [groupBytes]),
      ),
    );
    if (last !== undefined)
      noteNextPage(terminal, ["groups", name], options, range, { after: last.groupBytes });
  });
}

export const help = (program: string): string => `
One line for each group that has a live key, in the order of their bytes. With --json each line is {"group"}.

Examples:
  ${program} groups orders
  ${program} groups orders --prefix acme/ --limit 100`;
