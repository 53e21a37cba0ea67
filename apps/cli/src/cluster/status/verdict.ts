// What fails in a cluster, and what to do about it. `coterie status` and the console say both in the same words.
import { nodesInWords } from "@coterie/core";
import {
  type Bucket,
  BucketMode,
  type GetRingChangeResponse,
  type GetRingResponse,
  type GetStatusResponse,
  type RingChangeState,
} from "@coterie/wire";
import type { ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { commandToPaste } from "../../shared/connection/command-to-paste.ts";
import { quantityToText } from "../../shared/output/table.ts";
import type { Terminal } from "../../shared/output/terminal.ts";
import { disagreementInWords } from "../other-views.ts";
import { adviceInWords } from "../ring/advice.ts";
import { emptyVolumeFor, isPod } from "../ring/pods.ts";
import { stateInWords } from "../ring/state-text.ts";
import { GONE, hasAnswered } from "./node-silence.ts";
import { regionStatus } from "./region-status.ts";

/** What the advice depends on, besides the nodes. */
export interface Circumstances {
  readonly ring: GetRingChangeResponse | undefined;
  readonly placed: GetRingResponse | undefined;
  /** The owners that run, and that the answering node does not hear. */
  readonly cutOff: readonly string[];
}

/** Stands for the buckets if the user sees none. */
const USUAL_BUCKET = { name: "", r: 2, w: 2 };

/**
 * Says which requests fail now, the worst first. A sloppy request takes any owners of its region, so it fails only if
 * fewer answer than its R or W. Owners that are `cutOff` count as answering, because they may serve their own side.
 */
export function outagesInWords(
  { nodes, margins }: GetStatusResponse,
  buckets: readonly Bucket[],
  cutOff: readonly string[],
): string[] {
  const sloppy = buckets.filter(({ mode }) => mode !== BucketMode.LINEARIZABLE);
  const regions = Map.groupBy(
    nodes.filter(({ owner }) => owner),
    ({ region }) => region,
  );
  const outages = [...regions].flatMap(([region, owners]) => {
    const answering = owners.filter((node) => hasAnswered(node) || cutOff.includes(node.id)).length;
    // A region that is only cut off goes on serving its own clients.
    if (answering === 0 && regions.size > 1)
      return `Region ${region} does not answer: requests that wait for it fail`;
    const isWhole = answering === owners.length;
    const quorums = buckets.length > 0 || isWhole ? sloppy : [USUAL_BUCKET];
    const failing = Map.groupBy(quorums, ({ r, w }) => {
      if (r > answering) return w > answering ? "Reads and writes" : "Reads";
      return w > answering ? "Writes" : undefined;
    });
    const where = regions.size > 1 ? ` in region ${region}` : "";
    const why = isWhole
      ? `${quantityToText(answering, "owner is", "owners are")} too few`
      : `${answering} of ${owners.length} owners ${answering === 1 ? "answers" : "answer"}`;
    return (["Reads and writes", "Writes", "Reads"] as const).flatMap((what) => {
      const names = failing.get(what)?.map(({ name }) => name);
      if (names === undefined) return [];
      const which = names.length === quorums.length ? "" : ` of ${nodesInWords(names)}`;
      return `${what}${which} fail${where}: ${why}`;
    });
  });
  const lacksMajority = margins.some((margin) => margin.partitionsWithoutMajority > 0);
  return outages.length === 0 && lacksMajority
    ? ["Strict and linearizable requests fail for keys that lack a majority"]
    : outages;
}

/**
 * What an operator can do about nodes whose state does not change by itself. Only one ring change can run at a time, so
 * another one is proposed only if it is certain that none is in progress.
 */
export function nextStepsInWords(
  terminal: Pick<Terminal, "env">,
  options: ClusterOptions,
  { nodes, answeredBy }: GetStatusResponse,
  { ring, placed, cutOff }: Circumstances,
): string[] {
  const { state } = ring ?? {};
  const given = state === undefined ? [] : givenUp(state);
  // A node that answers has an uptime. Others may still consider it gone if it has just come back.
  const gone = nodes.filter((node) => node.owner && GONE.has(node.state) && node.uptimeMs === 0);
  const awaited = gone.filter(
    ({ id, nameFault }) => !given.includes(id) && !cutOff.includes(id) && nameFault === undefined,
  );
  const lines = regionStatus(nodes)
    .filter(({ answering }) => answering === 0)
    .map(({ name }) => `Region ${name} is cut off or down. It catches up when it returns.`);
  const idle = nodes.filter((node) => !node.owner && node.state === "alive" && node.hints === 0);
  if (state?.id) {
    const see = commandToPaste(terminal, ["ring", "status"], options);
    lines.push(`Ring change in progress: ${stateInWords(state)}. See ${see}`);
  } else if (state !== undefined && idle.length > 0 && gone.length === 0) {
    const ids = idle.map(({ id }) => id);
    const where = nodes.some(({ region }) => region) ? ["--region", "REGION"] : [];
    const hasZones = placed?.owners.some(({ zone }) => zone !== "");
    const named = hasZones ? ids.map((id) => `${id}:ZONE`) : ids;
    const join = commandToPaste(terminal, ["ring", "join", ...named], options, where);
    lines.push(`To store data on ${nodesInWords(ids)}, too: ${join}`);
  }
  const isSplit = cutOff.some((id) => !given.includes(id));
  if (isSplit) lines.push(`${disagreementInWords(answeredBy, cutOff)}.`);
  const wayOut =
    isSplit || awaited.some(isPod) ? [] : adviceInWords(terminal, options, ring?.advice);
  if (wayOut.length > 0 || awaited.length === 0) return [...lines, ...wayOut];
  const ids = nodesInWords(awaited.map(({ id }) => id));
  const pod = awaited.find(isPod);
  if (pod === undefined) return [...lines, `Start ${ids} again.`];
  const volume = awaited.length === 1 ? "its volume" : `a volume, such as that of ${pod.id},`;
  return [
    ...lines,
    `Kubernetes starts ${ids} again. If ${volume} is lost: ${emptyVolumeFor(pod.id)}`,
  ];
}

/** The nodes that the change treats as lost for ever. */
function givenUp({ kind, nodes }: RingChangeState): readonly string[] {
  if (kind === "remove") return nodes;
  return kind === "replace" ? nodes.filter((_, i) => i % 2 === 0) : [];
}
