import {
  Directory,
  Follower,
  type FollowerEvent,
  type FollowerLimits,
  isDiskError,
  MEMORY_CODECS,
  MemoryDisk,
  MemoryVolume,
} from "@coterie/backup";
import { pick, sleep } from "@coterie/core";
import type { BackupMark } from "@coterie/wire";
import { MachineClock, SimulatedProcess } from "../../cluster/simulated-process.ts";
import type { Harness } from "../harness.ts";
import { BackupCalls, type Caller } from "./backup-calls.ts";
import type { CursorWatch } from "./cursor-watch.ts";

const LIVE = "/backups/live";
const DISK_CALL_MS = 0.1;
/** The service starts the follower again this long after it has ended with an error. */
const RESTART_MS = 1_000;

/** The machine on which the shipped follower runs as a service. Its volume outlives the processes. */
export class BackupMachine {
  readonly clock: MachineClock;
  readonly volume: MemoryVolume;
  /** Of all its processes. */
  readonly events: FollowerEvent[] = [];
  /** The marks that the follower has reported as stored. */
  readonly marks: BackupMark[] = [];
  /** These three hold from the next start on. */
  caller: Caller = {};
  keepMs = 7 * 86_400_000;
  limits: Partial<FollowerLimits>;
  /** Sees the follower's calls to its disk, and may make them fail. */
  onDiskCall: (syscall: string, path: string) => void = () => {};
  process: SimulatedProcess | undefined;
  readonly #harness: Harness;
  readonly #watch: CursorWatch | undefined;

  constructor(harness: Harness, watch?: CursorWatch) {
    const { world, random } = harness;
    this.#harness = harness;
    this.#watch = watch;
    this.clock = new MachineClock(world.time);
    this.volume = new MemoryVolume(this.clock);
    this.limits = {
      stepBytes: pick(random, [1, 16 << 20]),
      mergedFiles: pick(random, [3, 8]),
      wholeCatalogBytes: pick(random, [0, 4_000]),
      steadySteps: 12,
    };
  }

  /** A directory of the volume, for another command than the follower. That command may run in another world. */
  directory(path = LIVE, { world, random } = this.#harness): Directory {
    const disk = new MemoryDisk(this.volume);
    return new Directory(
      { disk, clock: world.time, timers: world.time, random, codecs: MEMORY_CODECS },
      path,
    );
  }

  start(): void {
    const harness = this.#harness;
    const { world, random } = harness;
    this.kill();
    world.log.add("backup", "starts");
    const process = new SimulatedProcess(world.time, this.clock);
    this.process = process;
    const disk = new MemoryDisk(this.volume, async (syscall, path) => {
      await sleep(process, DISK_CALL_MS);
      this.onDiskCall(syscall, path);
    });
    const machine = { disk, clock: process, timers: process, random, codecs: MEMORY_CODECS };
    const follower = new Follower({
      cluster: new BackupCalls(harness, { ...this.caller, timers: process, watch: this.#watch }),
      directory: new Directory(machine, LIVE),
      keepMs: this.keepMs,
      limits: this.limits,
      onEvent: (event) => this.#onEvent(event),
    });
    follower.run().catch((error: Error) => {
      if (!isDiskError(error))
        harness.blame("follower", undefined, `the follower ends with ${error.message}`);
      process.after(RESTART_MS, () => this.start());
    });
  }

  /** Cuts the power. */
  kill(): void {
    if (this.process === undefined) return;
    this.#harness.world.log.add("backup", "is killed");
    this.#harness.count("backup follower", "killed");
    this.process.die();
    this.process = undefined;
    this.volume.cutPower();
  }

  /** Cuts the power in place of one of its next steps, each of which is a call to the disk, an answer or a timer. */
  killAt(atCall: number): void {
    this.process?.dieAt({ atCall, awaits: 0 }, () => this.kill());
  }

  #onEvent(event: FollowerEvent): void {
    if (event.event === "progress") return;
    this.events.push(event);
    if (event.event === "mark") this.marks.push(event.mark);
    const detail = "error" in event ? `: ${event.error.message}` : "";
    this.#harness.world.log.add("backup", `says ${event.event}${detail}`);
  }
}
