import { mergeKeys, untilStopped } from "../files/sorted-keys.ts";
import { BackupError } from "../model/backup-error.ts";
import { bytesOfFiles } from "../model/manifest.ts";
import { isWhole, type Mark } from "../model/mark.ts";
import type { Stop } from "../ports/stop.ts";
import { withoutDropped } from "./catalog.ts";
import {
  type Chain,
  catalogAt,
  changesTo,
  endOf,
  keysAtStep,
  mergedAtOnce,
  upTo,
} from "./log-chain.ts";
import type { LogDirectory } from "./log-directory.ts";
import {
  type LogFile,
  type LogHeader,
  lastStepInName,
  readCursor,
  readKeys,
  readMarks,
  runAt,
} from "./log-file.ts";
import type { LogLimits } from "./log-limits.ts";
import { Reserve } from "./reserve.ts";
import { lastOldStep, presentAt, presentOfMarks } from "./retention.ts";

const MERGED_TIMES = 2;
/** Fewer files are merged if they have this size together. A file of this size is not merged again. */
const LARGE_BYTES = 32 << 20;
/** How long the files stay that a consolidation or a merge has replaced, unless the backup keeps less than this. */
const CONSOLIDATED_STAY_MS = 24 * 3_600_000;
const MERGED_STAY_MS = 3_600_000;
/** A backup that keeps only a short time has one steady step for this much of it, which delays it by a tenth. */
const KEPT_MS_PER_STEADY_STEP = 30_000;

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
 * shorter time still has a chain. Only when the volume is full, nothing waits for copies.
 */
export class LogUpkeep {
  readonly reserve: Reserve;
  readonly #log: LogDirectory;
  readonly #keepMs: number;
  readonly #stop: Stop;
  readonly #mergedFiles: number;
  readonly #steadySteps: number;
  readonly #tidying = new JobQueue();
  readonly #consolidating = new JobQueue();

  constructor(
    log: LogDirectory,
    keepMs: number,
    stop: Stop,
    { mergedFiles, steadySteps }: LogLimits,
  ) {
    this.reserve = new Reserve(log, stop);
    this.#log = log;
    this.#keepMs = keepMs;
    this.#stop = stop;
    this.#mergedFiles = mergedFiles;
    this.#steadySteps = Math.min(steadySteps, Math.floor(keepMs / KEPT_MS_PER_STEADY_STEP));
  }

  /** Deletes what is no longer needed, and merges and thins what is due. It may run beside a consolidation. */
  tidy(): Promise<void> {
    return this.#tidying.take(async () => {
      await this.#log.list();
      await this.#deleteReplaced(this.#lastOldStep(), this.#keepMs);
      for (let files = this.#toMerge(); files !== undefined; files = this.#toMerge()) {
        await this.#merge(files);
      }
      await this.#thin(this.#lastOldStep());
    });
  }

  /**
   * Consolidates if that is due, and then returns the mark of the new base. It writes the whole base, so it waits until
   * it frees half of that size, or until the log is half as long again as it should be.
   */
  consolidate(): Promise<Mark | undefined> {
    return this.#consolidating.take(async () => {
      const due = await this.#toConsolidate(this.#lastOldStep());
      if (due === undefined) return undefined;
      const [base, ...log] = due.chain;
      const isWorthIt = bytesOfFiles(log) >= base.bytes / 2 || this.#lastOldStep(1.5) > base.last;
      return isWorthIt ? this.#consolidate(due) : undefined;
    });
  }

  /**
   * Frees what it can at once, because the volume is full. It keeps all moments that are not old. No marks are written
   * meanwhile, so the caller tells the time of the nodes. `clear` deletes other files that may have taken the reserve.
   */
  makeRoom(nodesMs: number | undefined, clear: () => Promise<void>): Promise<Mark | undefined> {
    const work = async (): Promise<Mark | undefined> => {
      const oldStep = this.#lastOldStep(1, nodesMs);
      if (await this.#deleteReplaced(oldStep, 0)) return undefined;
      const due = await this.#toConsolidate(oldStep);
      await (due === undefined ? this.#thin(oldStep) : clear());
      const mark = due && (await this.#consolidate(due));
      await this.#deleteReplaced(oldStep, 0);
      return mark;
    };
    return this.#consolidating.take(() => this.#tidying.take(work));
  }

  /** The last step that is older than so many times the time to keep. */
  #lastOldStep(times = 1, nodesMs?: number): number {
    const { chains, directory } = this.#log;
    const nodes = nodesMs
      ? presentAt(nodesMs)
      : presentOfMarks(chains.at(-1) ?? [], this.#steadySteps);
    const own = presentAt(directory.machine.clock.nowMs());
    return lastOldStep(chains, { nodes, own }, times * this.#keepMs);
  }

  /** The last old mark that vouches for all buckets. On a tight volume, one that needs no temporary files. */
  async #toConsolidate(oldStep: number): Promise<Consolidation | undefined> {
    const { chains } = this.#log;
    const chain = chains.at(-1);
    // While the base before this one is still there, a third would take too much space.
    if (chain === undefined || (chains.length > 1 && chain[0].firstMark !== undefined))
      return undefined;
    const [base, ...log] = chain;
    const old = log.filter(({ last }) => last <= oldStep);
    if (old.length === 0) return undefined;
    const { freeBytes, neededBytes } = await this.reserve.roomFor(0);
    const near = freeBytes - neededBytes >= bytesOfFiles(old) ? old : mergedAtOnce(old);
    // The last step has the cursor, which a base has not.
    const canBeBase = (mark: Mark): boolean =>
      isWhole(mark) && mark.step > base.last && mark.step < endOf(chain).last;
    for (const file of [...near.toReversed(), ...old.slice(near.length)]) {
      const mark = file.lastMark && (await this.#log.marksOf(file))?.findLast(canBeBase);
      if (mark !== undefined) return { chain: upTo(chain, mark.step), mark };
    }
    return undefined;
  }

  async #consolidate({ chain, mark }: Consolidation): Promise<Mark> {
    const { directory } = this.#log;
    const { step } = mark;
    const [neededBytes, freeBytes] = [chain[0].bytes, await directory.freeBytes()];
    if (freeBytes < neededBytes) throw new BackupError({ type: "noRoom", neededBytes, freeBytes });
    await this.#log.checkAll(chain);
    const header = {
      first: 0,
      last: step,
      runs: [[step, runAt(endOf(chain), step)!] as const],
      catalogs: [[step, withoutDropped(catalogAt(chain, step))] as const],
      gaps: [],
      largestBytes: chain.reduce((most, file) => Math.max(most, file.largestBytes), 0),
    };
    const keys = untilStopped(keysAtStep(directory, chain, step, directory), this.#stop);
    await this.#log.write({ header, marks: [mark], keys });
    return mark;
  }

  /**
   * The new file has only how its last step differs from the step before its first. So no merge may run meanwhile: a
   * chain could then enter the file at another step.
   */
  async #thin(oldStep: number): Promise<void> {
    const { chains, directory } = this.#log;
    const chain = chains.at(-1);
    if (chain === undefined) return;
    const firstMarked = chain.findIndex(({ firstMark }) => firstMark !== undefined);
    const end = chain.findLastIndex(({ lastMark, last }) => lastMark && last <= oldStep) + 1;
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
      position: await readCursor(directory, files.at(-1)!),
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
    await this.reserve.check(bytesOfFiles(files));
    await this.#log.checkAll(files);
    const marks = (await Promise.all(files.map((file) => readMarks(directory, file)))).flat();
    const keys = mergeKeys(files.map((file) => readKeys(directory, file)));
    await this.#log.write({
      header: headerOfAll(files),
      position: await readCursor(directory, files.at(-1)!),
      marks,
      keys: untilStopped(keys, this.#stop),
    });
  }

  /** Returns whether there were any. A base goes before its log, so that no chain is left with a hole. */
  async #deleteReplaced(oldStep: number, stayMsMax: number): Promise<boolean> {
    const { chains, files, damaged, directory } = this.#log;
    // A wrong clock may shorten the stay, which costs no moment.
    const hasStayed = ({ writtenMs }: LogFile, stayMs: number): boolean =>
      Math.abs(directory.machine.clock.nowMs() - writtenMs) >= Math.min(stayMs, stayMsMax);
    // The steps before a base must be old now, whatever the clocks have said when it was made. If no older base is
    // left, their deletion has begun already.
    const base = chains.findLast(
      ([each], at) =>
        (each.last <= oldStep || (at === 0 && each.firstMark !== undefined)) &&
        hasStayed(each, CONSOLIDATED_STAY_MS),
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
    for (const name of obsolete) await this.#log.delete(name);
    return obsolete.size > 0;
  }
}

/** The mark of a new base, and the files that it is made of. */
interface Consolidation {
  readonly chain: Chain;
  readonly mark: Mark;
}

/** Runs jobs one after the other. */
class JobQueue {
  #last: Promise<unknown> = Promise.resolve();

  take<T>(job: () => Promise<T>): Promise<T> {
    const result = this.#last.then(job);
    this.#last = result.catch(() => {});
    return result;
  }
}

/** The header of a file that replaces these. */
function headerOfAll(files: readonly LogFile[]): LogHeader {
  const { last } = files.at(-1)!;
  const runs = files.flatMap((file) => file.runs);
  return {
    first: files[0]!.first,
    last,
    runs: runs.filter(([, id], at) => id !== runs[at - 1]?.[1]),
    catalogs: files.flatMap(({ catalogs }) => catalogs),
    gaps: files.flatMap(({ gaps }) => gaps),
    largestBytes: Math.max(...files.map(({ largestBytes }) => largestBytes)),
  };
}

/** How many merges have made a file, or `MERGED_TIMES` if it is large. */
function levelOf({ first, last, bytes }: LogFile, mergedFiles: number): number {
  let level = bytes >= LARGE_BYTES ? MERGED_TIMES : 0;
  while (level < MERGED_TIMES && last - first + 1 >= mergedFiles ** (level + 1)) level++;
  return level;
}
