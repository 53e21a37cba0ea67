// Tries every order of the steps of one write and of a backup that takes cuts meanwhile. At each mark, the backup must
// have the write whole or not at all, and it must have it if it was chosen before the cut began.
import type { Verdict } from "../transactions/explorer.ts";
import { backupSteps, isWhole, withoutLostCut } from "./backup-steps.ts";
import { clusterSteps } from "./cluster-steps.ts";
import { firstWorld, nameOf, type Setting, type Step, type World } from "./world.ts";

interface Path {
  readonly event: string;
  readonly before: Path | undefined;
}

const WRITTEN = { put: "1 0", commit: "1 1", "delete a": "- 1", "delete b": "1 -" };

/** Walks through every state, those with the fewest events first. */
export function exploreCuts(setting: Setting): Verdict {
  const first = firstWorld(setting);
  const seen = new Set([nameOf(first)]);
  for (let frontier: [World, Path?][] = [[first]]; frontier.length > 0;) {
    const next: [World, Path][] = [];
    for (const [world, before] of frontier) {
      for (const [event, reached] of stepsOf(world, setting)) {
        const after = withoutLostCut(reached, setting);
        const path = { event, before };
        const wrong = isWhole(after) ? whyWrong(after, setting) : undefined;
        if (wrong !== undefined)
          return { states: seen.size, violation: [...eventsOf(path), wrong] };
        const isOver = after.backup.cuts === setting.cuts && (isWhole(after) || !after.backup.cut);
        if (isOver || seen.size === seen.add(nameOf(after)).size) continue;
        next.push([after, path]);
      }
    }
    frontier = next;
  }
  return { states: seen.size, violation: undefined };
}

function* stepsOf(world: World, setting: Setting): Iterable<Step> {
  yield* backupSteps(world, setting);
  // Nothing changes the snapshots of the last cut.
  const { cuts, cut } = world.backup;
  if (cuts < setting.cuts || !cut?.isReleased || setting.without === "snapshot")
    yield* clusterSteps(world, setting);
}

function whyWrong({ backup: { values, cut } }: World, { writes }: Setting): string | undefined {
  const saved = `${values!.a} ${values!.b}`;
  if (saved === WRITTEN[writes]) return undefined;
  if (saved !== "0 0") return `the backup has half of the transaction: ${saved}`;
  return cut!.mustHave
    ? "the backup lacks a write that was acknowledged before its cut"
    : undefined;
}

function eventsOf(path: Path | undefined): string[] {
  return path === undefined ? [] : [...eventsOf(path.before), path.event];
}
