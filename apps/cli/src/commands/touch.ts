import type { Command } from "commander";
import { CliError } from "../cli-error.ts";
import { bookmarkOption } from "../cluster/bookmark-file.ts";
import { addClusterOptions, type ClusterOptions } from "../cluster/cluster-options.ts";
import {
  addWriteOptions,
  type ConsistencyOptions,
  levelOf,
} from "../cluster/consistency-options.ts";
import { type GroupOption, groupOption, inGroup } from "../cluster/group-option.ts";
import { withBucket } from "../cluster/with-store.ts";
import { ttl } from "../input/ttl.ts";
import { keyInWords } from "../output/key-value-text.ts";
import { print, programName, type Terminal } from "../output/terminal.ts";

interface Options extends GroupOption, ClusterOptions, ConsistencyOptions {
  readonly ttl?: number;
}

export function define(command: Command, terminal: Terminal): void {
  addWriteOptions(command)
    .argument("<bucket>", "bucket with mode lww")
    .argument("<key>")
    .option(
      "--ttl <duration>",
      "how long the value lives from now: 90s, 15m, 12h, 30d (default: the bucket's ttl)",
      ttl,
    )
    .addOption(groupOption())
    .addOption(bookmarkOption())
    .action((bucket: string, key: string, options: Options) =>
      touch(terminal, bucket, key, options),
    );
  addClusterOptions(command);
  command.addHelpText(
    "after",
    `
Unlike a put, a touch never undoes a delete or another put. A value that expires later already, or never, stays so.

Examples:
  ${programName(terminal)} touch sessions 7f3a --ttl 30m`,
  );
}

async function touch(
  terminal: Terminal,
  name: string,
  key: string,
  options: Options,
): Promise<void> {
  const found = await withBucket(options, name, (bucket, left) =>
    inGroup(bucket, options.group).touch(key, {
      ...levelOf(options),
      ...left(),
      w: options.w,
      ttlMs: options.ttl,
    }),
  );
  if (options.json) print(terminal, JSON.stringify({ found }));
  if (!found)
    throw new CliError(
      "not_found",
      `bucket ${name} has no ${keyInWords(key, options.group)}: nothing to touch`,
    );
  if (!options.json) print(terminal, "touched");
}
