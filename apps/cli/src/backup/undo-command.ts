import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import { type Command, Option } from "@commander-js/extra-typings";
import {
  BACKUP_FILE_MODE,
  countKeys,
  type Directory,
  type Draft,
  findTarget,
  type KeyChoice,
  type LiveBucket,
  type Manifest,
  Outcome,
  PlanFile,
  type PlanHead,
  type PlanSummary,
  type ReadableFile,
  readManifest,
  type Sample,
  summarize,
  type Times,
  Undo,
  type UndoRequest,
} from "@coterie/backup";
import { CoterieError } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { cliErrorOf } from "../shared/connection/client-error.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { commandToPaste } from "../shared/connection/command-to-paste.ts";
import { groupOption } from "../shared/connection/group-option.ts";
import { withStore } from "../shared/connection/with-store.ts";
import { answerTo } from "../shared/input/answer-to.ts";
import { flagWords } from "../shared/input/flag-words.ts";
import { exactMomentToText, moment, momentInWords } from "../shared/input/moment.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import type { OptionsOf } from "../shared/input/option-types.ts";
import { keyInWords } from "../shared/output/key-value-text.ts";
import { quantityToText } from "../shared/output/table.ts";
import { note, print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { progressBar } from "../shared/output/terminal-bar.ts";
import { writeUserFile } from "../shared/output/user-file.ts";
import { visible } from "../shared/output/visible.ts";
import { secondsSince } from "../shared/transfer/summary.ts";
import { clusterTransferBar } from "../shared/transfer/transfer-bar.ts";
import { withWordedFaults, wordedError } from "./fault-text.ts";
import { readKeyList } from "./key-list.ts";
import { localDirectory, localMachine } from "./local-directory.ts";
import { sayNotes } from "./note-text.ts";
import { planOutput } from "./plan-output.ts";
import { PlanPlace } from "./plan-place.ts";
import { LEFT_ALONE, leavesAlone, planInWords, planToJson, samplesToLines } from "./plan-text.ts";
import { withCluster } from "./remote-cluster.ts";

/** How long a step may fail, and how long the follower may take for its next mark. */
const PATIENCE_MS = 60_000;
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
    .argument("[backup]", "directory that `coterie backup` writes or has written")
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
    .addOption(
      new Option(
        "--yes",
        "do not ask, and refuse a window that the backup would widen much",
      ).conflicts(["dryRun", "savePlan"]),
    )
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
  declare(command).action((backup, options) =>
    withWordedFaults(async () => {
      const { runPlan: plan, bucket } = options;
      if (plan !== undefined) return withUndo(terminal, options, (undo) => undo.runSaved(plan));
      if (backup === undefined || bucket === undefined)
        throw new CliError(
          "usage",
          "name the directory of a backup and --bucket, or a saved plan with --run-plan",
        );
      const directory = localDirectory(backup);
      const manifest = await readManifest(directory);
      return withUndo(terminal, options, (undo) => undo.planAndRun(directory, manifest, bucket));
    }),
  );
}

export const help = (program: string): string => `
Repairs a bucket of a running cluster. Each key that was changed in the window gets its old value back. Counters, sets and
maps get the opposite change. Writes after the window stay, also those that arrive while the command runs. It shows its
plan, and asks before it writes. It ends with exit code 4 if it has left a key alone because of a later write. After an
interruption, run the same command again.

A time without a zone is local. With a backup that was made without --follow, the window is from that backup until now.

In a saved plan you can delete the lines of keys that are to stay, and change "overwrite":false to true.

Examples:
  ${program} undo ./live --bucket carts --from 10:00 --to 10:20
  ${program} undo ./live --bucket carts --from "15m ago" --prefix user/ --yes
  ${program} undo ./monday --bucket carts --key alice
  ${program} undo ./live --bucket carts --from 10:00 --save-plan plan.ndjson
  ${program} undo --run-plan plan.ndjson`;

function withUndo(
  terminal: Terminal,
  options: Options,
  use: (undo: UndoCommand) => Promise<void>,
): Promise<void> {
  return withCluster(options, async (cluster) => {
    // This fails at once at a wrong address, where the SDK would wait.
    const target = await findTarget(cluster);
    const { bucket: name } = options;
    // The list leaves out the buckets for which the user has no permission. Only then is this call refused.
    if (name !== undefined && !target.listed.buckets.some((each) => each.name === name))
      await cluster.ask("readClusterBackup", { bucket: name, end: 1 });
    await withStore(options, (store) => {
      const onNote = sayNotes((sentence) => note(terminal, sentence));
      const parts = {
        machine: localMachine,
        cluster,
        store,
        patienceMs: options.timeoutMs,
        onNote,
      };
      const command = new UndoCommand(terminal, options, new Undo(parts, target));
      return use(command).finally(() => command.close());
    });
  });
}

/** One run of the command. It keeps the plan in a file, shows it, and asks. */
class UndoCommand {
  readonly #terminal: Terminal;
  readonly #options: Options;
  readonly #undo: Undo;
  readonly #files: ReadableFile[] = [];
  #place: PlanPlace | undefined;
  #isContinued = false;

  constructor(terminal: Terminal, options: Options, undo: Undo) {
    this.#terminal = terminal;
    this.#options = options;
    this.#undo = undo;
  }

  async runSaved(path: string): Promise<void> {
    const plan = await this.#open(path);
    await this.#run(this.#undo.bucketOfPlan(plan), plan, "run the same command again");
  }

  async planAndRun(directory: Directory, manifest: Manifest, name: string): Promise<void> {
    const bucket = this.#undo.bucketOfBackup(directory, manifest, name);
    const { from, acceptLoss, savePlan, json, yes: isUnseen = false } = this.#options;
    const to = this.#options.to?.text.trim().toLowerCase() === "now" ? undefined : this.#options.to;
    const request = {
      directory,
      manifest,
      bucket,
      from,
      to,
      acceptLoss,
      isUnseen,
      keys: await this.#keys(),
    };
    if (savePlan !== undefined) {
      await this.#write(await this.#draft(request), bucket, savePlan);
      await this.#show(bucket, await this.#open(savePlan), true);
      const next = this.#command(savePlan);
      return json
        ? undefined
        : note(this.#terminal, `nothing was changed. To run the plan: ${next}`);
    }
    const place = new PlanPlace(
      directory.path,
      this.#undo.nameOf(request),
      this.#options.dryRun === true,
    );
    this.#place = place;
    let plan = await this.#interrupted(request, place);
    if (plan === undefined) {
      const draft = await this.#draft(request);
      await place.write((path) => this.#write(draft, bucket, path));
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
  async #interrupted(request: UndoRequest, place: PlanPlace): Promise<PlanFile | undefined> {
    if (!place.hasPlan) return undefined;
    const plan = await this.#open(place.path);
    if (!this.#undo.continues(request, plan.head)) return undefined;
    this.#isContinued = true;
    note(
      this.#terminal,
      `continuing the undo of ${momentInWords(plan.head.plannedMs)}, with its window. For a new plan, delete ${visible(place.path)}`,
    );
    return plan;
  }

  async #keys(): Promise<KeyChoice> {
    const { prefix, group, key: named, keysFrom } = this.#options;
    const listed =
      keysFrom === undefined ? named && new Set<string>() : await readKeyList(keysFrom);
    for (const key of named ?? []) listed?.add(key);
    return { prefix, group, listed };
  }

  #draft(request: UndoRequest): Promise<Draft> {
    const bar = progressBar(this.#terminal);
    const begin = (files: number): void => bar.begin("files checked", files);
    return this.#undo.draft({ ...request, progress: { ...bar, begin } });
  }

  async #write(draft: Draft, bucket: LiveBucket, path: string): Promise<void> {
    const bar = clusterTransferBar(this.#terminal, STEPS, this.#options);
    const onProgress = (share: number, keys: number): void => bar.update(share * STEPS, keys);
    await writeUserFile(
      path,
      (output) => draft.write(planOutput(output, bucket), onProgress, sayNotes(bar.say)),
      BACKUP_FILE_MODE,
    ).finally(bar.stop);
  }

  /** Shows the plan. With --json there is one result, so it is printed only if nothing follows. */
  async #show(bucket: LiveBucket, plan: PlanFile, isLast: boolean) {
    const { overwrite = false, json, yes } = this.#options;
    const summary = await summarize(plan, overwrite);
    const words = planInWords(plan.head, summary, bucket.isLinearizable);
    if (!json) print(this.#terminal, words);
    else if (isLast) {
      // JSON: With --dry-run or --save-plan:
      printJson(this.#terminal, planToJson(plan.head, summary));
    } else if (!yes && this.#terminal.stdin.isTTY) note(this.#terminal, words);
    return summary;
  }

  async #run(bucket: LiveBucket, plan: PlanFile, howToContinue: string): Promise<void> {
    const [terminal, options] = [this.#terminal, this.#options];
    const { dryRun = false, overwrite = false, json } = options;
    const summary = await this.#show(bucket, plan, dryRun);
    if (dryRun)
      return json ? undefined : print(terminal, "This was a dry run: nothing was written.");
    const due = countKeys(summary) - summary.skip.count;
    if (due > 0) await this.#confirm(due);
    this.#place?.confirm();
    const beganMs = performance.now();
    const outcome = new Outcome();
    const bar = clusterTransferBar(terminal, countKeys(summary), options);
    if (due > 0 && !json) bar.say(`undoing. After an interruption, ${howToContinue}`);
    let times: Times;
    try {
      const onProgress = (keys: number): void => bar.update(keys, keys);
      times = await this.#undo.run(plan, outcome, {
        overwrite,
        isContinued: this.#isContinued,
        onProgress,
      });
    } catch (error) {
      const failure = error instanceof CoterieError ? cliErrorOf(error) : wordedError(error);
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
    const ran = outcome.undone > 0 ? times : undefined;
    if (!json && due > 0) print(terminal, outcomeInWords(outcome, seconds, summary));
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
    const keys = outcome.left.count;
    if (keys === 0) return;
    const torn = bucket.isLinearizable ? ". A transaction may be undone only in part" : "";
    const message = `the undo has left a later write in ${quantityToText(keys, "key")}${torn}`;
    throw new CliError("changed_again", message, { keys });
  }

  #printWayBack({ backup, bucket }: PlanHead, [fromMs, toMs]: Times): void {
    if (backup === undefined) return;
    const { prefix, group, key, keysFrom } = this.#options;
    const [from, to] = [exactMomentToText(fromMs), exactMomentToText(toMs)];
    const flags = flagWords({ bucket, from, to, prefix, group, keysFrom, key });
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

  async #open(path: string): Promise<PlanFile> {
    if (!(await stat(path)).isFile())
      throw new CliError("usage", `${path} is no regular file: a plan is read more than once`);
    const file = await localMachine.disk.open(resolve(path));
    this.#files.push(file);
    return PlanFile.read(localMachine.codecs, path, file);
  }

  #command(runPlan: string): string {
    const flags = flagWords({ runPlan, overwrite: this.#options.overwrite });
    return commandToPaste(this.#terminal, ["undo"], this.#options, flags);
  }
}

function outcomeInWords(
  { undone, alreadyUndone, left }: Outcome,
  seconds: number,
  planned: PlanSummary,
): string {
  const lines = [`${quantityToText(undone, "key")} undone in ${seconds} s`];
  if (alreadyUndone > 0)
    lines.push(`${quantityToText(alreadyUndone, "key")} needed no change any more`);
  if (left.count > 0) {
    const keys = samplesToLines(left, ({ key, group }) => keyInWords(key, group));
    lines.push(`a later write stays in ${quantityToText(left.count, "key")}`, ...keys);
    if (!leavesAlone(planned)) lines.push(LEFT_ALONE);
  }
  return lines.join("\n");
}
