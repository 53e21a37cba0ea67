import type { NodeId } from "@coterie/core";
import { list, ms } from "../words.ts";
import type { Experiment, TimedAct } from "./experiment.ts";
import type { MemberNews } from "./observations.ts";

/** What a machine thinks of another one. "none": it does not run, and thinks nothing. */
export interface Opinion {
  readonly by: NodeId;
  readonly state: MemberNews["state"] | "none";
}

/** What each other machine thinks of one. */
export function opinionsOf(experiment: Experiment, about: NodeId): Opinion[] {
  const last = new Map<NodeId, Opinion["state"]>();
  for (const news of experiment.observed.news)
    if (news.about === about) last.set(news.by, news.state);
  return experiment.nodes
    .filter((id) => id !== about)
    .map((by) => {
      const { isRunning } = experiment.scenario.machine(by);
      return { by, state: isRunning ? (last.get(by) ?? "alive") : "none" };
    });
}

/** Whether every machine that runs hears all others that run. */
export function isCalm(experiment: Experiment): boolean {
  const running = experiment.nodes.filter((id) => experiment.scenario.machine(id).isRunning);
  return running.every((id) =>
    opinionsOf(experiment, id).every(({ state }) => state === "alive" || state === "none"),
  );
}

const FOUND = { suspected: "suspected", dead: "gave up", alive: "heard" } as const;

/** What the machines have found out about one another since something was last done, and who found it first. */
export function newsInWords(experiment: Experiment): string[] {
  const { observed, timeline, nodes } = experiment;
  const begun = timeline.findLast(({ act }) => act.type !== "step")?.atMs ?? 0;
  const groups = new Map<string, MemberNews[]>();
  for (const each of observed.news) {
    if (each.atMs < begun) continue;
    const name = `${each.about} ${each.state}`;
    groups.set(name, [...(groups.get(name) ?? []), each]);
  }
  const found = [...groups.values()].map((group) => {
    const { by, about, state, atMs } = group[0]!;
    const others = [...new Set(group.map((each) => each.by))].slice(1).sort();
    const cause = timeline.findLast((done) => done.atMs <= atMs && causeOf(done.act, about) !== "");
    const when =
      cause === undefined ? "" : ` ${ms(atMs - cause.atMs)} after ${causeOf(cause.act, about)}`;
    const who = others.length === nodes.length - 2 ? "all others" : list(others);
    const then = others.length === 0 ? "" : ` Then ${who} did.`;
    return `${by} ${FOUND[state]} ${about}${state === "alive" ? " again" : ""}${when}.${then}`;
  });
  return [...detoursInWords(experiment, begun), ...found];
}

/** Who was the first to ask others about a machine, and whether they heard it. */
function detoursInWords({ observed }: Experiment, sinceMs: number): string[] {
  const recent = observed.detours.all.filter(({ atMs }) => atMs >= sinceMs);
  const first = recent.filter(
    (detour) => recent.find(({ about }) => about === detour.about) === detour,
  );
  return first.map(({ by, about, helpers, heard }) => {
    const asked = `${by} gets no answer from ${about}. So it asks ${list([...helpers].sort())} to try.`;
    const all = heard.length === helpers.length ? "They" : list([...heard].sort());
    return heard.length === 0 ? asked : `${asked} ${all} can hear ${about}.`;
  });
}

/** What an act has done to a machine, if others can notice it. */
function causeOf(act: TimedAct["act"], node: NodeId): string {
  if ("from" in act) {
    if (act.from !== node && act.to !== node) return "";
    return act.type === "cut" ? "the cut" : act.type === "mend" ? "the wire was mended" : "";
  }
  if (act.type === "heal") return "the wires were mended";
  if (!("node" in act) || act.node !== node) return "";
  switch (act.type) {
    case "pause":
      return "it fell asleep";
    case "resume":
      return "it woke up";
    case "start":
      return "it was switched on";
    case "kill":
    case "unplug":
    case "burn":
      return "it went off";
    default:
      return "";
  }
}
