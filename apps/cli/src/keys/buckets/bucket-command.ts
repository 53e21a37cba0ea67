import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import { type AlterBucketOptions, type BucketInfo, shortageOfOwners } from "@coterie/client/core";
import { nodesInWords } from "@coterie/core";
import type { Bucket, ListBucketsResponse } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { hearsMajority } from "../../cluster/other-views.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import {
  addClusterOptions,
  type ClusterOptions,
  wholeNumber,
} from "../../shared/connection/cluster-options.ts";
import { groupOption, inGroup } from "../../shared/connection/group-option.ts";
import { ifAnswered } from "../../shared/connection/passing-errors.ts";
import { groupPrefixOption, groupsOf } from "../../shared/connection/range-options.ts";
import { withExistingBucket } from "../../shared/connection/with-store.ts";
import { answerTo } from "../../shared/input/answer-to.ts";
import { flagOf } from "../../shared/input/flag-words.ts";
import { warnIfRepeated } from "../../shared/input/idle-flags.ts";
import { notEmpty } from "../../shared/input/not-empty.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { ttl, ttlToText } from "../../shared/input/ttl.ts";
import {
  bucketToJson,
  indexToText,
  indexWarnings,
  type ModeName,
  modes,
  modeToText,
} from "../../shared/output/bucket-text.ts";
import { table } from "../../shared/output/table.ts";
import {
  note,
  print,
  printJson,
  programName,
  type Terminal,
} from "../../shared/output/terminal.ts";
import { secondsSince } from "../../shared/transfer/summary.ts";
import { withProgress } from "../../shared/transfer/transfer-bar.ts";
import { addTransferOptions, callOptionsOf } from "../../shared/transfer/transfer-options.ts";
import { sizeToCells, sizeToJson, sizeToText } from "./bucket-size-text.ts";

const COUNT_MAX = 255;
const MODE_NAMES = Object.keys(modes) as ModeName[];

/** A change takes up to ten round trips to a majority of the owners, which may be far away. */
const CHANGE_TIMEOUT_MS = 30_000;

export function define(command: Command, terminal: Terminal): void {
  defineCreate(command, terminal);
  const list = command.command("list").description("list all buckets, with their keys and bytes");
  addClusterOptions(list).action((options) => listAll(terminal, options));
  const show = command.command("show").description("show one bucket").argument("<name>");
  addClusterOptions(show).action((name, options) => showOne(terminal, name, options));
  defineSet(command, terminal);
  defineClear(command, terminal);
  defineDrop(command, terminal);
}

export const help = (program: string): string => `
Examples:
  ${program} bucket create sessions --n 3 --mode lww
  ${program} bucket list
  ${program} bucket show sessions --json`;

function declareCreate(command: Command) {
  const count = wholeNumber(1, COUNT_MAX);
  const create = command
    .command("create")
    .description("create a bucket; its N and mode can never change")
    .argument("<name>", "name, 1 to 64 characters of A-Z a-z 0-9 . _ -")
    .option(
      "--n <n>",
      "number of replicas of each key (default: 3). With 1, a lost disk loses keys",
      count,
    )
    .option("--r <n>", "number of replicas that a read waits for (default: a majority of N)", count)
    .option(
      "--w <n>",
      "number of replicas that must have a write on disk (default: a majority of N)",
      count,
    )
    .option("--r-min <n>", "smallest R that strict reads may use (default: a majority of N)", count)
    .option(
      "--w-min <n>",
      "smallest W that strict writes may use (default: a majority of N). With 1, a lost disk loses the writes that only it had",
      count,
    )
    .addOption(
      new Option(
        "--mode <mode>",
        "siblings: keep all concurrent writes. lww: the last write wins. types: merge sets, counters, flags, registers and maps. linearizable: one write after the other, with compare-and-set",
      )
        .choices(MODE_NAMES)
        .default("siblings"),
    )
    .option("--ttl <duration>", "default time after which values expire: 90s, 15m, 12h, 30d", ttl)
    .option(
      "--home <region>",
      'the region that has the replicas of a linearizable bucket, or "all" to spread them (default: "all" with three or more regions. With two, you must choose)',
    )
    .option(
      "--index <name=fields>",
      "an index, such as byEmail=email,at. It can be repeated",
      withIndex,
    );
  return addClusterOptions(create, CHANGE_TIMEOUT_MS);
}

function withIndex(text: string, earlier: { name: string; fields: string[] }[] = []) {
  const [, name, fields] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
  if (fields === undefined)
    throw new InvalidArgumentError("Give a name and its fields, as in byEmail=email,at.");
  return [...earlier, { name: name!, fields: fields.split(",") }];
}

type CreateOptions = OptionsOf<typeof declareCreate>;

function defineCreate(command: Command, terminal: Terminal): void {
  const create = declareCreate(command).addHelpText("after", createHelp(programName(terminal)));
  create.action(async (name, options) => {
    checkMode(options);
    const { n = 0, r = 0, w = 0, rMin = 0, wMin = 0, mode, home, ttl: ttlMs = 0 } = options;
    const { index: indexes = [] } = options;
    const bucket = {
      name,
      n,
      r,
      w,
      rMin,
      wMin,
      mode: modes[mode],
      ttlMs,
      home,
      indexes,
    } satisfies Record<keyof BucketInfo | "rMin" | "wMin", unknown>;
    const cluster = new ClusterAdmin(options);
    const { bucket: made, existed } = await cluster.command("createBucket", { bucket });
    if (!existed) await warn(terminal, cluster, made!);
    if (options.json) return printJson(terminal, { bucket: bucketToJson(made!), existed });
    print(terminal, `${existed ? "was there already" : "created"}: ${line(made!)}`);
  });
}

const createHelp = (program: string): string => `
Examples:
  ${program} bucket create carts
  ${program} bucket create sessions --mode lww --ttl 30m
  ${program} bucket create metrics --r 1 --w 1 --mode lww
  ${program} bucket create accounts --mode linearizable`;

function defineSet(command: Command, terminal: Terminal): void {
  const count = wholeNumber(1, COUNT_MAX);
  const set = command
    .command("set")
    .description("change R, W or the time to live of a bucket")
    .argument("<name>")
    .option("--r <n>", "number of replicas that a read waits for", count)
    .option("--w <n>", "number of replicas that must have a write on disk", count)
    .option(
      "--ttl <duration>",
      "default time after which later writes expire: 90s, 15m, 12h, 30d",
      ttl,
    )
    .option("--no-ttl", "later writes stay for ever")
    .addOption(new Option("--mode <mode>").choices(MODE_NAMES).hideHelp())
    .addOption(new Option("--n <n>").argParser(count).hideHelp())
    .addOption(new Option("--r-min <n>").argParser(count).hideHelp())
    .addOption(new Option("--w-min <n>").argParser(count).hideHelp());
  // Both flags set one option, so commander sees no conflict between them.
  const ttlFlags = new Set<string>();
  for (const flag of ["ttl", "no-ttl"]) set.on(`option:${flag}`, () => ttlFlags.add(flag));
  set.hook("preAction", () => {
    if (ttlFlags.size > 1)
      throw new CliError("usage", "--ttl cannot be used with --no-ttl: give one of them");
  });
  set.addHelpText("after", setHelp(programName(terminal)));
  addClusterOptions(set, CHANGE_TIMEOUT_MS).action(async (name, options) => {
    const { n, r, w, rMin, wMin, mode, ttl: ttlMs } = options;
    const changes = { r, w, ttlMs } satisfies Record<
      keyof AlterBucketOptions & keyof BucketInfo,
      unknown
    >;
    if ([n, rMin, wMin, mode, ...Object.values(changes)].every((each) => each === undefined)) {
      const help = `${programName(terminal)} bucket set --help`;
      throw new CliError(
        "usage",
        `nothing to change: give --r, --w, --ttl or --no-ttl (see \`${help}\`)`,
      );
    }
    const expiry = ttlMs === false ? { noTtl: true } : { ttlMs };
    const request = { name, n, r, w, rMin, wMin, ...expiry, ...(mode && { mode: modes[mode] }) };
    const cluster = new ClusterAdmin(options);
    const changed = await cluster.command("alterBucket", request);
    const bucket = changed.bucket!;
    const { unheard, unchanged } = changed;
    await warn(terminal, cluster, bucket);
    if (w === bucket.n && w > 1) {
      note(
        terminal,
        `warning: with W=${w}, writes fail while a replica is down and no other owner can stand in`,
      );
    }
    if ((r ?? w) !== undefined && bucket.r + bucket.wLowest <= bucket.n) {
      const missed =
        bucket.r + bucket.w <= bucket.n
          ? `a write with W=${bucket.w}`
          : `an earlier write with W=${bucket.wLowest}: run "coterie repair"`;
      note(terminal, `warning: a read with R=${bucket.r} can miss ${missed}`);
    }
    printChange(terminal, options, unchanged ? "was set already" : "changed", bucket, unheard);
  });
}

const setHelp = (program: string): string => `
Stored values keep their expiry. --n, --mode, --r-min and --w-min cannot change: name one, and the error has the commands
that move the data to a new bucket.

Examples:
  ${program} bucket set sessions --ttl 1h
  ${program} bucket set metrics --r 1 --w 3`;

function defineDrop(command: Command, terminal: Terminal): void {
  const drop = command
    .command("drop")
    .description("delete a bucket with all its keys, at once")
    .argument("<name>")
    .option("--yes", "do not ask for confirmation; only a backup can bring the bucket back")
    .option("--keep-settings", "put an empty bucket with the same settings in its place");
  drop.addHelpText("after", dropHelp(programName(terminal)));
  addClusterOptions(drop, CHANGE_TIMEOUT_MS).action(async (name, options) => {
    const { yes, keepSettings = false } = options;
    const effect = `this deletes bucket "${name}" with all its keys, and only a backup can bring them back`;
    if (!yes && !terminal.stdin.isTTY) throw new CliError("usage", `${effect}: add --yes to do it`);
    const found = await new ClusterAdmin(options).ask("dropBucket", { name, lookUp: true });
    const bucket = found.bucket!;
    if (!yes && (await answerTo(terminal, `${effect}. Type its name to go on: `)) !== name) {
      throw new CliError("usage", `that is not "${name}": nothing was dropped`);
    }
    // The deadline begins anew, because a person may have thought for long.
    const { unheard } = await new ClusterAdmin(options).command("dropBucket", {
      name,
      generation: bucket.generation,
      keepSettings,
    });
    printChange(terminal, options, keepSettings ? "emptied" : "dropped", bucket, unheard);
  });
}

const dropHelp = (program: string): string => `
It needs a majority of the owners. Nodes free the space in the background. Without --keep-settings, reads and writes of
this name fail until the bucket is created again.

Examples:
  ${program} bucket drop imports
  ${program} bucket drop cache --keep-settings --yes`;

function printChange(
  terminal: Terminal,
  { json }: ClusterOptions,
  done: string,
  bucket: Bucket,
  unheard: readonly string[],
): void {
  if (json) printJson(terminal, { bucket: bucketToJson(bucket), unheard });
  else print(terminal, `${done}: ${line(bucket)}`);
  if (unheard.length === 0) return;
  note(
    terminal,
    `warning: ${nodesInWords(unheard)} did not confirm. Such a node serves the bucket as it was until it reaches another one`,
  );
}

function defineClear(command: Command, terminal: Terminal): void {
  const clear = command
    .command("clear")
    .description("delete every key of a bucket; its name and definition stay")
    .argument("<name>")
    .option("--yes", "confirm the deletion; only a backup can bring the keys back")
    .option("--prefix <text>", "only keys that begin with it", notEmpty)
    .addOption(groupOption("only the keys of this group"))
    .addOption(groupPrefixOption());
  warnIfRepeated(terminal, clear, ["prefix", "group", "group-prefix"]);
  clear.addHelpText("after", clearHelp(programName(terminal)));
  addTransferOptions(clear).action(async (name, options) => {
    const { yes, group, prefix, concurrency, json } = options;
    if (!yes) throw await unconfirmedClear(terminal, name, options);
    const beganMs = performance.now();
    const deleted = await withExistingBucket(options, name, (bucket) =>
      withProgress(terminal, options, (onProgress) =>
        inGroup(bucket, group).clear({
          ...callOptionsOf(options),
          ...(prefix !== undefined && { prefix }),
          ...groupsOf(options),
          concurrency,
          onProgress,
        }),
      ),
    );
    const seconds = secondsSince(beganMs);
    const text = `${deleted} ${deleted === 1 ? "key" : "keys"} deleted in ${seconds} s`;
    print(terminal, json ? JSON.stringify({ deleted, seconds }) : text);
  });
}

/** The error that asks for --yes. It says how many keys would go. */
async function unconfirmedClear(
  terminal: Terminal,
  name: string,
  options: ClusterOptions & Partial<Record<"group" | "groupPrefix" | "prefix", string>>,
): Promise<CliError> {
  const { group, groupPrefix, prefix, timeoutMs } = options;
  const keys = await withExistingBucket(options, name, (bucket) =>
    withProgress(terminal, options, (onProgress) =>
      inGroup(bucket, group).count({ ...groupsOf(options), prefix, timeoutMs, onProgress }),
    ),
  );
  const which = [
    prefix && ` that begins with "${prefix}"`,
    group && ` in group "${group}"`,
    groupPrefix && ` in the groups that begin with "${groupPrefix}"`,
  ].join("");
  const effect = `this deletes every key${which} of bucket "${name}", ${keys} at present`;
  return new CliError("usage", `${effect}: add --yes to do it`);
}

const clearHelp = (program: string): string => `
Each key is read and deleted by itself. What is written meanwhile may stay. After a failure the same command goes on.

Examples:
  ${program} bucket clear sessions --yes
  ${program} bucket clear users --prefix test: --yes
  ${program} bucket clear orders --group-prefix acme/ --yes`;

/** Options that a linearizable bucket does not have. */
const NOT_LINEARIZABLE = ["r", "w", "rMin", "wMin", "ttl"] as const;

function checkMode(options: CreateOptions): void {
  if (options.mode !== "linearizable") return;
  const given = NOT_LINEARIZABLE.find((name) => options[name] !== undefined);
  if (given === undefined) return;
  const reason =
    given === "ttl"
      ? "each put there says when its value expires"
      : "each read and each write there needs a majority of the replicas";
  throw new CliError(
    "usage",
    `${flagOf(given)} cannot be used with --mode linearizable: ${reason}`,
  );
}

/**
 * Warns if the bucket wants more replicas than there are owners. If the ring cannot be read, the bucket is still
 * created.
 */
async function warn(terminal: Terminal, cluster: ClusterAdmin, bucket: Bucket): Promise<void> {
  const ring = await ifAnswered(cluster.ask("getRing", {}));
  const shortage = ring && shortageOfOwners(bucket, ring.owners.length);
  if (shortage !== undefined) note(terminal, `warning: ${shortage}`);
}

async function listAll(terminal: Terminal, options: ClusterOptions): Promise<void> {
  const cluster = new ClusterAdmin(options);
  const [listed, status] = await Promise.all([
    cluster.ask("listBuckets", { withSizes: true }),
    cluster.ask("getStatus", {}),
  ]);
  const isWhole = hearsMajority(status);
  if (isWhole || listed.buckets.length > 0) printList(terminal, options, listed);
  if (isWhole) return;
  throw new CliError(
    "unavailable",
    `there may be buckets that ${status.answeredBy} does not know, because it does not reach a majority of the owners`,
  );
}

function printList(
  terminal: Terminal,
  options: ClusterOptions,
  { buckets, sizes }: ListBucketsResponse,
): void {
  const sizeOf = new Map(sizes.map((size) => [size.name, size]));
  if (options.json) {
    const listed = buckets.map((each) => ({
      ...bucketToJson(each),
      ...sizeToJson(sizeOf.get(each.name)),
    }));
    printJson(terminal, { buckets: listed });
    return;
  }
  if (buckets.length === 0) {
    note(terminal, "there are no buckets; the first write to a name creates one");
    return;
  }
  const head = ["bucket", "mode", "N", "R", "W", "R min", "W min", "lives", "keys", "size"];
  const rows = buckets.map((each) => [...row(each), ...sizeToCells(sizeOf.get(each.name))]);
  print(terminal, table(terminal, head, rows));
  if (sizes[0]?.whyEstimated) note(terminal, `~ estimated: ${sizes[0].whyEstimated}`);
}

async function showOne(terminal: Terminal, name: string, options: ClusterOptions): Promise<void> {
  const { bucket, size, indexStates } = await new ClusterAdmin(options).ask("showBucket", {
    name,
    withSize: true,
    withIndexStates: true,
  });
  if (options.json) {
    const states = indexStates.map(({ $typeName: _, ...state }) => state);
    const shown = { ...bucketToJson(bucket!), ...sizeToJson(size) };
    return printJson(terminal, {
      bucket: shown,
      ...(states.length > 0 && { indexStates: states }),
    });
  }
  print(terminal, line(bucket!));
  if (size !== undefined) print(terminal, sizeToText(size));
  for (const index of bucket!.indexes) {
    const state = indexStates.find((each) => each.name === index.name);
    print(terminal, indexToText(index, state));
    for (const warning of state ? indexWarnings(name, state, size?.keys) : [])
      note(terminal, warning);
  }
}

function row({ name, mode, n, r, w, rMin, wMin, ttlMs }: Bucket): string[] {
  const expiry = ttlMs > 0 ? ttlToText(ttlMs) : "";
  return [name, modeToText(mode), ...[n, r, w, rMin, wMin].map(String), expiry];
}

/** All settings, except the indexes, which have lines of their own. */
function line(bucket: Bucket): string {
  const {
    name,
    mode,
    n,
    r,
    w,
    rMin,
    wMin,
    ttlMs,
    feedKeepMs,
    home,
    indexes: _,
    ...unshown
  } = bucketToJson(bucket);
  unshown satisfies Record<string, never>;
  const quorums =
    mode === "linearizable"
      ? `N=${n}; each call needs ${w} of these replicas`
      : `N=${n} R=${r} W=${w}  strict minimum R=${rMin} W=${wMin}`;
  const expiry = ttlMs && `puts live ${ttlToText(ttlMs)}`;
  const feed = feedKeepMs && `feed keeps ${ttlToText(feedKeepMs)}`;
  return [name, mode, home && `home ${home}`, quorums, expiry, feed].filter(Boolean).join("  ");
}
