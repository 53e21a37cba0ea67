import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { DirectoryLock, StorageError } from "@coterie/storage-node";
import { CliError } from "../../cli-error.ts";

const MARKER = "cluster.json";
const FORMAT = 1;
const DEFAULT_NODES = 3;

interface Marker {
  readonly format: number;
  readonly nodes: number;
  readonly regions?: readonly string[] | undefined;
  /** The cluster is founded: all nodes have seen one another once. */
  readonly born: boolean;
}

export interface ClusterDirectory {
  readonly path: string;
  readonly nodes: number;
  readonly regions?: readonly string[] | undefined;
  readonly isFounded: boolean;
  /** Releases the directory for the next `coterie dev`. Can be called more than once. */
  release(): void;
}

/**
 * Opens and locks the directory of a local cluster, and creates it if it is missing. Throws `CliError` if another
 * program has created the directory, or if another `coterie dev` uses it.
 */
export function openClusterDirectory(
  given: string,
  {
    nodes,
    regions,
    fresh,
  }: { nodes: number | undefined; regions: readonly string[] | undefined; fresh: boolean },
): ClusterDirectory {
  const usualNodes = DEFAULT_NODES * (regions?.length ?? 1);
  if (regions !== undefined && nodes !== undefined && nodes < usualNodes) {
    throw new CliError(
      "usage",
      `each region needs ${DEFAULT_NODES} nodes: use --nodes ${usualNodes} or more`,
    );
  }
  const path = resolve(given);
  readMarker(path);
  const lock = lockOf(path);
  try {
    if (fresh) erase(path);
    const marker = readMarker(path) ?? create(path, nodes ?? usualNodes, regions);
    if (regions !== undefined && regions.toSorted().join() !== marker.regions?.toSorted().join()) {
      const has = marker.regions ? `the regions ${marker.regions}` : "no regions";
      throw new CliError(
        "usage",
        `the cluster in ${path} has ${has}: give --data another directory, or erase it with --fresh`,
      );
    }
    if (nodes !== undefined && nodes !== marker.nodes) {
      throw new CliError(
        "usage",
        `the cluster in ${path} has ${marker.nodes} nodes: leave out --nodes ${nodes}, or erase it with --fresh`,
      );
    }
    const release = (): void => lock.release();
    return { path, nodes: marker.nodes, regions: marker.regions, isFounded: marker.born, release };
  } catch (error) {
    lock.release();
    throw error;
  }
}

/** Records that the cluster need not be founded any more. */
export function markFounded({ path, nodes, regions }: ClusterDirectory): void {
  writeMarker(path, { format: FORMAT, nodes, regions, born: true });
}

function lockOf(path: string): DirectoryLock {
  try {
    return new DirectoryLock(path);
  } catch (error) {
    if (error instanceof StorageError) throw new CliError("start_failed", error.message);
    throw error;
  }
}

/** Deletes everything except the lock, which this process holds. */
function erase(path: string): void {
  for (const name of readdirSync(path)) {
    if (!isLock(name)) rmSync(join(path, name), { recursive: true, force: true });
  }
}

function isLock(name: string): boolean {
  return name === "lock" || name.startsWith("lock.");
}

/** Undefined if the directory is empty. */
function readMarker(path: string): Marker | undefined {
  const names = namesIn(path);
  if (!names.includes(MARKER)) {
    if (names.every(isLock)) return undefined;
    throw new CliError(
      "usage",
      `${path} is not empty, and was not made by \`coterie dev\`: give --data another directory`,
    );
  }
  try {
    const marker = JSON.parse(readFileSync(join(path, MARKER), "utf8")) as Marker;
    if (marker.format === FORMAT && Number.isInteger(marker.nodes)) return marker;
  } catch {
    // Reported below, like a file of another format.
  }
  throw new CliError(
    "usage",
    `${join(path, MARKER)} is of another version: give --data another directory, or delete ${path}`,
  );
}

/** Empty if the directory does not exist yet. */
function namesIn(path: string): string[] {
  if (!existsSync(path)) return [];
  try {
    return readdirSync(path);
  } catch (error) {
    const { message } = error as Error;
    throw new CliError("usage", `${path} cannot be used (${message}): give --data a directory`);
  }
}

function create(path: string, nodes: number, regions: Marker["regions"]): Marker {
  const marker = { format: FORMAT, nodes, regions, born: false };
  writeMarker(path, marker);
  return marker;
}

function writeMarker(path: string, marker: Marker): void {
  writeFileSync(join(path, MARKER), `${JSON.stringify(marker)}\n`);
}
