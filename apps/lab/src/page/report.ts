// Sentences that are true of any run, because they only say what the clients were told and what the machines hold.
import type { NodeId } from "@coterie/core";
import { hasTombstone } from "../scenes/acts.ts";
import type { Finding, Scene } from "../scenes/scene.ts";
import { list, ms, nameOf } from "../words.ts";
import { type Experiment, endOf, type ShownCall } from "../world/experiment.ts";
import { opinionsOf } from "../world/opinions.ts";
import type { PlayedStep } from "../world/player.ts";

const NOTHING = "nothing";

/**
 * What people were told during a step. Calls that ended alike share a sentence. Only what the visitor has tried gets
 * its times, because the times of a scene's steps differ in every run.
 */
export function toldInWords(experiment: Experiment, scene: Scene, step: PlayedStep): string[] {
  const keys = keysOf(scene);
  const isInStep = ({ beganMs }: { beganMs: number }): boolean => beganMs >= step.sinceMs;
  const after = ({ beganMs, endMs }: { beganMs: number; endMs?: number }): string =>
    step.number === 0 && endMs !== undefined ? `, after ${ms(endMs - beganMs)}` : "";
  const calls = experiment.calls.filter((call) => isInStep(call) && keys.includes(call.key));
  const answers = [...Map.groupBy(calls, answerTo)].map(([answer, alike]) => {
    const subjects = list([...new Set(alike.map(subjectOf))]);
    return `${answer} ${subjects}${alike.length === 1 ? after(alike[0]!) : ""}.`;
  });
  const orders = experiment.orders
    .filter(isInStep)
    .map(
      (order) =>
        `${nameOf(order.client)}’s order to add ${order.node} was ${endOf(order)}${after(order)}.`,
    );
  return [...answers, ...orders];
}

/** The beginning of the sentence about a call. */
function answerTo({ client, kind, told }: ShownCall): string {
  const name = nameOf(client);
  if (told === undefined) return `${name} was still waiting for an answer about`;
  if (kind === "get") return told.outcome === "ok" ? `${name} read` : `${name} could not read`;
  const answer = told.outcome === "ok" ? "ok" : told.outcome === "failed" ? "refused" : "in doubt";
  return `${name} was told “${answer}” for`;
}

function subjectOf({ kind, key, value, told }: ShownCall): string {
  if (kind === "delete") return `the delete of “${key}”`;
  if (kind === "update") return `a change of “${key}”`;
  if (kind === "commit") return "a transaction";
  if (told?.outcome !== "ok" || !("values" in told)) return `“${value ?? key}”`;
  return told.values.length === 0 ? `nothing in “${key}”` : quoted(told.values);
}

/** Which machines run, which of them keep data, and what they hold of the keys of a scene. */
export function stateInWords(experiment: Experiment, scene: Scene): Finding[] {
  const { nodes, scenario, followers } = experiment;
  const { owners, phase } = scenario.cluster.ring.record;
  const stopped = nodes.filter((id) => !scenario.machine(id).isRunning);
  const asleep = nodes.filter((id) => scenario.machine(id).isPaused);
  const givenUp = nodes.filter(
    (id) => scene.showsOpinions && opinionsOf(experiment, id).some(({ state }) => state === "dead"),
  );
  const machines = Object.entries({ Off: stopped, Asleep: asleep, "Given up by others": givenUp })
    .filter(([, ids]) => ids.length > 0)
    .map(([state, ids]) => `${state}: ${list(ids)}.`);
  const keepers = `${list(owners.map(({ id }) => id).sort())} keep data.`;
  return [
    { subject: "Machines", text: machines.join(" ") || "All of them run." },
    ...(experiment.settings.owners === undefined
      ? []
      : [{ subject: "Ring", text: phase === "stable" ? keepers : "Its change is not finished." }]),
    ...(scene.showsKeys
      ? nodes.map((id) => ({ subject: id, text: `It has ${lettersOf(experiment.keysOn(id))}.` }))
      : keysOf(scene).map((key) => ({ subject: key, text: `${heldInWords(experiment, key)}.` }))),
    ...[...followers].map(([client, { keys }]) => ({
      subject: nameOf(client),
      text: `The feed has brought ${lettersOf(keys)}.`,
    })),
  ];
}

/** What the replicas of a key have, and other machines if they have anything: "“salt” on n4, nothing on n1 and n2". */
function heldInWords(experiment: Experiment, key: string): string {
  const heldBy = (id: NodeId): string => {
    const rows = experiment.held(id, key);
    const live = rows.flatMap(({ versions }) => versions).filter(({ isDeleted }) => !isDeleted);
    const values = new Set(live.map((version) => experiment.valueOf(version)));
    if (values.size === 0 && !hasTombstone(experiment, id, key)) return NOTHING;
    const held = values.size > 0 ? quoted([...values].sort()) : "the note “deleted”";
    return rows.every(({ hintFor }) => hintFor.length > 0) ? `${held} as a hint` : held;
  };
  const primaries = experiment.primaries(key);
  const shown = experiment.nodes.filter((id) => primaries.includes(id) || heldBy(id) !== NOTHING);
  const holders = Map.groupBy(shown.sort(), heldBy);
  return [...holders].map(([held, ids]) => `${held} on ${list(ids)}`).join(", ");
}

/** The keys that the stage shows in any step. */
function keysOf({ keys, steps }: Scene): string[] {
  return [...new Set([...keys, ...steps.flatMap(({ shows }) => shows?.keys ?? [])])];
}

function lettersOf(keys: readonly string[]): string {
  return keys.join(", ") || "no letter";
}

function quoted(values: readonly string[]): string {
  return `“${values.join("” and “")}”`;
}
