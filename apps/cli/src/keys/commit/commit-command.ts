import { createHash, randomBytes } from "node:crypto";
import type { Command } from "@commander-js/extra-typings";
import { type Committed, CoterieError } from "@coterie/client";
import { atomicOf, type Entry } from "@coterie/gateway/entries";
import { CliError } from "../../cli-error.ts";
import { cliErrorOf } from "../../shared/connection/client-error.ts";
import { addClusterOptions, wholeNumber } from "../../shared/connection/cluster-options.ts";
import { withBucket } from "../../shared/connection/with-store.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { colors, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { readTransaction } from "./transaction-file.ts";

/** An operation id has 32 hexadecimal digits. These are random, and the others a checksum of the transaction. */
const RANDOM_DIGITS = 24;

function declare(command: Command) {
  const own = command
    .argument("<bucket>", "linearizable bucket")
    .argument("[file]", "JSON list of checks, puts and deletes (default: stdin, which is also `-`)")
    .option(
      "--fence <token>",
      "only if no later holder of the lock has written one of the written keys (COTERIE_TOKEN)",
      wholeNumber(1, Number.MAX_SAFE_INTEGER),
    )
    .option("--operation-id <id>", "repeat a commit that ended in doubt; its error has the id");
  return addClusterOptions(own);
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action(async (name, file, options) => {
    if (file === undefined && terminal.stdin.isTTY)
      throw new CliError("usage", "name a file with the transaction, or pipe one in (see --help)");
    const entries = await readTransaction(terminal, file ?? "-");
    const { version, operationId } = await commit(name, entries, options);
    if (options.json) return printJson(terminal, { version, operationId });
    if (version === 0) return print(terminal, "all checks hold");
    print(terminal, "committed");
    print(terminal, colors(terminal).dim(`version ${version}`));
  });
}

export const help = (program: string): string => `
All entries take effect together, or none does. There are up to 100, each for another key:

  [{"put": "alice", "value": 90, "ifVersion": 12},
   {"put": "17", "group": "orders", "value": {"item": "tea"}, "ifVersion": 0, "ttl": "30d"},
   {"delete": "cart"},
   {"check": "price", "ifVersion": 8}]

"ifVersion" is the version that \`get\` shows, or 0 for a key that must be absent. If one does not hold, the exit code is
4. A string is stored as text, {"base64": "…"} as bytes, and any other value as JSON. After exit code 5, repeat the
command with --operation-id: the transaction then counts only once. A put removes the key's expiry: to keep it, pass
the "expiresAt" that \`get --json\` shows.

Examples:
  ${program} commit accounts transfer.json
  echo '{"put":"alice","value":90} {"put":"bob","value":10}' | ${program} commit accounts`;

async function commit(
  name: string,
  entries: readonly Entry[],
  options: Options,
): Promise<Committed> {
  const { fence } = options;
  const repeated = options.operationId?.toLowerCase();
  const random = (repeated ?? randomBytes(16).toString("hex")).slice(0, RANDOM_DIGITS);
  const checksum = createHash("sha256").update(JSON.stringify([name, fence]));
  for (const { value, ...rest } of entries) {
    checksum.update(JSON.stringify([rest, value?.encoding, value?.bytes.length]));
    checksum.update(value?.bytes ?? "");
  }
  const operationId = (random + checksum.digest("hex")).slice(0, 32);
  // The nodes know a repeat only by its id. They would call other entries committed, and not write them.
  if (repeated !== undefined && repeated !== operationId) {
    throw new CliError(
      "usage",
      "--operation-id is not the id of this transaction: repeat the same bucket, entries and --fence, or leave out the option for a new one. Nothing was written",
    );
  }
  const firstAttempt = repeated === undefined;
  return withBucket(options, name, (bucket, asked) =>
    atomicOf(bucket, entries)
      .commit({ timeoutMs: asked().timeoutMs, fence, operationId, firstAttempt })
      .catch((error: unknown) => {
        if (!(error instanceof CoterieError && error.inDoubt)) throw error;
        const advice = error.refusal?.cannotTell
          ? "read its keys, because a repeat cannot tell either"
          : `repeat the command with --operation-id ${operationId}, which is safe`;
        throw cliErrorOf(error, undefined, advice);
      }),
  );
}
