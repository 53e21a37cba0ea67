import { type Command, Option } from "@commander-js/extra-typings";
import type { RawBucket } from "@coterie/client";
import { encodeUtf8, isJsonScalar } from "@coterie/core";
import { CliError } from "../cli-error.ts";
import { bookmarkOption } from "../shared/connection/bookmark-file.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { addWriteOptions, readForWrite } from "../shared/connection/consistency-options.ts";
import { groupOption } from "../shared/connection/group-option.ts";
import { withBucket } from "../shared/connection/with-store.ts";
import { ttl } from "../shared/input/ttl.ts";
import { contextBytesFromText, encodeValue, isJson } from "../shared/output/key-value-text.ts";
import { note, type Terminal } from "../shared/output/terminal.ts";
import { addConditionOptions } from "./condition-options.ts";
import { expiresAtOption } from "./expires-at-option.ts";
import { printWritten } from "./write-result.ts";

/** More than any node takes. The node knows its own limit, and names it. */
const INPUT_BYTES_MAX = 8 << 20;

export function define(command: Command, terminal: Terminal): void {
  const own = addWriteOptions(command)
    .argument("<bucket>", "bucket; its first use creates it with default settings")
    .argument("<key>", "key, 1 to 4096 bytes")
    .argument("<value>", "value; `-` reads it from stdin")
    .option(
      "--context <context>",
      "context of an earlier read; this write replaces the values that the read returned",
    )
    .addOption(
      new Option("--replace", "read the key first, and replace the values that it has").conflicts(
        "context",
      ),
    )
    .option("--json-value", "check that the value is valid JSON, and store it as JSON")
    .addOption(
      new Option(
        "--text-value",
        "store the value as text, although it is a number, true, false, or a JSON object or array",
      ).conflicts("jsonValue"),
    )
    .option("--ttl <duration>", "time after which the value expires: 90s, 15m, 12h, 30d", ttl)
    .addOption(expiresAtOption())
    .addOption(groupOption())
    .addOption(bookmarkOption());
  addClusterOptions(addConditionOptions(own, 0)).action(async (name, key, text, options) => {
    const { w, ttl, ifVersion, fence } = options;
    const given = { context: contextBytesFromText(options.context ?? "") };
    const bytes = text === "-" ? await inputOf(terminal) : encodeUtf8(text);
    const value = encodeValue(
      bytes,
      options.jsonValue ?? (!options.textValue && isJsonScalar(bytes)),
    );
    if (value.encoding === "utf8" && !options.textValue && isJsonDocument(bytes)) {
      const cure = "add --json-value, or --text-value if no index and no reader needs it as JSON";
      throw new CliError(
        "usage",
        `the value looks like JSON, and would be stored as text: ${cure}`,
      );
    }
    await withBucket(options, name, async (bucket, asked) => {
      // In the other modes, a put replaces the value without a read.
      const keepsSiblings = bucket.mode === "siblings";
      const basis =
        options.replace && keepsSiblings
          ? await bucket.get(key, readForWrite(asked(), bucket))
          : given;
      const terms = { ...asked(), w, ttlMs: ttl, expiresAtMs: options.expiresAt, ifVersion, fence };
      const written = await bucket.put(key, value, { context: basis.context }, terms);
      printWritten(terminal, options.json === true, "written", written);
      const values = keepsSiblings && !options.json ? await countValues(bucket, key) : 0;
      if (values < 2) return;
      const advice = '"coterie get" shows them, and "coterie put --replace" replaces them all';
      note(terminal, `the key now has ${values} values (siblings): ${advice}`);
    });
  });
}

async function inputOf({ stdin }: Terminal): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of stdin) {
    chunks.push(Buffer.from(chunk));
    length += chunks.at(-1)!.length;
    if (length > INPUT_BYTES_MAX) {
      const why = `the input has more than ${INPUT_BYTES_MAX >> 20} MiB, which no node takes as a value`;
      throw new CliError("invalid", `${why}: split it`);
    }
  }
  return new Uint8Array(Buffer.concat(chunks));
}

function isJsonDocument(bytes: Uint8Array): boolean {
  const text = Buffer.from(bytes).toString().trim();
  return /^[[{]/.test(text) && isJson(text);
}

/** 0 if the read fails or is slow. The write is done, and its user may not be allowed to read. */
function countValues(bucket: RawBucket, key: string): Promise<number> {
  return bucket.get(key, { timeoutMs: 1_000 }).then(
    ({ siblings }) => siblings.length,
    () => 0,
  );
}

export const help = (program: string): string => `
In a bucket with siblings, a write without --context or --replace replaces nothing: if the key has a value, both are
kept. In other buckets it replaces the value. In a linearizable one, --if-version takes the place of --context.

A number such as 5 or -0.5, true and false are stored as JSON. Other values are stored as text, or as bytes. So are
007 and 1.10, because a number would lose their zeros. --json-value stores a price such as 9.90 as a number.

Examples:
  ${program} put carts alice milk
  ${program} put carts alice tea --replace
  ${program} put users 42 '{"name":"Ada"}' --json-value
  ${program} put zips ada 10115 --text-value
  ${program} put photos cat - < cat.jpg
  ${program} put carts alice eggs --context CONTEXT --w 3
  ${program} put messages 0001 hello --group room-1
  ${program} put sessions 7f3a alice --ttl 30m
  ${program} put usernames ada 42 --if-version 0      fails if somebody else has the name`;
