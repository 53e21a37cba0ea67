import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/**
 * Finds out which of these processes has opened the TCP connection over IPv4 from one port of this machine to another.
 * Linux shows it in /proc, and other systems through lsof. Undefined if it is none of them, or is not shown.
 */
export function socketProcess(
  pids: readonly number[],
  ports: { readonly from: number; readonly to: number },
): number | undefined {
  try {
    if (process.platform !== "linux") {
      const { stdout } = spawnSync("lsof", ["-tnPa", `-p${pids}`, `-iTCP:${ports.from}`], {
        encoding: "utf8",
      });
      return pids.find((pid) => stdout.split("\n").includes(String(pid)));
    }
    const inode = inodeOf(readFileSync("/proc/net/tcp", "utf8"), ports);
    if (inode === undefined) return undefined;
    return pids.find((pid) => hasOpen(pid, `socket:[${inode}]`));
  } catch {
    return undefined;
  }
}

/**
 * Columns of the table: the 2nd is the local address:port, the 3rd the remote one (both hexadecimal), the 10th the
 * inode.
 */
function inodeOf(table: string, { from, to }: { from: number; to: number }): string | undefined {
  for (const line of table.split("\n")) {
    const fields = line.trim().split(/\s+/);
    if (portOf(fields[1]) === from && portOf(fields[2]) === to) return fields[9];
  }
  return undefined;
}

function portOf(address: string | undefined): number {
  return Number.parseInt(address?.split(":")[1] ?? "", 16);
}

function hasOpen(pid: number, link: string): boolean {
  const directory = `/proc/${pid}/fd`;
  try {
    return readdirSync(directory).some((fd) => linkOf(`${directory}/${fd}`) === link);
  } catch {
    // The process has ended meanwhile.
    return false;
  }
}

function linkOf(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}
