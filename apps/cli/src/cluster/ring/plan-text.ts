import type { RingPlan } from "@coterie/wire";
import { bytesToText, countToText, table } from "../../shared/output/table.ts";
import { colors, note, print, type Terminal } from "../../shared/output/terminal.ts";
import { regionInWords } from "./regions.ts";
import { blockersInWords } from "./state-text.ts";

export function planToJson({
  placements,
  nodes,
  bytes,
  regions,
  waitsFor,
  cells,
  advice,
}: RingPlan) {
  return {
    placements: placements.map(
      ({ n, moved, minimum, fullest, fullestHolds, fullestCap, copies, unproven }) => ({
        n,
        moved,
        minimum,
        fullest: { node: fullest, holds: fullestHolds, cap: fullestCap },
        copies,
        unproven,
      }),
    ),
    nodes: nodes.map(({ id, region, gained, lost, bytes: copied, diskBytes, diskFreeBytes }) => ({
      id,
      region,
      gained,
      lost,
      bytes: Math.round(copied),
      diskBytes: diskBytes && Math.round(diskBytes),
      diskFreeBytes,
    })),
    bytes: Math.round(bytes),
    ...(regions.length > 0 && {
      regions: regions.map(({ name, owners, nextOwners }) => ({ name, owners, nextOwners })),
    }),
    ...(cells.length > 0 && {
      cells: cells.map(({ name, region, owners }) => ({ name, region, owners })),
    }),
    ...(advice.length > 0 && { advice }),
    ...(waitsFor.length > 0 && {
      waitsFor: waitsFor.map(({ node, reason }) => ({ node, reason })),
    }),
  };
}

/** Warns of the silent nodes that the change needs. It may still begin, because they may only be restarting. */
export function noteAwaited(terminal: Terminal, plan: RingPlan | undefined): void {
  if (!plan?.waitsFor.length) return;
  note(terminal, "warning: this change will wait for nodes that do not answer:");
  for (const line of blockersInWords(plan.waitsFor)) note(terminal, `  ${line}`);
  note(
    terminal,
    "Start them, and it goes on. If they are lost, replace or remove them first: `coterie ring abort` cancels a change that has begun, and `coterie ring status` names the next command.",
  );
}

/** Warns of the nodes that have no room for what they are to copy. The sizes are estimates, so the change may begin. */
export function noteFullDisks(terminal: Terminal, plan: RingPlan | undefined): void {
  for (const { id, diskBytes = 0, diskFreeBytes = Infinity } of plan?.nodes ?? []) {
    if (diskBytes <= diskFreeBytes) continue;
    note(
      terminal,
      `warning: ${id} needs about ${bytesToText(Math.round(diskBytes))} more disk, and has ${bytesToText(diskFreeBytes)} free. With a full disk it takes no writes. Give it more space first: \`coterie ring abort\` cancels a change that has begun.`,
    );
  }
}

/** Prints which data moves where, and then what an operator should know about it. */
export function printPlan(
  terminal: Terminal,
  { placements, nodes, bytes, regions, cells, advice }: RingPlan,
  acceptLoss: boolean,
): void {
  const { dim } = colors(terminal);
  const several = placements.length > 1;
  const head = placements.flatMap(({ n }) =>
    several ? [`N=${n} gains`, `N=${n} gives up`] : ["gains", "gives up"],
  );
  const rows = nodes.map(({ id, region, gained, lost, bytes: copied }) => [
    id,
    ...(region === undefined ? [] : [region]),
    ...placements.flatMap((_, i) => [partitions(gained[i]!), partitions(lost[i]!)]),
    copied === 0 ? "" : `about ${bytesToText(Math.round(copied))}`,
  ]);
  print(
    terminal,
    table(terminal, ["node", ...(regions.length > 0 ? ["region"] : []), ...head, "copies"], rows),
  );
  for (const region of regions) print(terminal, regionInWords(region));
  for (const { name, region, owners } of cells) {
    const cell = `${name === "" ? "no cell" : `cell ${name}`}${region ? ` in ${region}` : ""}`;
    print(terminal, `${cell}: ${owners.join(" ")}`);
  }
  const leaving = regions.filter(({ nextOwners }) => nextOwners === 0);
  for (const [i, placement] of placements.entries()) {
    const { n, moved, minimum, fullest, fullestHolds, fullestCap } = placement;
    // The minimum only evens out the loads. A change that moves far more forms cells, and it is no measure of that.
    const isMeasure = minimum > 0 && (cells.length === 0 || moved < 2 * minimum);
    const ratio = isMeasure ? ` (${(moved / minimum).toFixed(2)} × the minimum)` : "";
    const full = `${fullest} will hold ${countToText(fullestHolds)}, at most ${countToText(fullestCap)}`;
    print(terminal, dim(`N=${n}: ${countToText(moved)} replicas move${ratio}; fullest: ${full}`));
    if (
      leaving.length === 0 &&
      nodes.reduce((copies, { gained, lost }) => copies + gained[i]! - lost[i]!, 0) < 0
    ) {
      const why = "because each partition will have fewer replicas";
      const progress = "The progress counts these partitions as replicas to copy.";
      print(
        terminal,
        dim(`N=${n}: the other owners first compare their data, ${why}. ${progress}`),
      );
    }
  }
  const uneven = several ? ", and over buckets of different N, which is less exact" : "";
  const basis = `estimated from the current rows, as if they were spread evenly over partitions${uneven}`;
  print(
    terminal,
    dim(`about ${bytesToText(Math.round(bytes))} will be copied in total (${basis})`),
  );
  const [most] = nodes.toSorted((a, b) => (b.diskBytes ?? 0) - (a.diskBytes ?? 0));
  if (most?.diskBytes) {
    const disk = `${bytesToText(Math.round(most.diskBytes))} more disk (${most.id})`;
    print(terminal, dim(`until the change ends, a node needs up to about ${disk}`));
  }
  for (const sentence of advice) note(terminal, sentence);
  for (const { name } of leaving) {
    note(
      terminal,
      acceptLoss
        ? `Writes that only region ${name} has may be lost.`
        : `The other regions first compare their data with ${name}. Meanwhile, writes in ${name} wait for every region.`,
    );
  }
  for (const { n, copies, unproven } of placements) {
    if (copies < n) {
      note(
        terminal,
        `N=${n}: only ${copies} owners are left, fewer than N. Strict requests that need more than ${copies} answers will fail.`,
      );
    }
    if (unproven > 0) {
      const outcome = acceptLoss
        ? "With --accept-loss, the change goes on without them"
        : "The change will wait for them, unless you add --accept-loss";
      note(
        terminal,
        `N=${n}: for ${countToText(unproven)} copies, too few old owners are left to prove that they are complete. ${outcome}. Writes that only the lost nodes had are then lost.`,
      );
    }
  }
}

function partitions(count: number): string {
  return count === 0 ? "" : countToText(count);
}
