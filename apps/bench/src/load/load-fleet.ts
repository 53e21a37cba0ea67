import { type ChildProcess, fork } from "node:child_process";
import { CoterieError } from "@coterie/client";
import type { BenchPlan } from "../plan.ts";
import { type Failures, mergeFailures } from "./failures.ts";
import type { FromLoad, LoadReport, ToLoad } from "./messages.ts";

export interface BenchEvents {
  /** `records` is the number of the plan's records that are written so far. */
  readonly onLoading?: (records: number) => void;
  readonly onMeasuring?: () => void;
  /** The counts since the window began. */
  readonly onProgress?: (operations: number, errors: number) => void;
}

/** The load processes of a run. */
export class LoadFleet {
  readonly #children: readonly ChildProcess[];
  readonly #heard: ((message: FromLoad, index: number) => void)[] = [];
  readonly #fail: (error: Error) => void;
  readonly #failed: Promise<never>;
  readonly #loading: number[];
  readonly #progress: { operations: number; errors: number }[];

  constructor(processes: number, events: BenchEvents) {
    let fail!: (error: Error) => void;
    this.#failed = new Promise<never>((_, reject) => {
      fail = reject;
    });
    // Callers that wait get this error. Without a caller, nobody needs to handle it.
    this.#failed.catch(() => {});
    this.#fail = fail;
    this.#loading = new Array<number>(processes).fill(0);
    this.#progress = this.#loading.map(() => ({ operations: 0, errors: 0 }));
    this.#children = this.#loading.map((_, index) => this.#start(index, events));
  }

  /** Resolves to the number of records that were written, the seconds that this took, and the failed calls. */
  async prepare(
    plan: BenchPlan,
    isNew: boolean,
  ): Promise<{ readonly records: number; readonly seconds: number } & Failures> {
    const prepared = this.#each("prepared");
    for (const [process, child] of this.#children.entries()) {
      child.send({ type: "prepare", plan, process, isNew } satisfies ToLoad);
    }
    const all = await prepared;
    return {
      records: all.reduce((sum, { records }) => sum + records, 0),
      seconds: Math.max(...all.map(({ seconds }) => seconds)),
      ...mergeFailures(all.map(({ failures }) => failures)),
    };
  }

  /** `onWindow` is called when the last process begins to measure, and when the first one ends. */
  async run(onWindow: { begin(): void; end(): void }): Promise<readonly LoadReport[]> {
    const begun = this.#each("measuring").then(() => onWindow.begin());
    const ended = Promise.race([this.#any("measured"), this.#failed]).then(() => onWindow.end());
    const done = this.#each("done");
    for (const child of this.#children) child.send({ type: "run" } satisfies ToLoad);
    const [reports] = await Promise.all([done, begun, ended]);
    return reports.map(({ report }) => report);
  }

  /** Ends all processes that still run. */
  close(): void {
    for (const child of this.#children) {
      child.removeAllListeners("exit");
      // Without an id it could not be started, and Node.js could signal the whole group of this process.
      if (child.pid !== undefined) child.kill("SIGKILL");
    }
    this.#fail(new Error("the run was ended"));
  }

  #start(index: number, { onLoading, onProgress }: BenchEvents): ChildProcess {
    const child = fork(new URL("./load-process.js", import.meta.url), { execArgv: [] });
    child.on("message", (message: FromLoad) => {
      if (message.type === "failed") this.#fail(errorOf(message));
      if (message.type === "loading") {
        this.#loading[index] = message.records;
        onLoading?.(this.#loading.reduce((sum, records) => sum + records, 0));
      }
      if (message.type === "progress") {
        this.#progress[index] = message;
        const sum = (of: "operations" | "errors"): number =>
          this.#progress.reduce((total, each) => total + each[of], 0);
        onProgress?.(sum("operations"), sum("errors"));
      }
      for (const hear of this.#heard) hear(message, index);
    });
    child.once("error", (error) => this.#fail(error));
    child.once("exit", (code, signal) => {
      this.#fail(new Error(`a load process ended by itself (${signal ?? `exit code ${code}`})`));
    });
    return child;
  }

  /** Waits for a message of this type from every process. */
  #each<T extends FromLoad["type"]>(type: T): Promise<Extract<FromLoad, { type: T }>[]> {
    const heard: Extract<FromLoad, { type: T }>[] = [];
    const all = new Promise<typeof heard>((resolve) => {
      let missing = this.#children.length;
      this.#heard.push((message, index) => {
        if (message.type !== type) return;
        heard[index] = message as Extract<FromLoad, { type: T }>;
        if (--missing === 0) resolve(heard);
      });
    });
    return Promise.race([all, this.#failed]);
  }

  #any(type: FromLoad["type"]): Promise<void> {
    return new Promise((resolve) => {
      this.#heard.push((message) => {
        if (message.type === type) resolve();
      });
    });
  }
}

/** The error of a load process, as it was there. */
function errorOf({ message, code }: Extract<FromLoad, { type: "failed" }>): Error {
  return code === undefined ? new Error(message) : new CoterieError(code, message);
}
