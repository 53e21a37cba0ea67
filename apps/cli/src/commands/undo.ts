import { type FileHandle, open } from "node:fs/promises";
import { resolve } from "node:path";
import { type Command, Option } from "@commander-js/extra-typings";
import { CoterieError, type Store } from "@coterie/client";
import { toHex } from "@coterie/core";
import type { ListBucketsResponse } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { cliErrorOf } from "../cluster/client-error.ts";
import { clusterAddresses } from "../cluster/cluster-address.ts";
import { ClusterAdmin } from "../cluster/cluster-admin.ts";
import { addClusterOptions } from "../cluster/cluster-options.ts";
import { clusterTime } from "../cluster/cluster-time.ts";
import { groupOption } from "../cluster/group-option.ts";
import { withStore } from "../cluster/with-store.ts";
import { type BackupFacts, readFacts } from "../cluster-backup/backup-directory.ts";
import { NodePool } from "../cluster-backup/node-pool.ts";
import { BACKUP_FILE_MODE } from "../cluster-backup/row-file.ts";
import { progressBar } from "../dev/progress-bar.ts";
import { answerTo } from "../input/answer-to.ts";
import { exactMomentToText, moment, momentInWords } from "../input/moment.ts";
import { notEmpty } from "../input/not-empty.ts";
import type { OptionsOf } from "../input/option-types.ts";
import { commandToPaste } from "../output/command-to-paste.ts";
import { keyInWords } from "../output/key-value-text.ts";
import { durationToText, quantityToText } from "../output/table.ts";
import { note, print, printJson, type Terminal } from "../output/terminal.ts";
import { writeUserFile } from "../output/user-file.ts";
import { secondsSince } from "../transfer/summary.ts";
import { transferBar } from "../transfer/transfer-bar.ts";
import { type ChosenKeys, chosenKeys } from "../undo/chosen-keys.ts";
import { LiveBucket } from "../undo/live-bucket.ts";
import { makePlan } from "../undo/make-plan.ts";
import { PlanFile, type PlanHead } from "../undo/plan-file.ts";
import { PlanPlace } from "../undo/plan-place.ts";
import {
  keysIn,
  LEFT_ALONE,
  planInWords,
  planToJson,
  type Sample,
  summarize,
} from "../undo/plan-text.ts";
import { Outcome, runPlan } from "../undo/run-plan.ts";
import { endOfWindow, openWindow } from "../undo/window.ts";

/** How long a step may fail, and how long the follower may take for its next mark. */
const PATIENCE_MS = 60_000;
/** "10:00" means another moment tomorrow, and so does "15m ago". Then the same words begin a new undo. */
const SAME_JOB_MS = 6 * 3_600_000;
/** A larger difference between the clocks of this machine and the cluster gets a warning. */
const SKEW_MS = 5_000;
/** The clocks of some nodes are ahead of the time that most have reached. */
const MARGIN_MS = 1_000;
/** Progress is shown in this many steps. */
const STEPS = 10_000;

const PLANNING = [
  "bucket",
  "from",
  "to",
  "prefix",
  "group",
  "key",
  "keysFrom",
  "savePlan",
  "acceptLoss",
];

function declare(command: Command) {
  const own = command
    .argument("[backup]", "directory that `coterie backup --whole-cluster` writes or has written")
    .option("--bucket <name>", "the bucket to repair", notEmpty)
    .option("--from <time>", 'before the first wrong write, such as 10:00 or "15m ago"', moment)
    .option("--to <time>", "the last wrong write; 10:20 includes 10:20:59 (default: now)", moment)
    .option("--prefix <text>", "only keys that begin with it", notEmpty)
    .addOption(groupOption("only the keys of this group"))
    .option(
      "--key <key>",
      "only this key; repeat it for several",
      (key: string, keys: readonly string[] = []) => [...keys, notEmpty(key)],
    )
    .option("--keys-from <file>", "only the keys in this file, one in each line", notEmpty)
    .option("--overwrite", "also reset keys that were changed again after the window")
    .addOption(new Option("--yes", "do not ask").conflicts(["dryRun", "savePlan"]))
    .option("--dry-run", "only show the plan")
    .addOption(
      new Option("--save-plan <file>", "only write the plan to a file, with a line for each key")
        .argParser(notEmpty)
        .conflicts("overwrite"),
    )
    .addOption(
      new Option("--run-plan <file>", "run a saved plan").argParser(notEmpty).conflicts(PLANNING),
    )
    .option("--accept-loss", "use moments at which the backup could not read all nodes");
  return addClusterOptions(
    own,
    PATIENCE_MS,
    "how long a step may fail or wait before the command gives up",
  );
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action(async (backup, options) => {
    const { runPlan: plan, bucket } = options;
    if (plan !== undefined) return withUndo(terminal, options, (undo) => undo.runSaved(plan));
    if (backup === undefined || bucket === undefined)
      throw new CliError(
        "usage",
        "name the directory of a backup and --bucket, or a saved plan with --run-plan",
      );
    const directory = resolve(backup);
    const facts = await readFacts(directory);
    return withUndo(terminal, options, (undo) => undo.planAndRun(directory, facts, bucket));
  });
}

export const help = (program: string): string => `
Repairs a bucket of a running cluster. Each key that was changed in the window gets its old value back. Counters, sets and
maps get the opposite change. Writes after the window stay, also those that arrive while the command runs. It shows its
plan, and asks before it writes. After an interruption, run the same command again.

A time without a zone is local. With a backup that was made without --follow, the window is from that backup until now.

In a saved plan you can delete the lines of keys that are to stay, and change "overwrite":false to true.

Examples:
  ${program} undo ./live --bucket carts --from 10:00 --to 10:20
  ${program} undo ./live --bucket carts --from "15m ago" --prefix user/ --yes
  ${program} undo ./monday --bucket carts --key alice
  ${program} undo ./live --bucket carts --from 10:00 --save-plan plan.ndjson
  ${program} undo --run-plan plan.ndjson`;

/** The cluster in which writes are undone. */
interface Target {
  readonly clusterId: string;
  readonly listed: ListBucketsResponse;
  readonly pool: NodePool;
  readonly store: Store;
}

async function withUndo(terminal: Terminal, options: Options, use: (undo: Undo) => Promise<void>) {
  const cluster = new ClusterAdmin(options);
  const { clusterId, nodes } = await cluster.ask("getStatus", {});
  const pool = new NodePool(cluster, clusterAddresses(options.cluster), options.timeoutMs);
  pool.add(
    clusterId,
    nodes.filter(({ owner }) => owner),
  );
  try {
    const listed = await pool.ask("listBuckets", {});
    await withStore(options, async (store) => {
      const undo = new Undo(terminal, options, {
        clusterId: toHex(clusterId),
        listed,
        pool,
        store,
      });
      await use(undo).finally(() => undo.close());
    });
  } finally {
    pool.close();
  }
}

type Times = readonly [fromMs: number, toMs: number];

/** One run of the command. */
class Undo {
  readonly #terminal: Terminal;
  readonly #options: Options;
  readonly #target: Target;
  readonly #files: FileHandle[] = [];
  #place: PlanPlace | undefined;
  #isContinued = false;

  constructor(terminal: Terminal, options: Options, target: Target) {
    this.#terminal = terminal;
    this.#options = options;
    this.#target = target;
  }

  async runSaved(path: string): Promise<void> {
    const plan = await this.#open(path);
    const { clusterId, bucket: name, generation } = plan.head;
    this.#refuseOther(clusterId, `${path} is a plan for another cluster`);
    const bucket = this.#bucket(name);
    if (bucket.definition.generation !== generation)
      throw new CliError("usage", `bucket "${name}" was dropped after ${path} was made`);
    await this.#run(bucket, plan, "run the same command again");
  }

  async planAndRun(directory: string, facts: BackupFacts, name: string): Promise<void> {
    this.#refuseOther(facts.clusterId, `${directory} is the backup of another cluster`);
    const bucket = this.#bucket(name);
    const { from, to, prefix, group, key, keysFrom, savePlan, json } = this.#options;
    const chosen = await chosenKeys(name, { prefix, group, key, keysFrom });
    const write = (path: string) => this.#writePlan(path, { directory, facts, bucket, chosen });
    if (savePlan !== undefined) {
      await write(savePlan);
      await this.#show(bucket, await this.#open(savePlan), true);
      const next = this.#command(savePlan);
      return json
        ? undefined
        : note(this.#terminal, `nothing was changed. To run the plan: ${next}`);
    }
    const job = [facts.id, name, bucket.definition.generation, from?.text, to?.text, chosen.digest];
    const place = new PlanPlace(directory, job, this.#options.dryRun === true);
    this.#place = place;
    let plan = await this.#interrupted(place);
    if (plan === undefined) {
      await write(place.draft);
      plan = await this.#open(place.draft);
    }
    await this.#run(
      bucket,
      plan,
      place.isFoundAgain ? "run the same command again" : `run ${this.#command(place.path)}`,
    );
  }

  async close(): Promise<void> {
    for (const file of this.#files) await file.close();
    this.#place?.close();
  }

  /** The plan of the same command, if that has not run to its end. */
  async #interrupted(place: PlanPlace): Promise<PlanFile | undefined> {
    if (!place.hasPlan) return undefined;
    const plan = await this.#open(place.path);
    const { plannedMs, fromMs } = plan.head;
    const isSameMoment = fromMs !== undefined && fromMs === this.#options.from?.ms;
    if (!isSameMoment && Date.now() - plannedMs > SAME_JOB_MS) return undefined;
    this.#isContinued = true;
    note(
      this.#terminal,
      `continuing the undo of ${momentInWords(plannedMs)}, with its window. For a new plan, delete ${place.path}`,
    );
    return plan;
  }

  async #writePlan(
    path: string,
    source: {
      directory: string;
      facts: BackupFacts;
      bucket: LiveBucket;
      chosen: ChosenKeys;
    },
  ): Promise<void> {
    const [terminal, options] = [this.#terminal, this.#options];
    const { clusterId, listed, pool } = this.#target;
    const { from, acceptLoss, timeoutMs: patienceMs } = options;
    const { name, generation } = source.bucket.definition;
    const to = options.to?.text.trim().toLowerCase() === "now" ? undefined : options.to;
    const nowMs = await this.#clusterMs();
    const checks = progressBar(terminal);
    const window = await openWindow({
      ...source,
      isChosen: source.chosen.isChosen,
      ...{ bucket: name, from, to, nowMs, acceptLoss, pool, listed, patienceMs },
      progress: { ...checks, begin: (files) => checks.begin("files checked", files) },
      onNote: (sentence) => note(terminal, sentence),
    });
    const { beginMs, earliestMs, endMs } = window;
    const head: PlanHead = {
      ...{ clusterId, bucket: name, generation, beginMs, earliestMs, endMs },
      backup: source.facts.follows ? source.directory : undefined,
      fromMs: from?.ms,
      toMs: to === undefined ? Math.ceil(nowMs) : endOfWindow(to, nowMs),
      plannedMs: Date.now(),
    };
    const bar = transferBar(terminal, STEPS, options);
    const onProgress = (share: number, keys: number): void => bar.update(share * STEPS, keys);
    await writeUserFile(
      path,
      async (output) => {
        await makePlan(source.bucket, window, head, output, onProgress);
        const warning = source.chosen.checkFound();
        if (warning !== undefined) bar.say(`warning: ${warning}`);
      },
      BACKUP_FILE_MODE,
    ).finally(bar.stop);
  }

  /** Marks have the times of the cluster, and the user may have read times from another clock. */
  async #clusterMs(): Promise<number> {
    const { passedMs } = await this.#target.pool.ask("listBuckets", {});
    const aheadMs = passedMs ? Date.now() - passedMs : 0;
    if (Math.abs(aheadMs) <= SKEW_MS) return Math.max(Date.now(), passedMs ?? 0);
    const how = `${durationToText(Math.abs(aheadMs))} ${aheadMs > 0 ? "ahead of" : "behind"}`;
    note(
      this.#terminal,
      `warning: this machine's clock is ${how} the cluster's, by which the window counts`,
    );
    return passedMs!;
  }

  /** Shows the plan. With --json there is one result, so it is printed only if nothing follows. */
  async #show(bucket: LiveBucket, plan: PlanFile, isLast: boolean) {
    const { overwrite = false, json, yes } = this.#options;
    const summary = await summarize(plan, overwrite);
    const words = planInWords(plan.head, summary, bucket.isLinearizable);
    if (!json) print(this.#terminal, words);
    else if (isLast) printJson(this.#terminal, planToJson(plan.head, summary));
    else if (!yes && this.#terminal.stdin.isTTY) note(this.#terminal, words);
    return summary;
  }

  async #run(bucket: LiveBucket, plan: PlanFile, howToContinue: string): Promise<void> {
    const [terminal, options] = [this.#terminal, this.#options];
    const { dryRun = false, overwrite = false, json } = options;
    const summary = await this.#show(bucket, plan, dryRun);
    if (dryRun) return;
    const due = keysIn(summary) - summary.skip.count;
    if (due > 0) await this.#confirm(due);
    this.#place?.confirm();
    const beganMs = performance.now();
    const clusterBeganMs = (await bucket.runUntil(plan.head.endMs)).nowMs || Date.now();
    const outcome = new Outcome();
    const bar = transferBar(terminal, keysIn(summary), options);
    if (due > 0 && !json) bar.say(`undoing. After an interruption, ${howToContinue}`);
    try {
      await runPlan(bucket, plan, overwrite, outcome, (keys) => bar.update(keys, keys));
    } catch (error) {
      const failure = error instanceof CoterieError ? cliErrorOf(error) : error;
      if (!(failure instanceof CliError)) throw failure;
      const { undone } = outcome;
      const rest = `At least ${quantityToText(undone, "key")} of ${due} are undone. To continue, ${howToContinue}`;
      throw new CliError(failure.code, `${failure.message}. ${rest}`, { ...failure.facts, undone });
    } finally {
      bar.stop();
    }
    this.#place?.finish();
    const seconds = secondsSince(beganMs);
    const { refused, whyRefused, ...counts } = outcome;
    const ran =
      outcome.undone > 0 ? this.#timeOfRun(plan.head, clusterBeganMs, beganMs) : undefined;
    if (!json && due > 0) print(terminal, outcomeInWords(outcome, seconds));
    if (!json && ran !== undefined) this.#printWayBack(plan.head, ran);
    if (refused.count > 0) {
      const [{ key, group }] = refused.samples as [Sample];
      const keys = `${quantityToText(refused.count, "key")}, such as ${keyInWords(key, group)}`;
      const message = `the bucket does not take the old value of ${keys}: ${whyRefused}`;
      throw new CliError("invalid", message, { refusedKeys: refused, ...counts });
    }
    if (json)
      printJson(terminal, {
        ...planToJson(plan.head, summary),
        ...counts,
        seconds,
        ran: ran && { from: new Date(ran[0]).toISOString(), to: new Date(ran[1]).toISOString() },
      });
  }

  /** A window with all writes of this undo, by the cluster's clock. It begins after the window that was undone. */
  #timeOfRun(head: PlanHead, clusterBeganMs: number, beganMs: number): Times {
    const earlierMs = this.#isContinued ? Date.now() - head.plannedMs : 0;
    const fromMs = Math.max(head.endMs, Math.floor(clusterBeganMs - earlierMs));
    const passedMs = clusterBeganMs + performance.now() - beganMs;
    const endedMs = Date.now() - passedMs > SKEW_MS ? passedMs : Math.max(passedMs, Date.now());
    return [fromMs, Math.ceil(Math.max(fromMs, endedMs) + MARGIN_MS)];
  }

  #printWayBack({ backup, bucket }: PlanHead, [fromMs, toMs]: Times): void {
    if (backup === undefined) return;
    const { prefix, group, key = [], keysFrom } = this.#options;
    const [from, to] = [exactMomentToText(fromMs), exactMomentToText(toMs)];
    const flags = [
      ...Object.entries({ bucket, from, to, prefix, group, "keys-from": keysFrom }),
      ...key.map((each) => ["key", each]),
    ].flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));
    const command = commandToPaste(this.#terminal, ["undo", backup], this.#options, flags);
    print(
      this.#terminal,
      `To take back this undo, with all other writes of the same time: ${command}`,
    );
  }

  async #confirm(keys: number): Promise<void> {
    if (this.#options.yes) return;
    if (!this.#terminal.stdin.isTTY)
      throw new CliError(
        "usage",
        "nothing was changed: add --yes to run the plan, which --dry-run shows",
      );
    const answer = await answerTo(this.#terminal, `Undo ${quantityToText(keys, "key")}? [y/N] `);
    if (!/^y(es)?$/i.test(answer)) throw new CliError("usage", "nothing was changed");
  }

  #bucket(name: string): LiveBucket {
    const { listed, pool, store } = this.#target;
    const definition = listed.buckets.find((bucket) => bucket.name === name);
    if (definition === undefined) {
      const advice = listed.dropped.includes(name)
        ? `It was dropped, and comes back with "coterie restore BACKUP --bucket ${name}". With a backup that follows, add --at and a time before the drop`
        : `The cluster has ${listed.buckets.map((bucket) => bucket.name).join(", ") || "none"}`;
      throw new CliError("bucket_unknown", `there is no bucket "${name}". ${advice}`);
    }
    const { timeoutMs } = this.#options;
    return new LiveBucket({
      pool,
      definition,
      raw: store.rawBucket(name),
      clusterTime: clusterTime(pool),
      timeoutMs,
    });
  }

  #refuseOther(clusterId: string, why: string): void {
    if (clusterId === this.#target.clusterId) return;
    throw new CliError(
      "wrong_cluster",
      `${why} than the one at ${this.#options.cluster}: name its nodes with --cluster`,
    );
  }

  async #open(path: string): Promise<PlanFile> {
    const file = await open(path);
    this.#files.push(file);
    if (!(await file.stat()).isFile())
      throw new CliError("usage", `${path} is no regular file: a plan is read more than once`);
    return PlanFile.read(path, file);
  }

  #command(plan: string): string {
    const overwrite = this.#options.overwrite ? ["--overwrite"] : [];
    return commandToPaste(this.#terminal, ["undo"], this.#options, [
      "--run-plan",
      plan,
      ...overwrite,
    ]);
  }
}

function outcomeInWords({ undone, alreadyUndone, left }: Outcome, seconds: number): string {
  const lines = [`${quantityToText(undone, "key")} undone in ${seconds} s`];
  if (alreadyUndone > 0)
    lines.push(`${quantityToText(alreadyUndone, "key")} needed no change any more`);
  if (left.count > 0) {
    const keys = left.toLines(({ key, group }) => keyInWords(key, group));
    lines.push(`a later write stays in ${quantityToText(left.count, "key")}`, ...keys, LEFT_ALONE);
  }
  return lines.join("\n");
}
