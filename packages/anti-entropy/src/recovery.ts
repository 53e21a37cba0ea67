import { inLanes, type NodeId, type Timer, type Timers } from "@coterie/core";
import { MerkleExchange, type MerkleTree } from "@coterie/merkle-tree";
import type { ComparePorts } from "./compare-ports.ts";
import { type AskEmpty, findEmptyPartitions, type PartitionToRead } from "./empty-partitions.ts";
import { repairTree } from "./repair-tree.ts";
import { NOT_READ, runExchange, TOO_DIFFERENT } from "./run-exchange.ts";

/** The sources that a recovering replica of a partition must read for one bucket before its reads count again. */
export interface SourceDemand {
  /** The bucket's N, which selects one of the partition's trees. */
  readonly n: number;
  /** The other primaries of the partition for this bucket's N. */
  readonly others: readonly NodeId[];
  /** How many of them to read: N - wMin + 1 have, together, every acknowledged write. */
  readonly required: number;
  /** Sources that are recovering themselves count too. What they lack is lost, or another source has it. */
  readonly evenRecovering?: boolean;
  /**
   * Every replica that may have rows of the partition. With `evenRecovering`, all of these must be read unless
   * `required` of the `others` are complete, because any of them may have the last copy of a write.
   */
  readonly survivors?: readonly NodeId[];
}

/** What recovery needs from the node. No promise of it rejects. */
export interface RecoveryPorts {
  readonly timers: Timers;
  /** The partitions that this replica is recovering. */
  readonly recovering: () => Promise<readonly number[]>;
  /** One demand for each N and wMin of the buckets. Empty if this node is not a primary of the partition. */
  readonly demands: (partition: number) => readonly SourceDemand[];
  /**
   * Why the recovery of a partition can begin but not end yet, as half a sentence. Undefined if it can end. Rows that
   * are read before that do not count.
   */
  readonly obstacle?: (partition: number) => string | undefined;
  /** Whether an operator accepts the loss: the recovery then ends with the sources that there are. */
  readonly acceptsLoss: (partition: number) => boolean;
  /** How the sources are read. */
  readonly compare: ComparePorts;
  /** Saves reading empty partitions one by one. */
  readonly askEmpty?: AskEmpty;
  /** Ends the recovery of the partition durably, or returns a sentence that says why that is not possible now. */
  readonly recovered: (partition: number) => Promise<string | undefined>;
}

export interface RecoveryOptions {
  /** The pause between two passes in milliseconds. Default 2,000. */
  readonly intervalMs?: number;
  /** For long links: how many times as many partitions as usual are filled in parallel. Default 1. */
  readonly lanesFactor?: () => number;
  /** Called after each pass that had something to do. */
  readonly onRound?: (pass: RecoveryPass) => void;
}

/** A blocked outcome and its pass also say whether an operator may have to accept a loss, and why. */
export interface Stuck {
  stuck?: "sourceRecovers" | "noCopy" | undefined;
}

/** The result of one pass over the recovering partitions. */
export interface RecoveryPass {
  readonly recovered: number;
  readonly blocked: number;
  /** Number of rows that were missing here and were fetched. */
  readonly fetched: number;
  /** What blocks the first partition that is blocked. */
  readonly blockers: readonly string[];
}

/** Empty partitions whose recoveries end together, in one commit. */
const EMPTY_AT_ONCE = 64;
/**
 * Partitions that are filled in parallel, so that sources read while this replica writes. A client's write can wait
 * behind a page of each, so there are fewer while clients are active.
 */
const LANES = { quiet: 8, busy: 3 };
/** If over this share of the leaves differs, copying all rows in pages costs less than finding the missing ones. */
const BULK_SHARE = 1 / 4;

/**
 * Fills the recovering partitions, pass after pass until there are none. The ports pace the copying, so that
 * clients have priority. Partitions that are empty at the sources are not read.
 */
export class Recovery {
  readonly #ports: RecoveryPorts;
  readonly #intervalMs: number;
  readonly #lanesFactor: () => number;
  readonly #onRound: (pass: RecoveryPass) => void;
  #timer: Timer | undefined;
  #stopped = false;

  constructor(ports: RecoveryPorts, options: RecoveryOptions = {}) {
    this.#ports = ports;
    this.#intervalMs = options.intervalMs ?? 2_000;
    this.#lanesFactor = options.lanesFactor ?? (() => 1);
    this.#onRound = options.onRound ?? (() => {});
  }

  start(): void {
    this.#timer = this.#ports.timers.after(this.#intervalMs, () => void this.#pass());
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  async #pass(): Promise<void> {
    const pass = { recovered: 0, blocked: 0, fetched: 0, blockers: [] as readonly string[] };
    const recovering = await this.#ports.recovering();
    const empty = await this.#findEmpty(recovering);
    const recover = async (partition: number): Promise<void> => {
      const isStopped = (): boolean => this.#stopped;
      const begun = empty.get(partition);
      const outcome = await recoverPartition(this.#ports, partition, isStopped, begun);
      pass.fetched += outcome.fetched;
      if (outcome.type === "recovered") pass.recovered++;
      else {
        pass.blocked++;
        if (pass.blocked > 1) return;
        const { blockers, stuck }: typeof outcome & Stuck = outcome;
        Object.assign(pass, { blockers }, stuck && { stuck });
      }
    };
    const together = [...empty.keys()];
    for (let at = 0; at < together.length && !this.#stopped; at += EMPTY_AT_ONCE) {
      await Promise.all(together.slice(at, at + EMPTY_AT_ONCE).map(recover));
    }
    await inLanes(
      recovering,
      () =>
        this.#lanesFactor() *
        (this.#ports.compare.isQuiet?.() === false ? LANES.busy : LANES.quiet),
      async (partition) => {
        if (!this.#stopped && !empty.has(partition)) await recover(partition);
      },
    );
    if (this.#stopped) return;
    if (pass.recovered + pass.blocked > 0) this.#onRound(pass);
    this.start();
  }

  /** Begins all recoveries, and returns those of partitions of which enough sources have nothing. */
  async #findEmpty(recovering: readonly number[]): Promise<ReadonlyMap<number, BegunRecovery>> {
    const { askEmpty } = this.#ports;
    if (askEmpty === undefined) return new Map();
    const begun = recovering.map(
      (partition) => [partition, beginRecovery(this.#ports, partition)] as const,
    );
    const toRead = begun.flatMap(([partition, { demands }]) =>
      demands.map((demand) => ({ partition, ...lastResort(demand) })),
    );
    const found = await findEmptyPartitions(toRead, askEmpty);
    return new Map(
      begun
        .filter(([partition]) => found.has(partition))
        .map(([partition, each]) => [partition, { ...each, emptySources: found.get(partition)! }]),
    );
  }
}

/** The result of one attempt to recover a partition. */
export type RecoveryOutcome =
  | { readonly type: "recovered"; readonly fetched: number }
  /** Too few sources could be read completely. `blockers` names the others and says why. */
  | {
      readonly type: "blocked";
      readonly fetched: number;
      readonly blockers: readonly string[];
    };

/** What is decided before the first source is read. */
interface BegunRecovery {
  /** See `RecoveryPorts.obstacle`. */
  readonly obstacle: string | undefined;
  readonly demands: readonly SourceDemand[];
  /** Sources that need not be read, because they have nothing of the partition. */
  readonly emptySources: readonly NodeId[];
}

/** What is read if too few of the other primaries are complete. */
function lastResort({
  others,
  required,
  evenRecovering,
  survivors,
}: SourceDemand): Omit<PartitionToRead, "partition"> {
  return evenRecovering && survivors
    ? { sources: survivors, required: survivors.length }
    : { sources: others, required };
}

function beginRecovery(ports: RecoveryPorts, partition: number): BegunRecovery {
  const acceptsLoss = ports.acceptsLoss(partition);
  const demands = ports.demands(partition).map((demand) => {
    if (!acceptsLoss) return demand;
    return { survivors: demand.others, ...demand, evenRecovering: true };
  });
  const obstacle = acceptsLoss ? undefined : ports.obstacle?.(partition);
  return { obstacle, demands, emptySources: [] };
}

/**
 * Fills one recovering partition from the other primaries. An acknowledged write is on at least wMin primaries, and
 * this node may be one of them. So N - wMin + 1 of the others must be read to find it for certain. If fewer can be
 * read, the partition stays recovering.
 *
 * Writes that are made meanwhile reach this replica by themselves or as hints. There may also be a write that this
 * replica had confirmed before it lost its data, and that no source has yet. `obstacle` says whether that is possible.
 * Then rows are fetched, because they may have few copies, but the partition stays recovering.
 */
export async function recoverPartition(
  ports: RecoveryPorts,
  partition: number,
  isStopped: () => boolean,
  begun: BegunRecovery = beginRecovery(ports, partition),
): Promise<RecoveryOutcome> {
  const { obstacle, demands } = begun;
  const whole = new Set(begun.emptySources);
  /** Sources that were read completely, but may lack rows themselves. */
  const recovering = new Set<NodeId>();
  const isMet = (demand: SourceDemand): boolean => {
    if (demand.others.filter((id) => whole.has(id)).length >= demand.required) return true;
    const { sources, required } = lastResort(demand);
    const read = sources.filter((id) => whole.has(id) || recovering.has(id));
    return demand.evenRecovering === true && read.length >= required;
  };
  const sourcesOf = (demand: SourceDemand): NodeId[] => [
    ...demand.others,
    ...lastResort(demand).sources,
  ];
  const blockers: string[] = [];
  let fetched = 0;
  for (const source of new Set(demands.flatMap(sourcesOf))) {
    if (isStopped() || demands.every(isMet)) break;
    if (whole.has(source)) continue;
    const ns = demands.filter((demand) => sourcesOf(demand).includes(source)).map(({ n }) => n);
    const read = await readSource(ports, source, partition, new Set(ns));
    fetched += read.fetched;
    if (read.blocker !== undefined) blockers.push(`${source}: ${read.blocker}`);
    else (read.recovering ? recovering : whole).add(source);
  }
  const unmet = demands.filter((demand) => !isMet(demand));
  if (unmet.length > 0) {
    const lossless = unmet.filter(({ evenRecovering }) => !evenRecovering);
    const needed = lossless.flatMap(({ others }) => others);
    const awaited = [...recovering].filter((source) => needed.includes(source));
    for (const source of awaited) blockers.push(`${source}: it is recovering itself`);
    const unmeetable = lossless.find(({ others, required }) => others.length < required);
    if (unmeetable !== undefined) {
      const way = "`coterie repair --accept-loss` goes on without what was lost";
      blockers.push(`no other node has a copy of the keys with N=${unmeetable.n}: ${way}`);
    }
    if (obstacle !== undefined) blockers.push(obstacle);
    const stuck = awaited.length > 0 ? "sourceRecovers" : unmeetable && "noCopy";
    return { type: "blocked", fetched, blockers, ...(stuck && { stuck }) };
  }
  const refused = obstacle ?? (await ports.recovered(partition));
  if (refused === undefined) return { type: "recovered", fetched };
  return { type: "blocked", fetched, blockers: [refused] };
}

/**
 * Fetches the rows that the source has and this replica lacks. `blocker` says why some are missing. The two compare
 * their leaves: an empty replica gets all rows, page by page, and then from each further source only those that are
 * still missing.
 */
async function readSource(
  { compare }: RecoveryPorts,
  source: NodeId,
  partition: number,
  ns: ReadonlySet<number>,
): Promise<{ fetched: number; recovering: boolean; blocker: string | undefined }> {
  let fetched = 0;
  let recovering = false;
  let blocker: string | undefined;
  for (const n of ns) {
    const of = { partition, n };
    const tree = await compare.tree(of);
    if (tree === undefined) return { fetched, recovering, blocker: NOT_READ };
    const { leaves } = tree.shape;
    let found = await runExchange(compare, source, of, wholeExchange(tree), BULK_SHARE * leaves);
    if (found === TOO_DIFFERENT) {
      // Under load, new writes soon reach most leaves of an empty replica. If this copy fails, the exchange shows it.
      fetched += (await compare.pullLeaves(source, of, 0, leaves)).rows;
      found = await runExchange(
        compare,
        source,
        of,
        wholeExchange((await compare.tree(of)) ?? tree),
      );
    }
    if (found.type === "unavailable") return { fetched, recovering, blocker: found.reason };
    const repaired = await repairTree(compare, source, of, found, true);
    recovering ||= repaired.recovering;
    fetched += repaired.pulled;
    blocker ??= repaired.failure;
  }
  return { fetched, recovering, blocker };
}

function wholeExchange(tree: MerkleTree): MerkleExchange {
  return MerkleExchange.recheck(tree, [{ level: 0, index: 0 }]);
}
