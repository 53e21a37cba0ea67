import { CoterieError, type LinearizableBucket, type Store } from "@coterie/client/core";
import { below, fraction, pick, type SeededRandom, sleep, type Timers } from "@coterie/core";
import type { KeyedOperation, RegisterInput } from "../linearizability/register.ts";
import { RegisterHistory } from "../linearizability/register-history.ts";
import type { EventLog } from "../world/event-log.ts";

export interface LinearizableLoadOptions {
  readonly stores: readonly Store[];
  readonly log: EventLog;
  readonly random: SeededRandom;
  readonly monotonicMs: () => number;
  readonly timers: Timers;
  /** The time limit of each call. */
  readonly timeoutMs: number;
  /** Called before a write without a condition that its caller will abort. A fault at this moment leaves a doubt. */
  readonly beforeAborted?: (() => void) | undefined;
}

/** What a client has read or written last. */
interface Seen {
  /** Empty: the key is absent. */
  readonly value: string;
  /** 0: the key is absent. */
  readonly version: number;
}

interface Write {
  readonly value: string;
  readonly based: Seen | undefined;
  readonly abortMs?: number | undefined;
}

type Outcome = "ok" | "mismatch" | "failed" | "inDoubt";

const BUCKET = "accounts";
const CLIENTS = 8;
/** Number of keys in use at a time. It is small, so that clients meet. */
const KEYS = 4;
/** After this time new keys are used, so that the history of each can be checked quickly. */
const KEYS_CHANGE_MS = 5_000;
const THINK_MS = 150;
/** A client that was in doubt repeats the same operation, at most this often. */
const REPEATS_MAX = 3;
const REPEAT_MS = 500;
/** After everything has healed, each key must answer within this time. */
const HEALED_MS = 60_000;
/** This share of the writes is aborted if it takes long, and is then not repeated. */
const IMPATIENT_SHARE = 0.3;
const PATIENCE_MS = 40;

/**
 * Clients of a linearizable bucket. They read, write, delete, and compare and set through the SDK, until they are
 * stopped. In the end all their calls together must have some order in which each answer is right.
 *
 * After a doubt they do what the error advises, or go on to write the key. The write in doubt must have no effect after
 * its key could not tell of it, nor after a later write of its store.
 */
export class LinearizableLoad {
  readonly #options: LinearizableLoadOptions;
  readonly #history = new RegisterHistory();
  readonly #tally: Record<string, number> = {};
  readonly #keys = new Set<string>();
  readonly #beganMs: number;
  /** The writes that were given up in doubt, and that no later write of their store has followed yet. */
  readonly #givenUp = new Map<KeyedOperation, LinearizableBucket<string>>();
  #writes = 0;
  #callsLeft = 0;
  #working: Promise<unknown> | undefined;

  constructor(options: LinearizableLoadOptions) {
    this.#options = options;
    this.#beganMs = options.monotonicMs();
  }

  /** Creates the bucket, from several clients at once. */
  static async begin(options: LinearizableLoadOptions): Promise<LinearizableLoad> {
    await Promise.all(options.stores.map((store) => bucketOf(store).get("first")));
    return new LinearizableLoad(options);
  }

  get history(): Pick<RegisterHistory, "calls" | "overlapping" | "judge" | "blame"> {
    return this.#history;
  }

  /** Number of calls by kind and outcome. */
  get tally(): Readonly<Record<string, number>> {
    return this.#tally;
  }

  /** Resolves when the clients have made this many calls together, or were stopped. */
  work(calls: number = Number.POSITIVE_INFINITY): Promise<unknown> {
    const { stores, random } = this.#options;
    this.#callsLeft = calls;
    const buckets = stores.map(bucketOf);
    const workers = Array.from({ length: CLIENTS }, (_, i) =>
      this.#work(`r${i + 1}`, buckets[i % stores.length]!, random.fork()),
    );
    this.#working = Promise.all(workers);
    return this.#working;
  }

  /** Resolves when no call is in progress any more. */
  async stop(): Promise<void> {
    this.#callsLeft = 0;
    await this.#working;
  }

  /** Call this when everything has healed. Reads every key once more, so that a lost write is noticed. */
  async readAll(): Promise<void> {
    const { stores, monotonicMs } = this.#options;
    const bucket = bucketOf(stores[0]!);
    const endMs = monotonicMs() + HEALED_MS;
    for (const key of this.#keys) {
      while ((await this.#read("reader", bucket, key)) === undefined) {
        if (monotonicMs() > endMs) {
          this.#history.blame(key, "it cannot be read, though everything has healed");
          break;
        }
        await sleep(this.#options.timers, REPEAT_MS);
      }
    }
  }

  async #work(name: string, bucket: LinearizableBucket<string>, random: SeededRandom) {
    const seen = new Map<string, Seen>();
    while (this.#callsLeft-- > 0) {
      await sleep(this.#options.timers, below(random, THINK_MS));
      const key = this.#key(random);
      const known = seen.get(key);
      const drawn = fraction(random);
      const found =
        known === undefined || drawn < 0.35
          ? await this.#read(name, bucket, key)
          : await this.#write(name, bucket, key, {
              value: drawn < 0.85 ? `v${++this.#writes}` : "",
              based: drawn < 0.7 || drawn > 0.95 ? known : undefined,
              abortMs: fraction(random) < IMPATIENT_SHARE ? below(random, PATIENCE_MS) : undefined,
            });
      if (found === undefined) seen.delete(key);
      else seen.set(key, found);
    }
  }

  #key(random: SeededRandom): string {
    const set = Math.floor((this.#options.monotonicMs() - this.#beganMs) / KEYS_CHANGE_MS);
    // Sometimes a key of an earlier set, which may have moved to other nodes since.
    const key =
      fraction(random) < 0.02 && this.#keys.size > 0
        ? pick(random, [...this.#keys])
        : `s${set}a${below(random, KEYS)}`;
    this.#keys.add(key);
    return key;
  }

  async #read(
    client: string,
    bucket: LinearizableBucket<string>,
    key: string,
  ): Promise<Seen | undefined> {
    const { monotonicMs } = this.#options;
    const startMs = monotonicMs();
    try {
      const read = await bucket.get(key, { timeoutMs: this.#options.timeoutMs });
      const value = read.kind === "value" ? read.value : "";
      const { version } = read;
      if (value !== "") this.#history.noteVersion(key, version, value);
      const input = { type: "read" } as const;
      this.#history.add({ client, key, input, output: value, startMs, endMs: monotonicMs() });
      this.#note(client, key, "get", "ok", `${value || "absent"}, version ${version}`);
      return { value, version };
    } catch (error) {
      this.#note(client, key, "get", "failed", asExpected(error).message);
      return undefined;
    }
  }

  /** Writes a value, or deletes the key if it is empty. With `based`, only if the key still has that version. */
  async #write(
    client: string,
    bucket: LinearizableBucket<string>,
    key: string,
    { value, based, abortMs }: Write,
  ): Promise<Seen | undefined> {
    const { monotonicMs, timers } = this.#options;
    const earlier = [...this.#givenUp.keys()].filter(
      (each) => each.key === key && this.#givenUp.get(each) === bucket,
    );
    const abort = new AbortController();
    if (abortMs !== undefined) timers.after(abortMs, () => abort.abort());
    if (abortMs !== undefined && based === undefined) this.#options.beforeAborted?.();
    const kind = value === "" ? "delete" : "put";
    const input: RegisterInput =
      based === undefined
        ? { type: "write", value }
        : { type: "compareAndSet", expected: based.value, value };
    const call = { client, key, input, startMs: monotonicMs() };
    const condition = based === undefined ? {} : { ifVersion: based.version };
    const what = `${value} if ${based?.version ?? "anything"}`;
    const end = (output: boolean | undefined, outcome: Outcome, why: string): KeyedOperation => {
      const endMs = output === undefined ? Number.POSITIVE_INFINITY : monotonicMs();
      const ended = { ...call, output, endMs };
      if (outcome !== "failed") this.#history.add(ended);
      this.#note(client, key, kind, outcome, `${what}: ${why}`);
      return ended;
    };
    let operationId: string | undefined;
    for (let repeats = 0; ; repeats++) {
      const again = operationId === undefined ? {} : { operationId };
      const options = { ...condition, ...again, timeoutMs: this.#options.timeoutMs };
      try {
        const sending = repeats === 0 ? { ...options, signal: abort.signal } : options;
        const { version } = await (kind === "put"
          ? bucket.put(key, value, sending)
          : bucket.delete(key, sending));
        for (const each of earlier) {
          this.#history.noteOver(each, monotonicMs());
          this.#givenUp.delete(each);
        }
        if (kind === "put") this.#history.noteVersion(key, version, value);
        end(true, "ok", `version ${version}`);
        return { value, version: kind === "put" ? version : 0 };
      } catch (error) {
        const { code, message, inDoubt, operationId: id, refusal } = asExpected(error);
        // This answer is true of all attempts. A write without a condition never gets it.
        if (code === "VERSION_MISMATCH") {
          end(false, "mismatch", message);
          return undefined;
        }
        if (inDoubt) operationId = id ?? operationId;
        if (operationId === undefined) {
          end(false, "failed", message);
          return undefined;
        }
        if (refusal?.cannotTell) {
          this.#history.noteOver(end(undefined, "inDoubt", message), monotonicMs());
          return this.#writeAgain(client, bucket, key, await this.#read(client, bucket, key));
        }
        if (code === "ABORTED" || repeats >= REPEATS_MAX || this.#callsLeft <= 0) {
          this.#givenUp.set(end(undefined, "inDoubt", message), bucket);
          return this.#writeAgain(client, bucket, key, "anything");
        }
        // A program may use one id for several keys. The refusal for another key says nothing about this one.
        await bucket
          .delete("unwritten", { ...options, operationId, ifVersion: 1 })
          .catch(asExpected);
        await sleep(this.#options.timers, REPEAT_MS);
      }
    }
  }

  async #writeAgain(
    client: string,
    bucket: LinearizableBucket<string>,
    key: string,
    replaces: Seen | "anything" | undefined,
  ): Promise<Seen | undefined> {
    if (replaces === undefined || this.#callsLeft-- <= 0) return undefined;
    const based = replaces === "anything" ? undefined : replaces;
    return this.#write(client, bucket, key, { value: `v${++this.#writes}`, based });
  }

  #note(client: string, key: string, kind: string, outcome: Outcome, what: string): void {
    const name = `${kind} ${outcome}`;
    this.#tally[name] = (this.#tally[name] ?? 0) + 1;
    this.#options.log.add(client, `${kind}: ${outcome} ${what}`, key);
  }
}

function bucketOf(store: Store): LinearizableBucket<string> {
  return store.bucket<string>(BUCKET, { mode: "linearizable" });
}

function asExpected(error: unknown): CoterieError {
  if (error instanceof CoterieError) return error;
  throw error;
}
