import type { NodeId } from "@coterie/core";
import type { Owner, RingRecord } from "@coterie/hash-ring";
import { cellsOf, isSoundCell, ownersIn, regionsOf } from "@coterie/hash-ring/internal";

/** Whether the old or the new owners are in several cells. If not, every release knows the placement. */
export function hasCells({ owners, next }: RingRecord): boolean {
  return [owners, next].some((all) => all.some(({ cell }) => cell !== all[0]!.cell));
}

/**
 * The largest number of these nodes in one cell. The owners without a cell count as one, in whatever region. So do all
 * owners of a region in which a cell cannot hold three replicas, because any two of them may share a partition.
 */
export function mostInOneCell(owners: readonly Owner[], nodes: readonly NodeId[]): number {
  const mixed = regionsOf(owners).filter((region) => {
    const all = ownersIn(owners, region);
    return [...cellsOf(all).values()].some((cell) => !isSoundCell(cell, all, 3));
  });
  const cells = owners
    .filter(({ id }) => nodes.includes(id))
    .map(({ region = "", cell }) => cell && `${region} ${mixed.includes(region) ? "" : cell}`);
  return Math.max(0, ...cells.map((cell) => cells.filter((other) => other === cell).length));
}

/** Whether some region has no cell, although it could begin to form two now. */
export function couldRegroup({ owners, phase }: RingRecord, defaultN: number): boolean {
  if (phase !== "stable") return false;
  return regionsOf(owners)
    .map((region) => ownersIn(owners, region))
    .some((all) => all.length >= 2 * Math.max(3, defaultN) && !all.some(({ cell }) => cell));
}
