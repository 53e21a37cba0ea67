import { groupByReason, nodesInWords } from "@coterie/core";
import type { RingBlocker, RingChangeState } from "@coterie/wire";
import { countToText, table } from "../../shared/output/table.ts";
import { colors, note, print, type Terminal } from "../../shared/output/terminal.ts";
import { regionInWords } from "./regions.ts";
import { throttleInWords } from "./throttle.ts";
import { leftInWords } from "./time-left.ts";

export function stateToJson(state: RingChangeState, secondsLeft?: number) {
  const { epoch, phase, id, kind, nodes, acceptLoss, aborting, paused, copied, toCopy } = state;
  const throttle = state.throttle === 0 ? "auto" : state.throttle;
  const change =
    id === "" ? undefined : { id, kind, nodes, acceptLoss, aborting, paused, throttle };
  const blockers = state.blockers.map(({ node, reason }) => ({ node, reason }));
  const { rivals } = state;
  const regions = state.regions.map(({ name, owners, nextOwners, copied, toCopy }) => ({
    name,
    owners,
    nextOwners,
    copied,
    toCopy,
  }));
  return {
    epoch,
    phase,
    ...(change && { change, copied, toCopy, secondsLeft }),
    blockers,
    rivals,
    ...(regions.length > 0 && { regions }),
  };
}

export function printState(terminal: Terminal, state: RingChangeState, secondsLeft?: number): void {
  const { dim } = colors(terminal);
  print(terminal, stateInWords(state, secondsLeft));
  for (const region of state.regions) {
    const copied = `: copied ${countToText(region.copied)} of ${countToText(region.toCopy)} replicas`;
    print(terminal, regionInWords(region) + (region.toCopy > 0 ? copied : ""));
  }
  const rows = groupByReason(state.blockers).map(({ node, reason }) => [node, reason]);
  if (rows.length > 0) print(terminal, table(terminal, ["waits for", "because"], rows));
  const throttle = state.phase === "joining" ? `; ${throttleInWords(state.throttle)}` : "";
  if (state.rivals.length > 0) note(terminal, rivalsInWords(state.rivals));
  print(terminal, dim(`ring epoch ${state.epoch}, ${state.phase}${throttle}`));
}

/** Returns one line, such as `join n4: copied 120 of 768 replicas, about 12 s left`. */
export function stateInWords(state: RingChangeState, secondsLeft?: number): string {
  const { id, kind, nodes, phase, aborting, paused, copied, toCopy, blockers } = state;
  if (id === "") {
    return blockers.length === 0
      ? "no ring change is in progress"
      : "the ring is stable; some nodes are still tidying up after its last step";
  }
  const name = `${kind} ${nodesInWords(nodes, " ")}`.trimEnd();
  if (aborting) return `${name}: being cancelled`;
  const done = `copied ${countToText(copied)} of ${countToText(toCopy)} replicas`;
  if (paused) return `${name}: paused, ${done}`;
  return phase === "joining"
    ? `${name}: ${done}${leftInWords(secondsLeft)}`
    : `${name}: copied; waiting until the old owners know of it, and leaving nodes have delivered their hints`;
}

/** Returns a line for each blocker, or for each kind of them if they are many. */
export function blockersInWords(blockers: readonly RingBlocker[]): string[] {
  return groupByReason(blockers).map(({ node, reason }) => `${node}: ${reason}`);
}

function rivalsInWords(rivals: readonly string[]): string {
  return `${nodesInWords(rivals)}: these nodes use another ring of the same generation, because ring force was run on both sides of a network partition. Choose the side that shall remain, and run \`coterie ring force --yes\` at one of its nodes: the ring changes of the other side are void then, and what it holds goes to the owners. Until then the ring is not changed.`;
}
