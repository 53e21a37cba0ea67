import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import process from "node:process";

/** A node of a local cluster. */
export interface NodeSpec {
  readonly id: string;
  /** Its region, if it is one of the first owners. */
  readonly region?: string | undefined;
  /** HOST:PORT where the node listens. */
  readonly address: string;
  /** The address for others, if it differs from `address`. */
  readonly advertise?: string;
  /** HOST:PORT of its metrics and health, if it serves them. */
  readonly statusAddress?: string | undefined;
  readonly dataDirectory: string;
  /** Gets the output of all its processes. */
  readonly logFile: string;
  /** A command that runs the node's program, such as `ip netns exec …`. */
  readonly launcher?: readonly string[];
}

/** What `coterie node` tells the process that has started it, over Node's IPC channel. */
export type NodeMessage =
  | {
      readonly type: "serving";
      readonly id: string;
      readonly pid: number;
      readonly address: string;
    }
  | { readonly type: "failed"; readonly reason: string };

/** How a process ended. One of the two is set. */
export interface Ending {
  readonly code: number | undefined;
  readonly signal: NodeJS.Signals | undefined;
}

export interface NodeProcessOptions {
  readonly spec: NodeSpec;
  /** The whole command line of the next start. */
  readonly commandLine: () => readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  readonly serving: (node: NodeProcess) => void;
  /** Called if the process ends although nobody asked for it. `reason` is what it has reported, or how it ended. */
  readonly died: (node: NodeProcess, reason: string, wasServing: boolean) => void;
}

const STOP_MS = 10_000;

/** When this process ends, its nodes notice that and end by themselves. A paused node must continue for that. */
const running = new Set<ChildProcess>();
process.on("exit", () => {
  for (const child of running) send(child, "SIGCONT");
});

/**
 * Does nothing if the process could not be started. It has no id then, and Node.js could signal the whole group of
 * this process.
 */
function send(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid !== undefined) child.kill(signal);
}

/** One node of a local cluster. It is an operating system process, which can be started again and again. */
export class NodeProcess {
  readonly spec: NodeSpec;
  readonly #options: NodeProcessOptions;
  #child: ChildProcess | undefined;
  #wanted = false;
  #serving = false;
  /** Somebody has asked the process to end, and it has not ended yet. */
  #isStopping = false;
  /** Callers that wait until the node serves. If it does not, they get the reason. */
  readonly #waiting = new Set<(fault: string | undefined) => void>();

  constructor(options: NodeProcessOptions) {
    this.spec = options.spec;
    this.#options = options;
  }

  get id(): string {
    return this.spec.id;
  }

  /** The address for other nodes and for clients. */
  get address(): string {
    return this.spec.advertise ?? this.spec.address;
  }

  /** Undefined if no process runs. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Whether the node is meant to run. */
  get isWanted(): boolean {
    return this.#wanted;
  }

  get isServing(): boolean {
    return this.#serving;
  }

  /** Does nothing while a process runs. If that is being stopped, the next one starts when it has ended. */
  start(): void {
    this.#wanted = true;
    if (this.#child !== undefined) return;
    const { spec, commandLine, environment } = this.#options;
    const log = openSync(spec.logFile, "a");
    const [program, ...args] = [...(spec.launcher ?? []), ...commandLine()];
    const child = spawn(program!, args, {
      // The node gets its own process group. So Ctrl-C reaches only this process, which then stops the nodes in order.
      detached: true,
      stdio: ["ignore", log, log, "ipc"],
      env: environment,
    });
    closeSync(log);
    running.add(child);
    this.#child = child;
    let said: string | undefined;
    child.on("message", (message: NodeMessage) => {
      if (message.type === "failed") {
        said = message.reason;
        return;
      }
      this.#serving = true;
      this.#tellWaiting(undefined);
      this.#options.serving(this);
    });
    child.once("error", (error) => {
      said ??= `it could not be started: ${error.message}`;
    });
    child.once("close", (code, signal) => {
      const wasServing = this.#serving;
      const wasStopped = this.#isStopping;
      running.delete(child);
      this.#child = undefined;
      this.#serving = false;
      this.#isStopping = false;
      if (wasStopped && this.#wanted) {
        this.start();
        return;
      }
      const reason = said ?? endingOf(code, signal);
      this.#tellWaiting(reason);
      if (this.#wanted) this.#options.died(this, reason, wasServing);
    });
  }

  /** Call this after `start`. Resolves to undefined when the node serves, or to a sentence if it ends before. */
  async served(): Promise<string | undefined> {
    if (this.#serving) return undefined;
    return new Promise((resolve) => this.#waiting.add(resolve));
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#child !== undefined) send(this.#child, signal);
  }

  /**
   * Asks the process to end, or kills it, and waits. After 10 seconds it is killed in any case. Undefined if no process
   * ran.
   */
  async stop(signal: "SIGTERM" | "SIGKILL" = "SIGTERM"): Promise<Ending | undefined> {
    this.#wanted = false;
    const child = this.#child;
    if (child === undefined) return undefined;
    this.#isStopping = true;
    const closed = new Promise<Ending>((resolve) =>
      child.once("close", (code, by) =>
        resolve({ code: code ?? undefined, signal: by ?? undefined }),
      ),
    );
    send(child, signal);
    const timer = setTimeout(() => send(child, "SIGKILL"), STOP_MS);
    const ending = await closed;
    clearTimeout(timer);
    return ending;
  }

  #tellWaiting(fault: string | undefined): void {
    for (const tell of this.#waiting) tell(fault);
    this.#waiting.clear();
  }
}

function endingOf(code: number | null, signal: NodeJS.Signals | null): string {
  return signal === null ? `it ended with exit code ${code}` : `it was ended by ${signal}`;
}
