import type { Scenario } from "@coterie/simulator/scenario";
import { list, nameOf } from "../words.ts";
import type { Experiment, ShownCall } from "./experiment.ts";

/** What the checkers found at the end of free play, in the words of the page. */
export interface Verdict {
  readonly isBroken: boolean;
  readonly sentences: readonly string[];
}

type Violation = Awaited<ReturnType<Scenario["settle"]>>[number];

/** The disks that may be lost after two machines have acknowledged a write. */
const DISKS_COVERED = 1;
const BUG =
  "The store should have kept its promise, so you have found a bug. The address of this page shows it to anybody.";

export function verdictOf(experiment: Experiment, violations: readonly Violation[]): Verdict {
  // What is not about a key is no promise to clients, such as a machine that still looks for what it has lost.
  const broken = violations.filter(({ key }) => key !== undefined);
  return {
    isBroken: broken.length > 0,
    sentences: [
      ...broken.map((violation) => sentenceOf(experiment, violation)),
      ...experiment.calls.filter((call) => isLostInDoubt(experiment, call)).map(withoutPromise),
    ],
  };
}

function sentenceOf(experiment: Experiment, { checker, detail }: Violation): string {
  // biome-ignore lint/plugin: this finds an id, whatever the sentence says
  const operation = /[0-9a-f]{32}/.exec(detail)?.[0] ?? "";
  const value = experiment.scenario.valueOf(operation);
  const call = experiment.calls.find((each) => each.kind === "put" && each.value === value);
  if (checker !== "lost writes" || call === undefined) {
    return `The checkers say: ${experiment.inWords(detail)}. ${BUG}`;
  }
  const burnt = experiment.clicks.flatMap(({ atMs, act }) =>
    act.type === "burn" && atMs >= call.beganMs ? [act.node] : [],
  );
  const disks = [...new Set(burnt)].sort();
  const gone = `“${value}” is gone, though ${nameOf(call.client)} was told “ok”.`;
  if (disks.length <= DISKS_COVERED) return `${gone} ${BUG}`;
  return `${gone} After that, you burned the disks of ${list(disks)}. The promise covers the loss of one.`;
}

/** Whether a write was never acknowledged, is on no disk, and was not replaced by a later one. */
function isLostInDoubt(experiment: Experiment, call: ShownCall): boolean {
  const { kind, key, value, told } = call;
  if (kind !== "put" || told === undefined || told.outcome === "ok") return false;
  const later = experiment.calls.slice(experiment.calls.indexOf(call) + 1);
  if (later.some((each) => each.key === key && each.kind !== "get")) return false;
  const held = experiment.nodes.flatMap((id) => experiment.held(id, key));
  return !held.some(({ versions }) =>
    versions.some(({ operation }) => experiment.scenario.valueOf(operation) === value),
  );
}

function withoutPromise({ client, value, told }: ShownCall): string {
  const answer = told?.outcome === "failed" ? "refused" : "in doubt";
  return `“${value}” is on no machine. But ${nameOf(client)} was told “${answer}”, not “ok”, so nobody had promised to keep it.`;
}
