import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import type { NodeMessage } from "@coterie/local-cluster";
import { withoutIgnored } from "./hangup.ts";

/** One Ctrl-C may arrive several times: from the terminal, and from each program that forwards it. */
const PATIENCE_MS = 2_000;

const signals = ["SIGTERM", "SIGINT", "SIGHUP"] as const;

/**
 * The person or program that runs this process. It asks for the end by signals. If a parent process has opened an IPC
 * channel, the end of that channel counts as well. So a node of a local cluster ends when its parent dies.
 */
export class Supervisor {
  /** Resolves once, to what asked for the end. If a signal comes again later, the process ends at once. */
  readonly stopAsked: Promise<string>;
  #askedMs: number | undefined;
  #ask!: (why: string) => void;
  readonly #onSignal = (signal: NodeJS.Signals): void => {
    if (this.#askedMs === undefined) this.#stop(signal);
    else if (performance.now() - this.#askedMs > PATIENCE_MS) process.exit(130);
  };
  readonly #onDisconnect = (): void => this.#stop("the process that runs this node is gone");

  constructor() {
    this.stopAsked = new Promise((resolve) => {
      this.#ask = resolve;
    });
    for (const signal of withoutIgnored(signals)) process.on(signal, this.#onSignal);
    process.once("disconnect", this.#onDisconnect);
    // The parent died before this process listened. (Without such a parent, `connected` is undefined.)
    if (process.connected === false) this.#onDisconnect();
  }

  get isStopAsked(): boolean {
    return this.#askedMs !== undefined;
  }

  tell(message: NodeMessage): void {
    if (process.connected) process.send?.(message);
  }

  /**
   * Tells a systemd unit of `Type=notify` that the start has succeeded. Rejects if that fails. Node.js cannot send the
   * datagram of sd_notify(3), so systemd's own program does.
   */
  async tellStarted(): Promise<void> {
    if (process.env["NOTIFY_SOCKET"]) await promisify(execFile)("systemd-notify", ["--ready"]);
  }

  /** Restores the default effect of signals. */
  leave(): void {
    for (const signal of signals) process.off(signal, this.#onSignal);
    process.off("disconnect", this.#onDisconnect);
    if (process.connected) process.disconnect?.();
  }

  #stop(why: string): void {
    this.#askedMs ??= performance.now();
    this.#ask(why);
  }
}
