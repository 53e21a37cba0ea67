// Each store has a load program that uses the store's own client. It stays for all turns, so that it is warm and
// knows the versions of its keys. It reads a `Load` as a line of JSON, and answers with a line that is an `Outcome`.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";

export interface Load {
  /**
   * `fill` writes each key once. `tidy` drops old versions, in a store that keeps them. `range` and `getMany` read a
   * page. `watch` times writes from their acknowledgement to their watcher. `feed` reads the last puts from the feed.
   * `transfer` reads and writes two random keys in a transaction, and `order` reads one key and writes another. Over
   * HTTP, `watch` opens a watch of each key, and changes the key once. `steady` makes the `STEADY_CALLS` in turn.
   * `jobs` does the `JOBS` one after another, again and again.
   */
  readonly operation:
    | "put"
    | "get"
    | "half"
    | "fill"
    | "tidy"
    | "range"
    | "getMany"
    | "watch"
    | "feed"
    | "transfer"
    | "order"
    | "change"
    | "steady"
    | "jobs";
  readonly bucket: string;
  /** With `linearizable`, a put is a compare-and-set. With `lww`, it has no context. */
  readonly mode: "siblings" | "lww" | "linearizable";
  readonly keys: number;
  readonly valueBytes: number;
  /** Requests in flight. */
  readonly clients: number;
  /**
   * The requests come from this many clients, each with its own connections. They are puts without a condition or
   * gets, on keys that all share, with a timeout of 5 s. Only for etcd, and for Coterie without `siblings`.
   */
  readonly crowd?: number;
  /** An open loop with this rate, instead of `clients`. */
  readonly perSecond?: number;
  /** A second open loop beside it, whose latencies do not count. Only a crowd can give it another bucket. */
  readonly beside?: { readonly keys: number; readonly perSecond: number; readonly bucket?: string };
  /** A get asks one replica. It may return an old value. */
  readonly asksOne?: boolean;
  /** The keys of a page. With it, all keys are in `GROUP`, and are named by `orderedKey`. Not for `siblings`. */
  readonly pageKeys?: number;
  /** A linearizable put checks and writes this many keys in one transaction. */
  readonly commitKeys?: number;
  /** Each `order` reads the same key. */
  readonly sharesKey?: boolean;
  /** Watches of keys that nobody writes. They stay open until a load has none. */
  readonly idleWatches?: number;
  /**
   * The values are JSON, in a bucket with or without an index. Then `put` writes new keys, `change` gives a key another
   * term, and `get` and `range` query the index.
   */
  readonly json?: "plain" | "indexed";
  readonly hasFeed?: boolean;
  /** Each key has a reader of its own, whose bookmark has the last read. */
  readonly hasBookmark?: boolean;
  readonly seconds: number;
}

/** Each mode has the bucket `BUCKET-MODE`. These puts have no condition. peer-load/main.go has the same order. */
export const STEADY_CALLS = [
  { mode: "lww", operation: "put" },
  { mode: "lww", operation: "get" },
  { mode: "linearizable", operation: "put" },
  { mode: "linearizable", operation: "get" },
] as const;

/**
 * Jobs on a group of `keys` new keys. In `number`, `clients` clients add 1 to the same key, `NUMBER_ADDITIONS` times in
 * all. It is left out with `lww`. peer-load/jobs.go has the same names and numbers.
 */
export const JOBS = ["load", "first", "list", "count", "clear", "number"] as const;
export type Job = (typeof JOBS)[number];
export const FIRST_KEYS = 20;
export const NUMBER_ADDITIONS = 320;

export const GROUP = "room";

/** Sorts like its number. */
export function orderedKey(key: number): string {
  return `user${String(key).padStart(8, "0")}`;
}

export interface Outcome {
  /** Requests that succeeded. A get that finds no value has failed. */
  readonly operations: number;
  /** From the first request to the last answer. */
  readonly seconds: number;
  readonly errors: number;
  readonly firstError: string;
  /** Latencies in milliseconds. */
  readonly p50: number;
  readonly p99: number;
  readonly p999: number;
  /** Only Coterie's load program tells it. */
  readonly max?: number;
  /** Only of `steady`: the latencies in the order in which the requests were due. A failed one has the timeout. */
  readonly each?: readonly number[];
  /** Only of `jobs`: the milliseconds of each job, each time that it was done. */
  readonly jobs?: { readonly [job in Job]?: readonly number[] };
  /** Only of a crowd. */
  readonly course?: Course;
  /** Only of a crowd: the outcome of its second loop. */
  readonly beside?: Outcome;
}

/** A call that takes longer is slow. peer-load/main.go has the same number. */
export const SLOW_MS = 500;

/** How a load went. The lists have a number for each whole second of the load. */
export interface Course {
  /** The calls that succeeded in that second. */
  readonly succeeded: number[];
  /** The calls that were due in that second, and succeeded at any time. */
  readonly dueSucceeded: number[];
  /** The writes that were due in that second, and ended in doubt. */
  readonly dueInDoubt: number[];
  /** The calls that were due in that second, and failed or were slow. */
  readonly slow: number[];
  /** The failed writes that may have been carried out. */
  inDoubt: number;
  firstInDoubt: string;
  /** The longest time by which the load program began a call too late. */
  behindMs: number;
}

export interface LoadProgram {
  readonly pid: number;
  run(load: Load): Promise<Outcome>;
  close(): void;
}

/** The program ends when its input does. Each of its requests has a deadline, so it always answers. */
export function startLoad(
  program: string,
  args: readonly string[],
  variables: Readonly<Record<string, string>> = {},
): LoadProgram {
  const env = { ...process.env, ...variables };
  const child = spawn(program, args, { env, stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  // `run` reports a program that has ended.
  child.stdin.on("error", () => {});
  return {
    pid: child.pid!,
    run: async (load) => {
      child.stdin.write(`${JSON.stringify(load)}\n`);
      const { done, value } = await lines.next();
      if (done) throw new Error("the load program has ended");
      return JSON.parse(value);
    },
    // The end of its input would not stop a fill that is under way.
    close: () => child.kill(),
  };
}

/** Programs that run at once, each with an equal part of the keys and clients. The latencies are the worst of them. */
export function together(programs: readonly LoadProgram[]): LoadProgram {
  const part = (whole: number): number => Math.round(whole / programs.length);
  return {
    pid: programs[0]!.pid,
    run: async (load) => {
      const own = { ...load, keys: part(load.keys), clients: part(load.clients) };
      const outcomes = await Promise.all(programs.map((program) => program.run(own)));
      return outcomes.reduce((a, b) => ({
        operations: a.operations + b.operations,
        seconds: Math.max(a.seconds, b.seconds),
        errors: a.errors + b.errors,
        firstError: a.firstError || b.firstError,
        p50: Math.max(a.p50, b.p50),
        p99: Math.max(a.p99, b.p99),
        p999: Math.max(a.p999, b.p999),
      }));
    },
    close: () => {
      for (const program of programs) program.close();
    },
  };
}
