import { surplusKeys, systemRandom } from "@coterie/core";
import { type ActorId, drawActor } from "./actor.ts";
import type { Dot } from "./dot.ts";
import type { IntervalClock } from "./interval-clock.ts";

/** About 10 MB. An actor that is forgotten costs one more entry in the clock of its value. */
const ACTORS_MAX = 100_000;

/** The last counter of each actor that this process has drawn, the least recently used first. */
const lastCounters = new Map<ActorId, number>();

/**
 * Makes a dot that nobody has used, for a write on top of `clock`, without anything being stored.
 *
 * Each actor belongs to one process and one value. It goes on counting only on top of its own last write, so its
 * counters have no gaps. After a restart, or on top of an older copy, a new actor is drawn. So no restored file and no
 * second write from the same copy can repeat a dot.
 */
export function nextOwnDot(clock: IntervalClock): Dot {
  const own = clock.entries.find(({ actor }, at) => lastCounters.get(actor) === clock.lastAt(at));
  const actor = own?.actor ?? drawActor(systemRandom);
  const counter = clock.lastOf(actor) + 1;
  lastCounters.delete(actor);
  lastCounters.set(actor, counter);
  for (const oldest of surplusKeys(lastCounters, ACTORS_MAX)) lastCounters.delete(oldest);
  return { actor, counter };
}
