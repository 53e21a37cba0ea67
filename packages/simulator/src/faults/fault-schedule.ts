import { fraction, pick, type Random } from "@coterie/core";
import type { Fault, PlannedFault } from "./fault.ts";

/** A fault and its time, without its number. */
type FaultMoment = Omit<PlannedFault, "number">;

/** Faults in the order of time. They depend on the seed alone and never on what the run does. */
export type Plan = Generator<FaultMoment, undefined>;

/** Draws faults without end, at independent moments (a Poisson process). */
export function* plan(random: Random, meanGapMs: number, draw: () => Fault): Plan {
  for (let atMs = 0; ;) {
    atMs += -Math.log(1 - fraction(random)) * meanGapMs;
    yield { atMs, fault: draw() };
  }
}

/** Which kinds of faults a run has, and how often. Each seed draws its own (swarm testing, Groce et al. 2012). */
export interface Mix<Kind> {
  readonly random: Random;
  readonly kinds: readonly Kind[];
  readonly meanGapMs: number;
}

/** Like `plan`, and picks the kind of each fault. Without kinds there are no faults. */
export function* planMix<Kind>(
  { random, kinds, meanGapMs }: Mix<Kind>,
  draw: (random: Random, kind: Kind) => Fault,
): Plan {
  if (kinds.length > 0) yield* plan(random, meanGapMs, () => draw(random, pick(random, kinds)));
}

/** Merges plans in the order of time and numbers their faults, so that a run can be repeated without some of them. */
export class FaultSchedule {
  readonly #plans: readonly Plan[];
  readonly #due: (FaultMoment | undefined)[];
  #number = 0;

  constructor(plans: readonly Plan[]) {
    this.#plans = plans;
    this.#due = plans.map((plan) => plan.next().value);
  }

  /** The next fault in the order of time. Undefined if there is none. */
  next(): PlannedFault | undefined {
    let first = -1;
    for (const [i, moment] of this.#due.entries()) {
      if (moment === undefined) continue;
      if (first < 0 || moment.atMs < this.#due[first]!.atMs) first = i;
    }
    const moment = this.#due[first];
    if (moment === undefined) return undefined;
    this.#due[first] = this.#plans[first]!.next().value;
    return { number: ++this.#number, ...moment };
  }
}
