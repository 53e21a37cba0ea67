import { assert, type NodeId } from "@coterie/core";
import { type RingRecord, RingView } from "@coterie/hash-ring";
import {
  abortChange,
  beginChange,
  type NodeRingReport,
  nextStep,
  scanDuties,
  stepToEpoch,
} from "../src/index.ts";
import { dutiesAround } from "../src/scan-duties.ts";
import type { Setting } from "./setting.ts";
import { withoutCells } from "./without-cells.ts";
import { has, plus } from "./world.ts";

export const RULES = { n: 3, rMin: 2, wMin: 2 };

/**
 * What a ring record means for the one partition. Sets of nodes are numbers: bit i stands for node i of the setting.
 */
export interface Phase {
  readonly record: RingRecord;
  readonly ring: RingView;
  readonly name: string;
  /** The groups of nodes that writes ask. W nodes of each group must answer. */
  readonly writes: readonly number[];
  /** The nodes that reads ask. R of them must answer. */
  readonly reads: number;
  /** The primaries, if the ring is stable. Otherwise nobody, because no node may delete its row yet. */
  readonly owners: number;
  readonly gainers: number;
  /** For each node, the sources that it has to scan (`scanDuties`). */
  readonly sources: readonly number[];
}

/** All records that were chosen in a run, in order, and how many orders an operator has given. */
export interface History {
  readonly phases: readonly Phase[];
  readonly begun: number;
  readonly aborted: number;
}

/** What a node reports to the driver of a ring change. */
export interface Report {
  readonly epoch: number;
  /** The sources that it has scanned, as a set. */
  readonly scanned: number;
  /** The id of the change that it scanned them for. */
  readonly change: string | undefined;
}

/** The steps of the ring. Each is taken by the shipped functions, from the records of a run. */
export class Rings {
  readonly #setting: Setting;
  readonly #phases = new Map<string, Phase>();

  constructor(setting: Setting) {
    this.#setting = setting;
  }

  first(): History {
    let history: History = { phases: [this.#phase(this.#setting.ring)], begun: 0, aborted: 0 };
    for (const order of this.#setting.already ?? []) {
      history = this.ordered(history).find(([event]) => event.includes(order))![1];
    }
    return history;
  }

  /** The operator's next orders: to begin the next change, or to abort the present one. */
  ordered(history: History): [event: string, History][] {
    const { changes, aborts, nodes, without, ring } = this.#setting;
    const orders: [string, History][] = [];
    const last = history.phases.at(-1)!;
    const request = changes[history.begun];
    if (request !== undefined && last.record.phase === "stable") {
      const id = `000000000000000${history.begun}`;
      const members = new Map(nodes.map((node) => [node, true]));
      const verdict = beginChange(last.record, request, { id, acceptLoss: false, members });
      if (verdict.type === "accepted") {
        const after = {
          ...this.#with(history, withoutCells(verdict.record)),
          begun: history.begun + 1,
        };
        orders.push([`an operator begins to ${request.kind}`, after]);
      }
    }
    if (history.aborted < aborts) {
      for (const from of this.#replaceable(history)) {
        const verdict = abortChange(from.record);
        if (verdict.type === "refused") continue;
        const returnsAtOnce =
          without === "N - rMin + 1 new owners know that the change was aborted";
        const record = returnsAtOnce ? { ...ring, epoch: verdict.record.epoch } : verdict.record;
        const after = { ...this.#with(history, record), aborted: history.aborted + 1 };
        orders.push(["an operator aborts", after]);
      }
    }
    return orders;
  }

  /** The ring steps to this epoch, because a node that has lost its disk asks for it. */
  stepped(history: History, epoch: number): [event: string, History] {
    const verdict = stepToEpoch(history.phases.at(-1)!.record, epoch);
    assert(verdict.type === "accepted", "the epoch is wanted");
    return [`the ring steps to epoch ${epoch}`, this.#with(history, verdict.record)];
  }

  /** The steps that a driver can take when it has these reports, one of each node. */
  driven(history: History, reports: readonly Report[]): [event: string, History][] {
    return this.#replaceable(history).flatMap((from): [string, History][] => {
      const step = nextStep(from.ring, this.#asHeard(from, reports));
      if (step.type !== "advance") return [];
      const after = this.#with(history, step.record);
      const newest = after.phases.at(-1)!;
      if (history.phases.includes(newest)) return [];
      return [[`a driver goes on to ${newest.name}`, after]];
    });
  }

  /** The records that a step can replace: only the newest, because the record is one register. */
  #replaceable({ phases }: History): readonly Phase[] {
    return this.#setting.without === "the record is one register" ? phases : phases.slice(-1);
  }

  #with(history: History, record: RingRecord): History {
    return { ...history, phases: [...history.phases, this.#phase(record)] };
  }

  /**
   * The reports as `nextStep` gets them. If a condition of `nextStep` is taken away, the reports are changed so that it
   * seems to be met.
   */
  #asHeard(phase: Phase, reports: readonly Report[]): Map<NodeId, NodeRingReport> {
    const { nodes, without } = this.#setting;
    const { record } = phase;
    const { change } = record;
    return new Map(
      nodes.map((node, at) => {
        const told = reports[at]!;
        const whole = this.#scannedAsHeard(phase, at, told.scanned);
        const isForThisChange =
          whole !== told.scanned || without === "scans for another change do not count";
        const knowsRing =
          without === "N - rMin + 1 old owners know that the ring has switched" &&
          record.phase === "switched";
        const read = new Map(
          nodes.filter((_, source) => has(whole, source)).map((id) => [id, new Set([0])]),
        );
        const scans = change && {
          change: isForThisChange ? change.id : (told.change ?? ""),
          ...(node === this.#setting.fullAt
            ? { whole: new Map(), skipped: read }
            : { whole: read }),
          partial: new Map(),
          obstacles: new Map(),
        };
        const epoch = knowsRing ? record.epoch : told.epoch;
        const leftovers = { partitions: 0, obstacles: new Map() };
        return [node, { epoch, rules: [RULES], scans, leftovers }];
      }),
    );
  }

  /** The sources that a node seems to have scanned: all that it has to, if a condition for that is taken away. */
  #scannedAsHeard({ record, sources, gainers }: Phase, node: number, scanned: number): number {
    const { nodes, without } = this.#setting;
    const isNamed = record.change?.nodes.includes(nodes[node]!) ?? false;
    const seemsDone =
      (without === "every gainer scans, whether the change names it or not" && !isNamed) ||
      (without === "owners that stay scan when there are fewer than N" && !has(gainers, node)) ||
      (without === "owners that stay scan when a gainer has no room" && !has(gainers, node)) ||
      (without === "N - wMin + 1 sources are scanned" && scanned !== 0);
    return seemsDone ? sources[node]! : scanned;
  }

  #phase(record: RingRecord): Phase {
    const key = JSON.stringify(record);
    const known = this.#phases.get(key);
    if (known !== undefined) return known;
    const ring = new RingView(record);
    const { without, nodes } = this.#setting;
    const setOf = (ids: readonly NodeId[]): number =>
      ids.reduce((set, id) => plus(set, nodes.indexOf(id)), 0);
    const old = setOf(ring.ownersRing(RULES.n).primaries(0));
    const next = setOf(ring.nextRing(RULES.n)?.primaries(0) ?? []);
    let writes = ring.writeGroups(0, RULES.n).map(setOf);
    let [reads = 0] = ring.readGroups(0, RULES.n).map(setOf);
    const { phase } = record;
    if (without === "writes reach the new owners while joining" && phase === "joining") {
      writes = [old];
    }
    if (without === "writes reach the old owners while switched" && phase === "switched") {
      writes = [next];
    }
    if (without === "reads ask the old owners while joining" && phase === "joining") reads = next;
    const duties = [
      ...scanDuties(ring, [RULES]),
      ...dutiesAround(ring, [RULES], ({ node }) => node === this.#setting.fullAt),
    ];
    const made: Phase = {
      record,
      ring,
      name: record.change?.aborting ? `${phase} (aborting)` : phase,
      writes,
      reads,
      owners: phase === "stable" ? old : 0,
      gainers: setOf(ring.gainers(0, RULES.n)),
      sources: nodes.map((node) => setOf(duties.find((duty) => duty.node === node)?.sources ?? [])),
    };
    this.#phases.set(key, made);
    return made;
  }
}
