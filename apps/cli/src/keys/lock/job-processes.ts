import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import process from "node:process";

/** A process that runs or is stopped. One that has ended does not count, even if nobody has reaped it yet. */
export interface RunningProcess {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** Where the system does not tell it, this is the group. */
  readonly session: number;
  /** When it began, in a unit of the system. This tells it from a later process with the same id. */
  readonly start: number;
}

/**
 * Finds the processes that a command has started. A process group is not enough: `timeout`, `setsid` and shells with
 * job control leave it, and at a terminal the command has none of its own. A process belongs to the job if
 * - it is the command, or in the command's session,
 * - its parent belongs to the job,
 * - it was found before, or
 * - it has inherited the job's marker in its environment. Only Linux shows that.
 */
export class JobProcesses {
  readonly #marker: string;
  #command: number | undefined;
  /** The start of each process that was found last time. */
  #known: ReadonlyMap<number, number> = new Map();

  /** `marker` is the name of an environment variable that only this job has. */
  constructor(marker: string) {
    this.#marker = marker;
  }

  startedAs(pid: number): void {
    this.#command = pid;
  }

  list(): readonly RunningProcess[] {
    const all = running();
    const ownStart = all.find(({ pid }) => pid === process.pid)?.start ?? 0;
    const younger = all.filter(({ start }) => start >= ownStart);
    const found = new Set(
      younger.filter(({ pid, session }) => pid === this.#command || session === this.#command),
    );
    // The system may give the id to another process from now on.
    if (found.size === 0) this.#command = undefined;
    for (const each of younger) {
      if (this.#known.get(each.pid) === each.start || this.#isMarked(each)) found.add(each);
    }
    for (const { pid } of found)
      for (const each of younger) if (each.parent === pid) found.add(each);
    this.#known = new Map([...found].map(({ pid, start }) => [pid, start]));
    return [...found];
  }

  /** `outsideOwnGroup`: leaves out those that have got the signal from the terminal, together with this process. */
  send(signal: NodeJS.Signals, { outsideOwnGroup = false } = {}): void {
    const own = outsideOwnGroup ? ownGroup() : undefined;
    for (const { pid, group } of this.list()) if (group !== own) sendTo(pid, signal);
  }

  /** Kills them all. They are stopped first, so that none starts a child that could no longer be traced to it. */
  kill(): void {
    const stopped = new Set<number>();
    for (let before = -1; stopped.size > before;) {
      before = stopped.size;
      for (const { pid } of this.list()) if (sendTo(pid, "SIGSTOP")) stopped.add(pid);
    }
    for (const pid of stopped) sendTo(pid, "SIGKILL");
  }

  #isMarked({ pid }: RunningProcess): boolean {
    return procFile(pid, "environ").includes(`${this.#marker}=`);
  }
}

/** False if the process has ended, or belongs to another user. */
function sendTo(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

function ownGroup(): number | undefined {
  return running().find(({ pid }) => pid === process.pid)?.group;
}

function running(): RunningProcess[] {
  return process.platform === "linux" ? fromProc() : fromPs();
}

/** Empty if it cannot be read. */
function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "latin1");
  } catch {
    return "";
  }
}

function fromProc(): RunningProcess[] {
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  return pids.flatMap((pid) => {
    const stat = procFile(pid, "stat");
    // The name of the program stands in brackets, and may have any character. proc(5) counts it as field 2.
    const fields = stat.slice(stat.lastIndexOf(")")).split(" ");
    const field = (number: number): number => Number(fields[number - 2]);
    if ("ZX".includes(fields[1] ?? "X")) return [];
    return { pid, parent: field(4), group: field(5), session: field(6), start: field(22) };
  });
}

function fromPs(): RunningProcess[] {
  const columns = ["pid", "ppid", "pgid", "stat", "lstart"].flatMap((name) => ["-o", `${name}=`]);
  const env = { LC_ALL: "C", TZ: "UTC" };
  const lines = execFileSync("/bin/ps", ["-A", ...columns], { encoding: "utf8", env }).split("\n");
  return lines.flatMap((line) => {
    const [pid, parent, pgid, state = "Z", ...date] = line.trim().split(/\s+/);
    if (state.startsWith("Z")) return [];
    const group = Number(pgid);
    const start = Date.parse(`${date.join(" ")} UTC`);
    return { pid: Number(pid), parent: Number(parent), group, session: group, start };
  });
}
