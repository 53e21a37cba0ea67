// The commands of a backup as processes of their own, whose memory and CPU can be measured.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { RealCluster } from "../../support/real-cluster.ts";

const PROGRAM = join(import.meta.dirname, "../../../apps/cli/bin/coterie");
const LOOK_MS = 50;
/** Each look at the lag takes CPU from the nodes. */
const LAG_POLL_MS = 500;
const CATCH_UP_MS_MAX = 3_600_000;

/** A command of `coterie` against a cluster. */
export class WatchedCommand {
  readonly pid: number;
  /** Resolves when it has ended. Rejects with its output if it has failed. */
  readonly ended: Promise<void>;
  readonly #kill: () => boolean;
  /** The most memory that it had until the last look. Only Linux tells it. */
  peakMebibytes = 0;

  constructor(cluster: RealCluster, args: readonly string[]) {
    const child = spawn(PROGRAM, [...args, "--cluster", cluster.addresses], {
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (text) => {
        output = (output + text).slice(-2_000);
      });
    this.pid = child.pid!;
    this.#kill = () => child.kill("SIGKILL");
    process.once("exit", this.#kill);
    const looking = setInterval(() => this.#look(), LOOK_MS);
    child.once("exit", () => clearInterval(looking));
    this.ended = once(child, "close").then(([code]) => {
      process.off("exit", this.#kill);
      if (code !== 0 && !child.killed) throw new Error(`${args[0]} ended with ${code}: ${output}`);
    });
    // Whoever waits for the command next gets the error.
    this.ended.catch(() => {});
  }

  stop(): Promise<void> {
    this.#kill();
    return this.ended;
  }

  #look(): void {
    const status = readFileSync(`/proc/${this.pid}/status`, "utf8");
    const kibibytes = Number(/VmHWM:\s*(\d+)/.exec(status)?.[1] ?? 0);
    this.peakMebibytes = Math.max(this.peakMebibytes, kibibytes / 1_024);
  }
}

/** `coterie backup --follow`. A cluster must have only one. */
export class Follower extends WatchedCommand {
  readonly #cluster: RealCluster;

  constructor(cluster: RealCluster, directory: string, ...flags: string[]) {
    super(cluster, ["backup", "--whole-cluster", directory, "--follow", ...flags]);
    this.#cluster = cluster;
  }

  /** After a pause, the age of its last stored mark, as `coterie status` gives it. `Infinity`: it has none. */
  async nextLagMs(): Promise<number> {
    await Promise.race([this.ended, sleep(LAG_POLL_MS)]);
    const { followers = [] } = JSON.parse((await this.#cluster.run(["status", "--json"])).stdout);
    return followers[0]?.hasMark ? followers[0].lagMs : Number.POSITIVE_INFINITY;
  }

  /** Resolves when it has stored all that was written before this call. */
  async catchUp(): Promise<void> {
    for (const sinceMs = performance.now(); ;) {
      const waitedMs = performance.now() - sinceMs;
      if ((await this.nextLagMs()) < waitedMs) return;
      if (waitedMs > CATCH_UP_MS_MAX) throw new Error("the backup does not catch up");
    }
  }
}
