import type { Command } from "@commander-js/extra-typings";
import { CliError } from "../cli-error.ts";
import { bookmarkOption } from "../shared/connection/bookmark-file.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { addWriteOptions } from "../shared/connection/consistency-options.ts";
import { groupOption } from "../shared/connection/group-option.ts";
import { withBucket } from "../shared/connection/with-store.ts";
import { ttl } from "../shared/input/ttl.ts";
import { keyInWords } from "../shared/output/key-value-text.ts";
import { print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { expiresAtOption } from "./expires-at-option.ts";

export function define(command: Command, terminal: Terminal): void {
  const own = addWriteOptions(command)
    .argument("<bucket>", "bucket with mode lww")
    .argument("<key>")
    .option(
      "--ttl <duration>",
      "how long the value lives from now: 90s, 15m, 12h, 30d (default: the bucket's ttl)",
      ttl,
    )
    .addOption(expiresAtOption())
    .addOption(groupOption())
    .addOption(bookmarkOption());
  addClusterOptions(own).action(async (name, key, options) => {
    const found = await withBucket(options, name, (bucket, asked) =>
      bucket.touch(key, {
        ...asked(),
        w: options.w,
        ttlMs: options.ttl,
        expiresAtMs: options.expiresAt,
      }),
    );
    if (options.json) printJson(terminal, { found });
    if (!found)
      throw new CliError(
        "not_found",
        `bucket ${name} has no ${keyInWords(key, options.group)}: nothing to touch`,
      );
    if (!options.json) print(terminal, "touched");
  });
}

export const help = (program: string): string => `
Unlike a put, a touch never undoes a delete or another put. A value that expires later already, or never, stays so.

Examples:
  ${program} touch sessions 7f3a --ttl 30m`;
