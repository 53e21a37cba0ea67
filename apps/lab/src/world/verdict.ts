import type { Scenario } from "@coterie/simulator/scenario";
import { list, nameOf } from "../words.ts";
import type { Act } from "./act.ts";
import type { Experiment, ShownCall } from "./experiment.ts";
import type { Beat } from "./player.ts";

/** What the checkers found at the end of free play, in the words of the page. */
export interface Verdict {
  readonly isBroken: boolean;
  readonly sentences: readonly string[];
}

type Violation = Awaited<ReturnType<Scenario["settle"]>>[number];

/** The disks that may be lost after two machines have acknowledged a write. */
const DISKS_COVERED = 1;
/** The client that reads the keys for the checkers. */
const JUDGE = "settler";
const BUG =
  "The store should have kept its promise, so you have found a bug. The address of this page shows it to anybody.";

/** What the judge does before the checkers compare what the machines hold with what the clients were told. */
export const REPAIR: Beat = {
  acts: ({ nodes, caught }) => [
    { type: "heal" },
    ...[...caught].map((message): Act => ({ type: "let", message })),
    ...nodes.flatMap((node): Act[] => [
      { type: "resume", node },
      { type: "start", node },
    ]),
  ],
  restMs: 5_000,
};

export function verdictOf(experiment: Experiment, violations: readonly Violation[]): Verdict {
  // What is not about a key is no promise to clients, such as a machine that still looks for what it has lost.
  const broken = violations.filter(({ key }) => key !== undefined);
  const losses = broken.flatMap((violation) => lossInWords(experiment, violation) ?? []);
  // A lost write upsets the other checkers too: for example, the value that it replaced is back.
  const found =
    losses.length > 0
      ? losses
      : broken.map(({ detail }) => `The checkers say: ${inWords(experiment, detail)}.`);
  return {
    isBroken: broken.length > 0,
    sentences: [
      ...found,
      ...(broken.length > 0 ? [blameInWords(experiment)] : []),
      ...experiment.calls.filter((call) => isLostInDoubt(experiment, call)).map(withoutPromise),
    ],
  };
}

function lossInWords({ calls }: Experiment, { checker, detail }: Violation): string | undefined {
  const call = calls.find(
    // biome-ignore lint/plugin: this finds an id, whatever the sentence says
    ({ operation, told }) => told?.outcome === "ok" && operation && detail.includes(operation),
  );
  if (checker !== "lost writes" || call === undefined) return undefined;
  const { value, client, beganMs } = call;
  return `The write of “${value}” at ${onClock(beganMs)} is gone, though ${nameOf(client)} was told “ok”.`;
}

/** A sentence of a checker, with the writes, times and people that the page shows. */
function inWords(experiment: Experiment, detail: string): string {
  const clients = [...experiment.homes.keys(), JUDGE].join("|");
  const parts = new RegExp(
    String.raw`(?:(?:put|delete|value) )?([0-9a-f]{32})(?: of (?:${clients}))?|([\d.]+) ms|\b(?:${clients})\b`,
    "g",
  );
  // biome-ignore lint/plugin: this finds ids, times and names, whatever the sentence says
  return detail.replace(parts, (name, id?: string, worldMs?: string) => {
    if (worldMs !== undefined) return onClock(experiment.elapsedAt(Number(worldMs)));
    if (id === undefined) return name === JUDGE ? "the judge" : nameOf(name);
    const call = experiment.calls.find(({ operation }) => operation === id);
    if (call === undefined) return "a value that nobody wrote";
    const what = call.kind === "delete" ? "delete" : `write of “${call.value}”`;
    return `${nameOf(call.client)}’s ${what} at ${onClock(call.beganMs)}`;
  });
}

/** A moment as the clock of the page shows it. */
function onClock(elapsedMs: number): string {
  return `${(elapsedMs / 1_000).toFixed(2)} s`;
}

/** Whether the visitor has gone beyond the promise, whichever checker has found something. */
function blameInWords({ timeline, calls }: Experiment): string {
  const firstMs = calls.find(({ kind }) => kind !== "get")?.beganMs ?? 0;
  const burnt = timeline.flatMap(({ atMs, act }) =>
    act.type === "burn" && atMs >= firstMs ? [act.node] : [],
  );
  const disks = [...new Set(burnt)].sort();
  if (disks.length <= DISKS_COVERED) return BUG;
  return `You burned the disks of ${list(disks)}. The promise covers the loss of one.`;
}

/** Whether a write was never acknowledged, is on no disk, and was not replaced by a later one. */
function isLostInDoubt(experiment: Experiment, call: ShownCall): boolean {
  const { kind, key, value, told, operation } = call;
  if (kind !== "put" || told === undefined) return false;
  const writes = experiment.calls.filter((each) => each.key === key && each.kind !== "get");
  const sinceFirst = writes.slice(writes.findIndex((each) => each.operation === operation));
  const isOpen = sinceFirst.every(
    (each) => each.operation === operation && each.told?.outcome !== "ok",
  );
  // Of a write that was sent several times, the last answer counts.
  if (!isOpen || call !== writes.at(-1)) return false;
  return !experiment.nodes.some((id) => experiment.hasValue(id, key, value!));
}

function withoutPromise({ client, value, told }: ShownCall): string {
  const answer = told?.outcome === "failed" ? "refused" : "in doubt";
  return `“${value}” is on no machine. But ${nameOf(client)} was told “${answer}”, not “ok”, so nobody had promised to keep it.`;
}
