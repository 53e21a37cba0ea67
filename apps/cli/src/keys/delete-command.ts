import type { Command } from "@commander-js/extra-typings";
import type { Seen } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { bookmarkOption } from "../shared/connection/bookmark-file.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { addWriteOptions, readForWrite } from "../shared/connection/consistency-options.ts";
import { groupOption } from "../shared/connection/group-option.ts";
import { withBucket } from "../shared/connection/with-store.ts";
import { contextBytesFromText, keyInWords } from "../shared/output/key-value-text.ts";
import type { Terminal } from "../shared/output/terminal.ts";
import { notFound } from "./absent-key.ts";
import { addConditionOptions } from "./condition-options.ts";
import { printWritten } from "./write-result.ts";

export function define(command: Command, terminal: Terminal): void {
  const own = addWriteOptions(command)
    .argument("<bucket>")
    .argument("<key>")
    .option(
      "--context <context>",
      "context of an earlier read; deletes only the values that the read returned",
    )
    .addOption(groupOption())
    .addOption(bookmarkOption());
  addClusterOptions(addConditionOptions(own, 1)).action(async (bucketName, key, options) => {
    const { w, context, ifVersion, fence } = options;
    const isGiven = context !== undefined || ifVersion !== undefined;
    const given = isGiven ? { context: contextBytesFromText(context ?? "") } : undefined;
    if (ifVersion === undefined && given?.context.length === 0) {
      // A delete with it would succeed, and leave all values.
      throw new CliError(
        "usage",
        "--context is empty, as for a key that never had a value: give the context of a read, or leave out the option to delete what is there now",
      );
    }
    const deleted = await withBucket(options, bucketName, async (bucket, asked) => {
      const found =
        given === undefined ? await bucket.get(key, readForWrite(asked(), bucket)) : undefined;
      const isAbsent = found?.siblings.length === 0;
      const nothingToDelete = (more = ""): Error =>
        notFound(bucket, found!, keyInWords(key, options.group), `: nothing to delete${more}`);
      if (isAbsent && fence === undefined) throw nothingToDelete();
      // A counter may have gone on since the read, whose context cannot say how far it was.
      const everything = bucket.hasDataTypes ? { context: new Uint8Array(0) } : undefined;
      const seen: Seen & { readonly version?: number } = given ?? everything ?? found!;
      const conditions = { ifVersion: ifVersion ?? seen.version, fence };
      const written = await bucket.delete(key, seen, { ...asked(), w, ...conditions });
      // The fence counts all the same.
      if (isAbsent) throw nothingToDelete(`. From now on, its fence is ${fence}`);
      return written;
    });
    printWritten(terminal, options.json === true, "deleted", deleted);
  });
}

export const help = (program: string): string => `
Without --context or --if-version the command reads the key first and deletes what it found. A value written in between
is kept. With --level quorum or all, the read asks a majority at least. --strict is for the read, too.

Examples:
  ${program} delete carts alice
  ${program} delete carts alice --context CONTEXT --level all`;
