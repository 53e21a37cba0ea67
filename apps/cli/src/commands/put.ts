import type { Command } from "@commander-js/extra-typings";
import { encodeUtf8 } from "@coterie/core";
import { bookmarkOption } from "../cluster/bookmark-file.ts";
import { addClusterOptions } from "../cluster/cluster-options.ts";
import { addConditionOptions } from "../cluster/condition-options.ts";
import { addWriteOptions } from "../cluster/consistency-options.ts";
import { groupOption } from "../cluster/group-option.ts";
import { withBucket } from "../cluster/with-store.ts";
import { readStdin } from "../input/read-stdin.ts";
import { ttl } from "../input/ttl.ts";
import { contextBytesFromText, encodeValue } from "../output/key-value-text.ts";
import type { Terminal } from "../output/terminal.ts";
import { printWritten } from "../output/write-result.ts";

export function define(command: Command, terminal: Terminal): void {
  const own = addWriteOptions(command)
    .argument("<bucket>", "bucket; its first use creates it with default settings")
    .argument("<key>", "key, 1 to 4096 bytes")
    .argument("<value>", "value; `-` reads it from stdin")
    .option(
      "--context <context>",
      "context of an earlier read; this write replaces the values that the read returned",
    )
    .option("--json-value", "check that the value is valid JSON, and store it as JSON")
    .option("--ttl <duration>", "time after which the value expires: 90s, 15m, 12h, 30d", ttl)
    .addOption(groupOption())
    .addOption(bookmarkOption());
  addClusterOptions(addConditionOptions(own, 0)).action(async (name, key, text, options) => {
    const { w, ttl, ifVersion, fence } = options;
    const basis = { context: contextBytesFromText(options.context ?? "") };
    const bytes = text === "-" ? await readStdin(terminal) : encodeUtf8(text);
    const value = encodeValue(bytes, options.jsonValue === true);
    const written = await withBucket(options, name, (bucket, asked) =>
      bucket.put(key, value, basis, { ...asked(), w, ttlMs: ttl, ifVersion, fence }),
    );
    printWritten(terminal, options.json === true, "written", written);
  });
}

export const help = (program: string): string => `
Without --context the write replaces nothing: if the key has a value, both are kept. In a linearizable bucket it
replaces the value, and --if-version takes the place of --context.

Examples:
  ${program} put carts alice milk
  ${program} put users 42 '{"name":"Ada"}' --json-value
  ${program} put photos cat - < cat.jpg
  ${program} put carts alice eggs --context CONTEXT --w 3
  ${program} put messages 0001 hello --group room-1
  ${program} put sessions 7f3a alice --ttl 30m
  ${program} put usernames ada 42 --if-version 0      fails if somebody else has the name`;
