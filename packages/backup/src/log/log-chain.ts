import { RowFileWriter } from "../files/row-file.ts";
import {
  differences,
  filterKeys,
  keysIn,
  latestKeys,
  mergeKeys,
  type SavedKey,
  type SortedKeys,
  writeKeys,
} from "../files/sorted-keys.ts";
import { BackupError } from "../model/backup-error.ts";
import { Directory } from "../ports/directory.ts";
import { isDiskError } from "../ports/machine.ts";
import { type Catalog, existsIn } from "./catalog.ts";
import { type CatalogEntry, catalogAfter } from "./compact-step.ts";
import {
  isBase,
  LOG_PAGE_BYTES,
  LOG_READ_BYTES,
  type LogFile,
  readKeys,
  runAt,
} from "./log-file.ts";

/** A base, and then files that continue it without a hole. It has the state of each step from that of the base on. */
export type Chain = readonly [base: LogFile, ...log: LogFile[]];

/** The chain of each base, the oldest base first. Where files overlap, a chain takes the one that leads furthest. */
export function chainsOf(files: readonly LogFile[]): Chain[] {
  const logs = files.filter((file) => !isBase(file)).sort((a, b) => a.first - b.first);
  const bases = files.filter(isBase).sort((a, b) => a.last - b.last);
  return bases.map((base) => {
    const chain: [LogFile, ...LogFile[]] = [base];
    let begun: LogFile[] = [];
    for (let at = 0; ;) {
      const end = endOf(chain);
      while (at < logs.length && logs[at]!.first <= end.last + 1) begun.push(logs[at++]!);
      begun = begun.filter(({ last }) => last > end.last).sort((a, b) => b.last - a.last);
      const next = begun.find((file) => runAt(file, end.last) === runAt(end, end.last));
      if (next === undefined) return chain;
      chain.push(next);
    }
  });
}

export function endOf(chain: Chain): LogFile {
  return chain.at(-1)!;
}

/** The files that the state of this step needs. */
export function upTo([base, ...log]: Chain, step: number): Chain {
  return [base, ...log.filter(({ first }) => first <= step && step > base.last)];
}

/** The catalog of the base, and then its changes in their order. */
export function catalogsOf([base, ...log]: Chain): CatalogEntry[] {
  const later = log.flatMap(({ catalogs }) => catalogs).filter(([step]) => step > base.last);
  return [...base.catalogs, ...later.sort(([a], [b]) => a - b)];
}

export function catalogAt(chain: Chain, step: number): Catalog {
  return catalogAfter(catalogsOf(chain).filter(([since]) => since <= step));
}

/** The keys that exist at this step. */
export function keysAtStep(
  directory: Directory,
  chain: Chain,
  step: number,
  scratch?: Directory,
): AsyncGenerator<SavedKey[]> {
  const [base, ...log] = upTo(chain, step);
  const isUpTo = (key: SavedKey): boolean => key.step > base.last && key.step <= step;
  const all = mergeKeys([readKeys(directory, base), mergeLog(directory, log, isUpTo, scratch)]);
  return filterKeys(latestKeys(all), existsIn(catalogAt(chain, step)));
}

/** The states that lead from a step of the chain to a later step, which has these keys and this catalog. */
export async function* changesTo(
  directory: Directory,
  chain: Chain,
  fromStep: number,
  { step, catalog, keys }: { step: number; catalog: Catalog; keys: SortedKeys },
): AsyncGenerator<SavedKey[]> {
  // A bucket that was created again needs all its rows, also those that the dropped one had.
  const saved = filterKeys(keysAtStep(directory, chain, fromStep, directory), existsIn(catalog));
  for await (const changes of differences(saved, keys))
    yield changes.map(({ rowKey, after }) => ({ rowKey, step, parts: after }));
}

/**
 * The wanted states in these files, among them the last one of each key. A log that is too long for one merge is first
 * merged into files in `scratch`.
 */
export async function* mergeLog(
  directory: Directory,
  log: readonly LogFile[],
  isWanted: (key: SavedKey) => boolean,
  scratch = new Directory(directory.machine, directory.machine.disk.temporaryPath),
): AsyncGenerator<readonly SavedKey[]> {
  const inputs = log.map((file) => ({
    keys: filterKeys(readKeys(directory, file), isWanted),
    heldBytes: heldBytesOf(file),
  }));
  const writers: RowFileWriter[] = [];
  const store = async (keys: SortedKeys): Promise<SortedKeys> => {
    const writer = await RowFileWriter.createScratch(scratch, LOG_PAGE_BYTES);
    writers.push(writer);
    await writeKeys(writer, keys);
    return keysIn(await writer.readBack(LOG_READ_BYTES));
  };
  try {
    const few = await fewEnough(inputs, store).catch((error: unknown) => {
      // The follower handles the errors of its own directory.
      if (scratch === directory || !isDiskError(error)) throw error;
      throw new BackupError({ type: "noScratch", path: scratch.path, detail: error.message });
    });
    yield* mergeKeys(few);
  } finally {
    for (const writer of writers) await writer.close();
  }
}

interface Input {
  readonly keys: SortedKeys;
  /** What a merge holds of it at a time. */
  readonly heldBytes: number;
}

/**
 * One merge reads this many files at once. Between the two numbers, their pages may take `heldBytes` together. As
 * objects they take about ten times as much, V8 lets its heap grow to three times that, and an undo has three merges.
 */
const FAN_IN = { min: 4, max: 200, heldBytes: 2 << 20 };

function heldBytesOf({ bytes, largestBytes }: LogFile): number {
  return Math.min(bytes, Math.max(LOG_READ_BYTES, largestBytes));
}

/** How many of the first inputs one merge can take. */
function fanIn(heldBytes: readonly number[]): number {
  let [count, bytes] = [0, 0];
  for (const each of heldBytes.slice(0, FAN_IN.max)) {
    bytes += each;
    if (count < FAN_IN.min || bytes <= FAN_IN.heldBytes) count++;
  }
  return count;
}

/** The first files, as many as `mergeLog` reads without files of its own. */
export function mergedAtOnce(log: readonly LogFile[]): LogFile[] {
  return log.slice(0, fanIn(log.map(heldBytesOf)));
}

/**
 * Merges groups of inputs into one each, until one merge can take the rest. The newest go first, because the follower
 * soon replaces its small files.
 */
async function fewEnough(
  inputs: readonly Input[],
  store: (keys: SortedKeys) => Promise<SortedKeys>,
): Promise<SortedKeys[]> {
  const left = inputs.toReversed();
  for (;;) {
    const group = left.splice(0, fanIn(left.map(({ heldBytes }) => heldBytes)));
    const streams = group.map(({ keys }) => keys);
    if (left.length === 0) return streams;
    const heldBytes = Math.max(LOG_READ_BYTES, ...group.map((input) => input.heldBytes));
    left.push({ keys: await store(latestKeys(mergeKeys(streams))), heldBytes });
  }
}
