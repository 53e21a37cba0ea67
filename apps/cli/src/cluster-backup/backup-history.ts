import { existsSync } from "node:fs";
import { join } from "node:path";
import { CliError } from "../cli-error.ts";
import { type BackupFacts, checkBackup } from "./backup-directory.ts";
import { factsOf } from "./catalog.ts";
import { type Chain, catalogAt, endOf, keysAtStep, mergeLog, upTo } from "./log-chain.ts";
import { LogDirectory } from "./log-directory.ts";
import {
  checksumInName,
  type LogFile,
  lastStepInName,
  type Mark,
  readMarks,
  runAt,
  timeOfMark,
} from "./log-file.ts";
import { type RowFile, readPages } from "./row-file.ts";
import { filterKeys, keysIn, latestKeys, mergeKeys, type SavedKey } from "./sorted-keys.ts";

/** The time between two marks that follow each other, of which the backup knows nothing. */
export interface Gap {
  readonly after: Mark;
  readonly before: Mark;
  /** A clause. */
  readonly reason: string;
}

/** As the arguments of `checkBackup`. In a following backup, `leaveOut` only allows a damaged base. */
export interface HistoryOptions {
  readonly progress?: Parameters<typeof checkBackup>[1];
  readonly acceptLoss?: boolean | undefined;
  readonly leaveOut?: ((file: RowFile) => void) | undefined;
}

const NO_PROGRESS = { begin: (): void => {}, step: (): void => {} };
/** How often a directory is listed. A listing can miss a file that the follower writes or replaces at that moment. */
const LISTINGS_MAX = 3;

/**
 * The states that a backup of a whole cluster can restore. A plain backup has one, and a following backup has one for
 * each mark. Reading changes nothing in the directory, and works while the follower writes there.
 */
export class BackupHistory {
  /** The content of `backup.json`. For buckets and users, see `factsAt`. */
  readonly facts: BackupFacts;
  /** The oldest first. There is at least one. */
  readonly marks: Mark[] = [];
  readonly gaps: Gap[] = [];
  /** A sentence for each file that is damaged, and for files that are missing. No mark depends on these files. */
  readonly faults: string[] = [];
  readonly #log: LogDirectory;
  readonly #checked = new Set<string>();
  /** The chains in which the marks were found. */
  #chains: readonly Chain[] = [];

  private constructor(directory: string, facts: BackupFacts) {
    this.facts = facts;
    this.#log = new LogDirectory(directory);
  }

  /** Compares the checksums of all files that the marks need. Throws `CliError` if there is nothing to restore. */
  static async open(directory: string, options: HistoryOptions = {}): Promise<BackupHistory> {
    const { progress = NO_PROGRESS, acceptLoss, leaveOut } = options;
    const facts = await checkBackup(directory, progress, acceptLoss, leaveOut);
    const history = new BackupHistory(directory, facts);
    if (facts.follows) await history.#readLog(progress, leaveOut !== undefined);
    else history.marks.push(markOfPlain(facts));
    return history;
  }

  /** The facts that a plain backup of this state would have. `files` are those that are read for it. */
  factsAt(mark: Mark): BackupFacts {
    if (!this.facts.follows) return this.facts;
    const chain = chainWith(this.#chains, mark.step)!;
    return {
      ...this.facts,
      ...factsOf(catalogAt(chain, mark.step)),
      id: `${this.facts.id}/${mark.step}`,
      begunAt: new Date(mark.firstMs).toISOString(),
      endedAt: new Date(mark.secondMs).toISOString(),
      epoch: mark.epoch,
      hasFences: true,
      incompleteBuckets: mark.incompleteBuckets,
      files: chain.map(({ name, bytes }) => ({
        name,
        bytes,
        rows: 0,
        sha256: checksumInName(name),
      })),
    };
  }

  /** The newest mark at which this bucket exists. */
  lastMarkWith(bucket: string): Mark | undefined {
    const changes = this.#chains.flat().flatMap(({ catalogs }) => catalogs.map(([step]) => step));
    for (const end of [Infinity, ...changes.sort((a, b) => b - a)]) {
      const mark = this.marks.findLast(({ step }) => step < end);
      if (mark && this.factsAt(mark).buckets.some(({ name }) => name === bucket)) return mark;
    }
    return undefined;
  }

  /** The damaged base that this mark needs, if any. */
  damagedBaseAt({ step }: Mark): string | undefined {
    const base = chainWith(this.#chains, step)?.[0];
    return base?.isDamaged && base.name;
  }

  /** Whether the log goes on after the newest mark, but a file on the way is damaged. */
  get endsAtDamage(): boolean {
    const newest = this.marks.at(-1)!.step;
    const reached = Math.max(newest, ...this.#chains.map((chain) => endOf(chain).last));
    return [...this.#log.damaged.keys()].some((name) => lastStepInName(name) > reached);
  }

  /** The keys that exist at a mark, in the order of their row keys. A batch may be empty. */
  async *keysAt({ step }: Mark): AsyncGenerator<SavedKey[]> {
    const { path } = this.#log;
    if (this.facts.follows) return yield* keysAtStep(path, await this.#presentChain(step), step);
    const { files, changes = [] } = this.facts;
    const layers = [files, ...changes.map((file) => [file])];
    const all = mergeKeys(layers.map((layer, at) => keysIn(pagesOf(path, layer), at)));
    yield* filterKeys(latestKeys(all), ({ parts }) => parts.length > 0);
  }

  /** The last wanted state of each key that has changed after a mark, as far as the log of the newest base has it. */
  async *keysAfter(
    { step }: Mark,
    isWanted: (key: SavedKey) => boolean,
  ): AsyncGenerator<SavedKey[]> {
    const [, ...log] = await this.#presentChain(this.marks.at(-1)!.step);
    const later = log.filter(({ last }) => last > step);
    yield* latestKeys(mergeLog(this.#log.path, later, (key) => key.step > step && isWanted(key)));
  }

  async #readLog(
    progress: NonNullable<HistoryOptions["progress"]>,
    takesDamagedBase: boolean,
  ): Promise<void> {
    const log = this.#log;
    const marksOf = new Map<string, readonly Mark[]>();
    const readChains = async (onChecked?: () => void): Promise<void> => {
      for (;;) {
        const unread = [...new Set(log.chains.flat())].filter(({ name }) => !marksOf.has(name));
        if (unread.length === 0) return;
        if (marksOf.size === 0) progress.begin(unread.length);
        // The newest first, because the follower soon replaces its small files.
        for (const file of unread.reverse()) {
          // If this fails, so does the check.
          const marks = await readMarks(log.path, file).catch(() => []);
          if (await this.#check(file)) marksOf.set(file.name, marks);
          onChecked?.();
        }
      }
    };
    for (let listings = 1; listings <= LISTINGS_MAX; listings++) {
      await log.list();
      await readChains(listings === 1 ? progress.step : undefined);
      if (log.chains.some((chain) => endOf(chain).last === log.lastStep)) break;
    }
    for (const name of takesDamagedBase ? [...log.damaged.keys()].sort().reverse() : []) {
      // An older base that is whole may lead to the same step.
      if (chainWith(log.chains, lastStepInName(name)) === undefined) await log.admit(name);
      await readChains();
    }
    this.#chains = log.chains;
    for (const [name, why] of log.damaged)
      this.faults.push(`${join(log.path, name)} is damaged: ${why}`);
    this.#collectMarks(marksOf);
    if (this.marks.length > 0) return;
    const hasBase =
      !takesDamagedBase && [...log.damaged.keys()].some((name) => name.startsWith("base-"));
    const otherWay = hasBase ? ", or restore the rest with --accept-loss" : "";
    const message =
      this.faults.length > 0
        ? `${log.path} has no moment that can be restored: ${this.faults.join("; ")}. Use another copy of the backup${otherWay}`
        : `the backup in ${log.path} has no moment to restore yet: let \`coterie backup --follow\` run until it reports its first mark`;
    throw new CliError("storage", message);
  }

  /** Takes from each chain the steps up to the next base. */
  #collectMarks(marksOf: ReadonlyMap<string, readonly Mark[]>): void {
    let reason: string | undefined;
    for (const [at, chain] of this.#chains.entries()) {
      const [base] = chain;
      const next = this.#chains[at + 1]?.[0];
      const gaps = chain.flatMap((file) => file.gaps);
      for (const mark of chain.flatMap(({ name }) => marksOf.get(name)!)) {
        const after = this.marks.at(-1);
        if (mark.step < base.last || mark.step >= (next?.last ?? Infinity)) continue;
        if (after !== undefined && mark.step <= after.step) continue;
        if (after !== undefined && gaps.some((step) => step > after.step && step <= mark.step)) {
          reason ??= "the backup could not follow the changes, and has caught up by comparing";
        }
        if (after !== undefined && reason !== undefined)
          this.gaps.push({ after, before: mark, reason });
        reason = undefined;
        this.marks.push(mark);
      }
      const end = endOf(chain).last;
      if (end >= (next?.last ?? this.#log.lastStep)) continue;
      reason = "files of the backup are missing or damaged";
      const last = this.marks.at(-1);
      const until = last && next === undefined ? `, so it ends at ${timeOfMark(last)}` : "";
      this.faults.push(
        `${this.#log.path} lacks a whole file with step ${end + 1} of its log${until}`,
      );
    }
    if (this.#chains.length === 0 && this.#log.lastStep > 0)
      this.faults.push(`${this.#log.path} lacks a whole base`);
  }

  /** The files for a step. The follower may have replaced some since the marks were read. */
  async #presentChain(step: number): Promise<Chain> {
    const log = this.#log;
    const known = chainWith(this.#chains, step)!;
    if (known.every(({ name }) => existsSync(join(log.path, name)))) return known;
    await log.list();
    const chain = chainWith(log.chains, step);
    let isWhole = chain !== undefined && runAt(endOf(chain), step) === runAt(endOf(known), step);
    for (const file of chain ?? []) isWhole &&= await this.#check(file);
    // Thinning leaves a chain without the steps in between.
    const marks = isWhole
      ? await readMarks(log.path, chain!.find(({ last }) => last >= step)!)
      : [];
    if (marks.some((mark) => mark.step === step)) return chain!;
    throw new CliError(
      "storage",
      `${log.path} no longer has the files for this moment: run the command again, which tells the moments that are left`,
    );
  }

  async #check(file: LogFile): Promise<boolean> {
    if (file.isDamaged || this.#checked.has(file.name) || (await this.#log.check(file)))
      this.#checked.add(file.name);
    return this.#checked.has(file.name);
  }
}

/** The newest base has the shortest log, and stays longest. */
function chainWith(chains: readonly Chain[], step: number): Chain | undefined {
  const chain = chains.findLast((each) => each[0].last <= step && step <= endOf(each).last);
  return chain && upTo(chain, step);
}

function markOfPlain({ begunAt, endedAt, epoch = 0, incompleteBuckets }: BackupFacts): Mark {
  // A backup that waits for nodes does not tell when it has read its last row.
  const secondMs = endedAt === undefined ? Date.now() : Date.parse(endedAt);
  return { step: 0, firstMs: Date.parse(begunAt), secondMs, epoch, incompleteBuckets };
}

async function* pagesOf(
  directory: string,
  files: readonly RowFile[],
): ReturnType<typeof readPages> {
  for (const { name } of files) yield* readPages(join(directory, name));
}
