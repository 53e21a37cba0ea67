// What to do about the troubles of a cluster. `coterie status` and the console say it in the same words.
import { nodesInWords } from "@coterie/core";
import type {
  GetRingChangeResponse,
  GetRingResponse,
  GetStatusResponse,
  RingChangeState,
} from "@coterie/wire";
import type { ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { commandToPaste } from "../../shared/connection/command-to-paste.ts";
import type { Terminal } from "../../shared/output/terminal.ts";
import { disagreementInWords } from "../other-views.ts";
import { adviceInWords } from "../ring/advice.ts";
import { emptyVolumeFor, isPod } from "../ring/pods.ts";
import { stateInWords } from "../ring/state-text.ts";
import { GONE } from "./node-silence.ts";
import { regionStatus } from "./region-status.ts";

/** What the advice depends on, besides the nodes. */
export interface Circumstances {
  readonly ring: GetRingChangeResponse | undefined;
  readonly placed: GetRingResponse | undefined;
  /** The owners that run, and that the answering node does not hear. */
  readonly cutOff: readonly string[];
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
