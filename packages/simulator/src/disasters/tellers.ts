import { compareBallots } from "@coterie/caspaxos";
import { below, type NodeId, pick, toHex } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import {
  encodeRowKey,
  homeRingOf,
  linearizableKeysOnDisk,
  partitionOfRow,
} from "@coterie/shard-engine";
import type { Violation } from "../checkers/violation.ts";
import { textOf } from "../clients/client-answer.ts";
import { Harness, type HarnessParts, QUORUMS } from "../clients/harness.ts";
import { type Book, Ledger } from "../clients/transactions/ledger.ts";
import { type Books, LedgerClient } from "../clients/transactions/ledger-client.ts";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import {
  type TransactionCall,
  whyNotSerializable,
} from "../linearizability/transaction-history.ts";

const VAULT = "vault";
const TELLERS = 4;
/** Short pauses leave a commit under way at the loss. A recovery takes minutes, so they are long afterwards. */
const PAUSE_MS_MAX = { before: 100, after: 3_000 };
const LAST_TRIES = { tries: 60 };

/** What was known at the moment of the loss. */
interface AtLoss {
  readonly ms: number;
  /** How many violations had been found. */
  readonly violations: number;
  /** The books with a key whose newest state was lost, together with most of its replicas. */
  readonly harmed: ReadonlySet<Book>;
}

/**
 * The clients that run transactions through a disaster. All their calls must be strictly serializable, with one
 * exception: `--accept-loss` gives up the states that no surviving node has. A book with such a key may then go back,
 * or keep half of a transaction. It must still hold only values that were written, and serve transactions again.
 */
export class Tellers {
  readonly #harness: Harness;
  readonly #ledger: Ledger;
  #atLoss: AtLoss | undefined;

  constructor(parts: HarnessParts) {
    this.#harness = new Harness("teller", parts);
    this.#ledger = new Ledger(this.#harness, false);
  }

  /** Their calls by kind and outcome, apart from those before the disaster. */
  get tally(): Readonly<Record<string, number>> {
    const counts = Object.entries(this.#harness.tally);
    return Object.fromEntries(counts.map(([name, times]) => [`disaster ${name}`, times]));
  }

  async begin(): Promise<void> {
    const harness = this.#harness;
    const { world, cluster, random } = harness;
    const home = below(random, 3) === 0 ? pick(random, cluster.ring.regions) : "all";
    await harness.createBucket(VAULT, "linearizable", {}, home);
    const everywhere: Books[] = [];
    for (const region of cluster.ring.regions) everywhere.push(await this.#open(region));
    for (let number = 0; number < TELLERS; number++) {
      const teller = new LedgerClient(number, harness, this.#ledger, everywhere);
      harness.loop(async () => {
        if (!this.#isDropped) await teller.act();
        await world.sleep(1 + below(random, PAUSE_MS_MAX[this.#atLoss ? "after" : "before"]));
      });
    }
  }

  /** Call this when the victims have lost their power. `ring` is the newest one that a survivor has. */
  onLoss(victims: readonly NodeId[], ring: RingView): void {
    const { cluster, violations } = this.#harness;
    const harmed = keysWithLostState(cluster.nodes, victims, ring).map((key) =>
      this.#ledger.bookOf(key),
    );
    this.#atLoss = {
      ms: this.#ledger.nowMs,
      violations: violations.length,
      harmed: new Set(harmed),
    };
  }

  stop(): Promise<void> {
    return this.#harness.stop();
  }

  /** Call this when the nodes agree. */
  async judge(hasAcceptedLoss: boolean): Promise<Violation[]> {
    const harness = this.#harness;
    const { books } = this.#ledger;
    const atLoss = this.#atLoss!;
    const excused = new Set(this.#isDropped ? books : hasAcceptedLoss ? atLoss.harmed : []);
    const recoveredMs = this.#ledger.nowMs;
    if (!this.#isDropped) {
      const teller = new LedgerClient(TELLERS, harness, this.#ledger, [await this.#open()]);
      for (const book of books) await harness.until(this.#use(teller, book));
    }
    // The ledger has checked sums and versions at each call.
    harness.violations = harness.violations.filter(
      ({ checker, key }, i) =>
        i < atLoss.violations ||
        !["sums", "serializable"].includes(checker) ||
        !excused.has(this.#ledger.bookOf(key!)),
    );
    for (const book of books) {
      const why = excused.has(book)
        ? whyWrongDespiteLoss(book.calls, atLoss.ms, recoveredMs)
        : whyNotSerializable(book.calls);
      harness.blame("serializable", book.group, why);
      if (book.begunMs < atLoss.ms) harness.count("book", excused.has(book) ? "excused" : "whole");
    }
    harness.close();
    return harness.violations;
  }

  async #use(teller: LedgerClient, book: Book): Promise<void> {
    const audit = (): Promise<boolean> => teller.audit(book, book.keys);
    for (const call of [audit, () => teller.transfer(book), audit])
      await this.#harness.insist(book.group, "it serves no transaction", call, LAST_TRIES);
  }

  async #open(region?: string): Promise<Books> {
    const name = `teller-${region ?? "last"}`;
    const storeOptions = { timeoutMs: pick(this.#harness.random, [2_500, 5_000]) };
    const { store } = await this.#harness.startProcess(name, { region, storeOptions });
    return store.bucket<string>(VAULT, { mode: "linearizable" });
  }

  /** The operator may give up a bucket whose home is lost. */
  get #isDropped(): boolean {
    return !this.#harness.cluster.ring.record.linearizable?.some(({ name }) => name === VAULT);
  }
}

/** The keys that have lost most of their replicas, and whose newest state no survivor will keep. */
function keysWithLostState(
  nodes: readonly SimulatedMachine[],
  victims: readonly NodeId[],
  ring: RingView,
): string[] {
  const states = nodes
    .flatMap(({ id, disk }) =>
      linearizableKeysOnDisk(disk.copy()).flatMap(({ bucket, key, keyGroup, accepted }) => {
        if (bucket !== VAULT || accepted === undefined) return [];
        const name = keyGroup ? `${textOf(keyGroup)}/${textOf(key)}` : textOf(key);
        return [{ id, key: name, rowKey: encodeRowKey(VAULT, key, 0, keyGroup), ...accepted }];
      }),
    )
    .sort((a, b) => compareBallots(b.ballot, a.ballot));
  const newest = states.filter((state) => state === states.find(({ key }) => key === state.key));
  return newest.flatMap(({ key, rowKey, state }) => {
    const partition = partitionOfRow(rowKey, ring.record.partitions);
    const replicas = homeRingOf(ring, rowKey).allPrimaries(partition, QUORUMS.n);
    const survivors = replicas.filter((id) => !victims.includes(id));
    const kept = states.find((each) => each.key === key && survivors.includes(each.id));
    const isKept = kept !== undefined && toHex(kept.state) === toHex(state);
    return isKept || replicas.length - survivors.length < QUORUMS.w ? [] : [key];
  });
}

/** The calls before the loss have an order, and so have those after the recovery. No call finds an unwritten value. */
function whyWrongDespiteLoss(
  calls: readonly TransactionCall[],
  lossMs: number,
  recoveredMs: number,
): string | undefined {
  const written = new Set(["", ...calls.flatMap(({ writes }) => Object.values(writes))]);
  const invented = calls.flatMap(({ reads }) => Object.values(reads)).find((v) => !written.has(v));
  if (invented !== undefined) return `a call has found ${invented}, which nobody has written`;
  const before = calls
    .filter(({ startMs }) => startMs < lossMs)
    .map((call) => (call.endMs < lossMs ? call : { ...call, endMs: Infinity }));
  const [audit, ...after] = calls.filter(({ startMs }) => startMs >= recoveredMs);
  const found = audit === undefined ? [] : [{ ...audit, reads: {}, writes: audit.reads }];
  return whyNotSerializable(before) ?? whyNotSerializable([...found, ...after]);
}
