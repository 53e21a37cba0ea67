import { mergeKeys, untilStopped } from "../files/sorted-keys.ts";
import { BackupError } from "../model/backup-error.ts";
import { bytesOfFiles } from "../model/manifest.ts";
import { isWhole, type Mark } from "../model/mark.ts";
import type { Stop } from "../ports/stop.ts";
import { type Chain, catalogAt, changesTo, keysAtStep, upTo } from "./log-chain.ts";
import type { LogDirectory } from "./log-directory.ts";
import {
  type LogFile,
  type LogHeader,
  lastStepInName,
  readKeys,
  readMarks,
  runAt,
} from "./log-file.ts";
import type { LogLimits } from "./log-limits.ts";

const MERGED_TIMES = 2;
/** Fewer files are merged if they have this size together. A file of this size is not merged again. */
const LARGE_BYTES = 32 << 20;
/** How long the files stay that a consolidation or a merge has replaced, unless the backup keeps less than this. */
const CONSOLIDATED_STAY_MS = 24 * 3_600_000;
const MERGED_STAY_MS = 3_600_000;

/**
 * Bounds the size of a continuous backup and the number of its files.
 *
 * - A *merge* makes one file of many small ones, with all their marks.
 * - A *consolidation* makes a new base of the old one and the steps that are too old to keep.
 * - While no mark vouches for all buckets, the last one that did must stay. Then *thinning* takes the place of
 *   consolidations: it makes one step of the later steps that are too old to keep.
 *
 * Each only adds a file. What it replaces is deleted much later, because a program that copies the directory may have
 * listed the old files and not the new one. Merges touch only the end of the log, so a copy that is too slow for their
 * shorter time still has a chain.
 */
export class LogUpkeep {
  readonly #log: LogDirectory;
  readonly #keepMs: number;
  readonly #stop: Stop;
  readonly #mergedFiles: number;

  constructor(log: LogDirectory, keepMs: number, stop: Stop, { mergedFiles }: LogLimits) {
    this.#mergedFiles = mergedFiles;
    this.#log = log;
    this.#keepMs = keepMs;
    this.#stop = stop;
  }

  /** Deletes what is no longer needed, and merges and thins what is due. It may run beside a consolidation. */
  async tidy(): Promise<void> {
    await this.#log.list();
    for (const name of this.#obsolete()) await this.#log.delete(name);
    for (let files = this.#toMerge(); files !== undefined; files = this.#toMerge()) {
      await this.#merge(files);
    }
    await this.#thin();
  }

  /** Consolidates if that is due, and then returns the oldest mark of the new base. */
  async consolidate(): Promise<Mark | undefined> {
    const { chains, directory } = this.#log;
    const chain = chains.at(-1);
    // While the base before this one is still there, a third would take too much space.
    if (chain === undefined || (chains.length > 1 && chain[0].firstMark !== undefined))
      return undefined;
    const mark = await this.#markToConsolidateAt(chain);
    if (mark === undefined) return undefined;
    const { step } = mark;
    const files = chain.filter(({ first }) => first <= step);
    const [neededBytes, freeBytes] = [chain[0].bytes, await directory.freeBytes()];
    if (freeBytes < neededBytes) throw new BackupError({ type: "noRoom", neededBytes, freeBytes });
    await this.#log.checkAll(files);
    const header = {
      first: 0,
      last: step,
      runs: [[step, runAt(files.at(-1)!, step)!] as const],
      catalogs: [[step, catalogAt(chain, step)] as const],
      gaps: [],
      largestBytes: files.reduce((most, file) => Math.max(most, file.largestBytes), 0),
    };
    const keys = untilStopped(keysAtStep(directory, chain, step, directory), this.#stop);
    await this.#log.write({ header, marks: [mark], keys });
    return mark;
  }

  /**
   * The last mark that is old enough and vouches for all buckets. A consolidation writes the whole base, so it waits
   * until it frees half of that size, or until the log is half as long again as it should be.
   */
  async #markToConsolidateAt(chain: Chain): Promise<Mark | undefined> {
    const [base, ...log] = chain;
    const oldest = chain.find(({ firstMark }) => firstMark)?.firstMark;
    const newest = chain.findLast(({ lastMark }) => lastMark)?.lastMark;
    if (oldest === undefined || newest === undefined) return undefined;
    const untilMs = this.#tooOldMs(chain);
    const isOld = (mark: Mark | undefined): boolean =>
      mark !== undefined && mark.secondMs <= untilMs;
    for (const file of log.filter(({ firstMark }) => isOld(firstMark)).reverse()) {
      const marks = await readMarks(this.#log.directory, file);
      const mark = marks.findLast((each) => isOld(each) && isWhole(each));
      if (mark === undefined) continue;
      const freed = bytesOfFiles(log.filter(({ last }) => last <= mark.step));
      const isDue = freed >= base.bytes / 2 || oldest.secondMs <= untilMs - this.#keepMs / 2;
      // The last step has the cursor, which a base has not.
      return isDue && mark.step > oldest.step && mark.step < newest.step ? mark : undefined;
    }
    return undefined;
  }

  /** Marks up to this time need not be kept. One clock that jumps ahead must not end the whole log. */
  #tooOldMs(chain: readonly LogFile[]): number {
    const newestMs = chain.findLast(({ lastMark }) => lastMark)?.lastMark?.secondMs ?? 0;
    return Math.min(this.#log.directory.machine.clock.nowMs(), newestMs) - this.#keepMs;
  }

  /**
   * The new file has only how its last step differs from the step before its first. So no merge may run meanwhile: a
   * chain could then enter the file at another step.
   */
  async #thin(): Promise<void> {
    const { chains, directory } = this.#log;
    const chain = chains.at(-1);
    if (chain === undefined) return;
    const untilMs = this.#tooOldMs(chain);
    const firstMarked = chain.findIndex(({ firstMark }) => firstMark !== undefined);
    const end = chain.findLastIndex(({ lastMark }) => lastMark && lastMark.secondMs <= untilMs) + 1;
    let begin = end;
    while (
      begin > firstMarked + 1 &&
      !(await readMarks(directory, chain[begin - 1]!)).some(isWhole)
    )
      begin--;
    const files = chain.slice(begin, end);
    // It reads the base, and writes the result of the last thinning again.
    if (files.length < 2 || bytesOfFiles(files.slice(1)) < bytesOfFiles([chain[0], files[0]!]) / 2)
      return;
    const { last: from } = chain[begin - 1]!;
    const { last: step, lastMark } = files.at(-1)!;
    await this.#log.checkAll(upTo(chain, step));
    const state = {
      step,
      catalog: catalogAt(chain, step),
      keys: keysAtStep(directory, chain, step, directory),
    };
    const keys = untilStopped(changesTo(directory, chain, from, state), this.#stop);
    await this.#log.write({
      header: { ...headerOfAll(files), first: from + 1 },
      marks: [lastMark!],
      keys,
    });
  }

  #toMerge(): readonly LogFile[] | undefined {
    const chain = this.#log.chains.at(-1) ?? [];
    // The file with the first mark stays, so that the slowest copy has one.
    const firstMarked = chain.findIndex(({ firstMark }) => firstMark !== undefined);
    const level = (file: LogFile): number => levelOf(file, this.#mergedFiles);
    let alike: LogFile[] = [];
    for (const file of firstMarked < 0 ? [] : chain.slice(firstMarked + 1)) {
      const before = alike.at(-1);
      if (before && (level(before) !== level(file) || before.last + 1 !== file.first)) alike = [];
      if (level(file) === MERGED_TIMES) continue;
      alike.push(file);
      if (alike.length === this.#mergedFiles || bytesOfFiles(alike) >= LARGE_BYTES) return alike;
    }
    return undefined;
  }

  async #merge(files: readonly LogFile[]): Promise<void> {
    const { directory } = this.#log;
    await this.#log.checkAll(files);
    const marks = (await Promise.all(files.map((file) => readMarks(directory, file)))).flat();
    const keys = mergeKeys(files.map((file) => readKeys(directory, file)));
    await this.#log.write({
      header: headerOfAll(files),
      marks,
      keys: untilStopped(keys, this.#stop),
    });
  }

  /** The names of the files to delete. A base comes before its log, so that no chain is left with a hole. */
  #obsolete(): Set<string> {
    const { chains, files, damaged } = this.#log;
    const hasStayed = ({ writtenMs }: LogFile, stayMs: number): boolean =>
      this.#log.directory.machine.clock.nowMs() - writtenMs >= Math.min(stayMs, this.#keepMs);
    // A base without a mark follows a lost file. The moments before it are kept as long as all others.
    const base = chains.findLast(
      (chain) =>
        chain.some(({ firstMark }) => firstMark !== undefined) &&
        hasStayed(chain[0], chain[0].firstMark ? CONSOLIDATED_STAY_MS : Infinity),
    )?.[0];
    const names = [...files.map(({ name }) => name), ...damaged.keys()].sort();
    const obsolete = new Set(
      names.filter((name) => base && name !== base.name && lastStepInName(name) <= base.last),
    );
    const used = new Set(chains.flat());
    const merged = [...used].filter((file) => file.first > 0 && hasStayed(file, MERGED_STAY_MS));
    for (const file of files.filter((each) => !used.has(each))) {
      const isReplaced = merged.some(({ first, last }) => first <= file.first && file.last <= last);
      if (isReplaced) obsolete.add(file.name);
    }
    return obsolete;
  }
}

/** The header of a file that replaces these. */
function headerOfAll(files: readonly LogFile[]): LogHeader {
  const { last, cursor } = files.at(-1)!;
  const runs = files.flatMap((file) => file.runs);
  return {
    first: files[0]!.first,
    last,
    runs: runs.filter(([, id], at) => id !== runs[at - 1]?.[1]),
    catalogs: files.flatMap(({ catalogs }) => catalogs),
    gaps: files.flatMap(({ gaps }) => gaps),
    largestBytes: Math.max(...files.map(({ largestBytes }) => largestBytes)),
    cursor,
  };
}

/** How many merges have made a file, or `MERGED_TIMES` if it is large. */
function levelOf({ first, last, bytes }: LogFile, mergedFiles: number): number {
  let level = bytes >= LARGE_BYTES ? MERGED_TIMES : 0;
  while (level < MERGED_TIMES && last - first + 1 >= mergedFiles ** (level + 1)) level++;
  return level;
}
