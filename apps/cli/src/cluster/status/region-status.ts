import type { Bucket, NodeStatus, RegionLag } from "@coterie/wire";
import { durationToText, quantityToText } from "../../shared/output/table.ts";

/** How far a region is behind, and what its loss would cost, according to the nodes that answer. */
export interface RegionStatus {
  readonly name: string;
  readonly owners: number;
  readonly answering: number;
  /** The hints that other regions keep for it. Undefined if none of their nodes answers. */
  readonly behind: Backlog | undefined;
  /** Its hints for the region that lacks the fewest. Undefined if none of its nodes answers. */
  readonly unsent: Backlog | undefined;
  /** Some other region has fetched what it had this long ago. Undefined if none can say so. */
  readonly copiedAgoMs: number | undefined;
  /** Linearizable buckets with keys that have all their replicas in it. */
  readonly onlyCopyOf: readonly string[];
  /** Other linearizable buckets with keys whose majority it has. No hint tells if other regions miss such a write. */
  readonly majorityOf: readonly string[];
}

type Backlog = Pick<RegionLag, "hints" | "oldestHintMs">;

/** Empty unless there are several regions. */
export function regionStatus(
  nodes: readonly NodeStatus[],
  buckets: readonly Bucket[] = [],
): RegionStatus[] {
  const owners = nodes.filter(({ owner }) => owner);
  const names = [...new Set(owners.map(({ region = "" }) => region))].sort();
  if (names.length < 2) return [];
  const ownersIn = (name: string): NodeStatus[] => owners.filter(({ region }) => region === name);
  const lags = (from: string, about: string): RegionLag[] =>
    ownersIn(from).flatMap(({ regionLags }) => regionLags.filter(({ region }) => region === about));
  const namesOf = (fits: (bucket: Bucket) => boolean): string[] =>
    buckets.filter(fits).map(({ name }) => name);
  // The home `all` spreads the replicas of a key evenly over the regions.
  const majorityOf = namesOf(
    ({ home, n }) => home === "all" && n > 1 && 2 * Math.ceil(n / names.length) > n,
  );
  return names.map((name) => {
    const others = names.filter((other) => other !== name);
    const copiedAgoMs = Math.min(...others.map((other) => oldestComparisonMs(lags(other, name))));
    return {
      name,
      owners: ownersIn(name).length,
      answering: ownersIn(name).filter(({ uptimeMs }) => uptimeMs > 0).length,
      behind: sum(others.flatMap((other) => lags(other, name))),
      unsent: others
        .flatMap((other) => sum(lags(name, other)) ?? [])
        .sort((a, b) => a.hints - b.hints)[0],
      copiedAgoMs: copiedAgoMs === Infinity ? undefined : Math.round(copiedAgoMs),
      onlyCopyOf: namesOf(({ home, n }) => home === name || (home === "all" && n === 1)),
      majorityOf,
    };
  });
}

function oldestComparisonMs(lags: readonly RegionLag[]): number {
  return lags.length === 0
    ? Infinity
    : Math.max(...lags.map(({ comparedAgoMs = Infinity }) => comparedAgoMs));
}

function sum(lags: readonly RegionLag[]): Backlog | undefined {
  if (lags.length === 0) return undefined;
  return {
    hints: lags.reduce((total, { hints }) => total + hints, 0),
    oldestHintMs: Math.round(Math.max(...lags.map(({ oldestHintMs }) => oldestHintMs))),
  };
}

export const REGION_COLUMNS = [
  "region",
  "nodes answer",
  "behind by",
  "its loss would cost",
  "last compared",
];

export function regionRow({
  name,
  owners,
  answering,
  behind,
  unsent,
  copiedAgoMs,
  onlyCopyOf,
  majorityOf,
}: RegionStatus): string[] {
  const age = copiedAgoMs === undefined ? undefined : durationToText(copiedAgoMs);
  const bound = age === undefined ? "unknown" : `up to ${age} of its local writes`;
  // A silent node may keep hints that nobody knows of.
  const costs = [unsent === undefined || answering < owners ? bound : backlogInWords(unsent)];
  if (majorityOf.length > 0)
    costs.push(
      `${age === undefined ? "any" : `up to ${age}`} of the writes to ${majorityOf.join(", ")}`,
    );
  if (onlyCopyOf.length > 0) costs.push(`all its keys of ${onlyCopyOf.join(", ")}`);
  // A silent region may be behind although no hints are known: they are counted late, and may be lost.
  const isUnknown = behind === undefined || (answering === 0 && behind.hints === 0);
  return [
    name,
    `${answering} of ${owners}`,
    isUnknown ? "unknown" : backlogInWords(behind),
    costs.join("; "),
    age === undefined ? "unknown" : `${age} ago`,
  ];
}

function backlogInWords({ hints, oldestHintMs }: Backlog): string {
  if (hints === 0) return "writes in flight";
  return `${quantityToText(hints, "hint")}, the oldest ${durationToText(oldestHintMs)}`;
}
