import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/**
 * The TCP connections over IPv4 that these processes have open: the process id by "LOCAL_PORT REMOTE_PORT". Linux shows
 * them in /proc, and other systems through lsof. Empty if the system does not show them.
 */
export function socketProcesses(pids: readonly number[]): ReadonlyMap<string, number> {
  try {
    return process.platform === "linux" ? fromProc(pids) : fromLsof(pids);
  } catch {
    return new Map();
  }
}

/**
 * Columns of the table: the 2nd is the local address:port, the 3rd the remote one (both hexadecimal), the 10th the
 * inode.
 */
function fromProc(pids: readonly number[]): Map<string, number> {
  const pidOfLink = new Map(pids.flatMap((pid) => linksOf(pid).map((link) => [link, pid])));
  const found = new Map<string, number>();
  for (const line of readFileSync("/proc/net/tcp", "utf8").split("\n")) {
    const fields = line.trim().split(/\s+/);
    const pid = pidOfLink.get(`socket:[${fields[9]}]`);
    if (pid !== undefined) found.set(`${portOf(fields[1])} ${portOf(fields[2])}`, pid);
  }
  return found;
}

function fromLsof(pids: readonly number[]): Map<string, number> {
  const { stdout } = spawnSync("lsof", ["-nPa", `-p${pids}`, "-i4TCP"], { encoding: "utf8" });
  const lines = [...stdout.matchAll(/^\S+ +(\d+) .*:(\d+)->.*:(\d+)/gm)];
  return new Map(lines.map(([, pid, from, to]) => [`${from} ${to}`, Number(pid)]));
}

function portOf(address: string | undefined): number {
  return Number.parseInt(address?.split(":")[1] ?? "", 16);
}

function linksOf(pid: number): (string | undefined)[] {
  const directory = `/proc/${pid}/fd`;
  try {
    return readdirSync(directory).map((fd) => linkOf(`${directory}/${fd}`));
  } catch {
    // The process has ended meanwhile.
    return [];
  }
}

function linkOf(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}
