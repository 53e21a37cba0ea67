import { below, fraction, SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import {
  type ClaimOptions,
  LockClaim,
  type LockRecord,
  type LockWrite,
  type Sighting,
  type Step,
} from "./lock-claim.ts";

const TTL_MS = 900;
const RUN_MS = 60 * TTL_MS;
const PROCESSES = 3;

interface Setting {
  readonly Claim?: new (options: ClaimOptions) => LockClaim;
  /** Whether processes stand still now and then, for up to three times the lease. */
  readonly pauses?: boolean;
  readonly fences?: boolean;
  /** Whether the key of the lock compares versions. */
  readonly compares?: boolean;
}

/** A linearizable key that holds a lock, and another one that only the holder should write. */
class Registers {
  version = 0;
  record: LockRecord | undefined;
  /** The tokens of all writes that were accepted, in their order. */
  readonly written: number[] = [];
  readonly #done = new Map<LockWrite, number>();
  readonly #setting: Setting;

  constructor(setting: Setting) {
    this.#setting = setting;
  }

  change(write: LockWrite): number | undefined {
    const { ifVersion, record } = write;
    const before = this.#done.get(write);
    if (before !== undefined) return before;
    const present = this.record === undefined ? 0 : this.version;
    if (present !== ifVersion && this.#setting.compares !== false) return undefined;
    this.record = record;
    this.#done.set(write, ++this.version);
    return this.version;
  }

  write(token: number): void {
    const isOld = token < Math.max(0, ...this.written);
    if (!isOld || this.#setting.fences === false) this.written.push(token);
  }
}

/** What a run has shown. */
class Findings {
  taken = 0;
  /** How often a process got the lock while another one relied on it. */
  shared = 0;
}

/** A process that wants the lock again and again. Its clock has a rate of its own. */
class Contender {
  readonly #world: World;
  readonly #rate: number;
  #pausedUntilMs = 0;
  #claim: LockClaim;
  #token: number | undefined;
  #claims = 0;

  constructor(world: World, rate: number) {
    this.#world = world;
    this.#rate = rate;
    this.#claim = this.#newClaim();
    this.#go();
  }

  get #monotonicMs(): number {
    return this.#world.time.monotonicMs() * this.#rate;
  }

  get relies(): boolean {
    const { endsMs } = this.#claim;
    return this.#token !== undefined && endsMs !== undefined && this.#monotonicMs < endsMs;
  }

  #newClaim(): LockClaim {
    const Claim = this.#world.setting.Claim ?? LockClaim;
    return new Claim({ holder: `${this.#rate}/${this.#claims++}`, ttlMs: TTL_MS });
  }

  /** Runs this part of the process after the given time, or later if it is paused then. */
  #after(delayMs: number, work: () => void): void {
    const { time, random, setting } = this.#world;
    time.after(delayMs, () => {
      if (setting.pauses && below(random, 60) === 0) {
        this.#pausedUntilMs = time.monotonicMs() + 3 * TTL_MS * fraction(random);
      }
      const pausedMs = this.#pausedUntilMs - time.monotonicMs();
      if (pausedMs > 0) this.#after(pausedMs, work);
      else work();
    });
  }

  #go(): void {
    const { random, registers, findings } = this.#world;
    const claim = this.#claim;
    if (this.#token === undefined) {
      const others = this.#world.contenders.filter((other) => other !== this && other.relies);
      this.#token = claim.take(this.#monotonicMs);
      if (this.#token !== undefined) {
        findings.taken++;
        if (others.length > 0) findings.shared++;
        this.#work(claim, this.#token);
      }
    }
    const step = claim.next(this.#monotonicMs);
    if (step.type === "end") {
      this.#token = undefined;
      this.#claim = this.#newClaim();
      this.#after(TTL_MS * fraction(random), () => this.#go());
      return;
    }
    if (step.type === "wait") {
      this.#after(Math.max(1, (step.untilMs - this.#monotonicMs) / this.#rate), () => this.#go());
      return;
    }
    this.#call(
      () => (step.type === "read" ? [registers.version, registers.record] : registers.change(step)),
      (answer) => {
        if (answer === "lost") claim.failed(step.type === "write", this.#monotonicMs);
        else if (answer === undefined) claim.outrun();
        else if (typeof answer === "number") claim.wrote(answer, this.#monotonicMs);
        else {
          const [version, record] = answer as [number, LockRecord | undefined];
          claim.saw(record === undefined ? 0 : version, record, this.#monotonicMs);
        }
        this.#go();
      },
    );
  }

  /** A call may be lost or slow on both of its ways. It may arrive after its sender has given up. */
  #call(work: () => unknown, then: (answer: unknown) => void): void {
    const { time, random } = this.#world;
    const delayMs = (): number =>
      below(random, 8) === 0 ? 1.5 * TTL_MS * fraction(random) : 5 * fraction(random);
    let isOver = false;
    const end = (answer: unknown): void => {
      if (isOver) return;
      isOver = true;
      then(answer);
    };
    this.#after(TTL_MS * (0.2 + fraction(random)), () => end("lost"));
    if (below(random, 12) === 0) return;
    time.after(delayMs(), () => {
      const answer = work();
      if (below(random, 12) > 0) this.#after(delayMs(), () => end(answer));
    });
  }

  /** Writes while the claim has the lock, and gives it back after some time. */
  #work(claim: LockClaim, token: number): void {
    const { random, registers } = this.#world;
    if (claim !== this.#claim || !this.relies) return;
    this.#call(
      () => registers.write(token),
      () => {},
    );
    if (below(random, 8) === 0) {
      this.#token = undefined;
      claim.release();
    } else {
      this.#after((TTL_MS / 2) * fraction(random), () => this.#work(claim, token));
    }
  }
}

class World {
  readonly time = new VirtualTime();
  readonly random: SeededRandom;
  readonly setting: Setting;
  readonly registers: Registers;
  readonly findings = new Findings();
  readonly contenders: Contender[] = [];

  constructor(seed: number, setting: Setting) {
    this.random = new SeededRandom(seed);
    this.setting = setting;
    this.registers = new Registers(setting);
    // The fastest clock gains less than a tenth on the slowest one.
    for (let i = 0; i < PROCESSES; i++) {
      this.contenders.push(new Contender(this, 0.96 + 0.08 * fraction(this.random)));
    }
    this.time.advance(RUN_MS);
  }

  /** Whether a holder has written after its successor. */
  get isOverwritten(): boolean {
    const { written } = this.registers;
    return written.some((token, index) => index > 0 && token < written[index - 1]!);
  }
}

/** Searches this many random schedules. Returns how many of them show two holders, or a write by an old one. */
function search(schedules: number, setting: Setting) {
  const found = { taken: 0, shared: 0, overwritten: 0, writes: 0 };
  for (let seed = 1; seed <= schedules; seed++) {
    const world = new World(seed, setting);
    found.taken += world.findings.taken;
    found.writes += world.registers.written.length;
    if (world.findings.shared > 0) found.shared++;
    if (world.isOverwritten) found.overwritten++;
  }
  return found;
}

const SCHEDULES = 250;

test("no two claims rely on a lock at the same time, whatever is lost or late and whichever clock is fast", () => {
  const found = search(SCHEDULES, {});
  expect(found).toMatchObject({ shared: 0, overwritten: 0 });
  expect(found.taken).toBeGreaterThan(10 * SCHEDULES);
  expect(found.writes).toBeGreaterThan(10 * SCHEDULES);
});

test("a process that was paused while it had the lock writes nothing after its successor has", () => {
  const found = search(SCHEDULES, { pauses: true });
  expect(found.overwritten).toBe(0);
  expect(found.taken).toBeGreaterThan(10 * SCHEDULES);
});

/** The number of the first schedule that shows the fault. Undefined if none does. */
function firstWith(fault: (world: World) => boolean, setting: Setting): number | undefined {
  for (let seed = 1; seed <= 20 * SCHEDULES; seed++) {
    if (fault(new World(seed, setting))) return seed;
  }
  return undefined;
}

test("without a fence, the search finds a paused process that writes after its successor", () => {
  const setting = { pauses: true, fences: false };
  expect(firstWith((world) => world.isOverwritten, setting)).toBeDefined();
});

class TakesEarly extends LockClaim {
  override mayTake({ record, sinceMs }: Sighting, monotonicMs: number): boolean {
    return record === undefined || monotonicMs - sinceMs >= record.ttlMs * 0.7;
  }
}

class CountsOnAfterChanges extends LockClaim {
  override seenSince(before: Sighting | undefined, _version: number, monotonicMs: number): number {
    return before?.record === undefined ? monotonicMs : before.sinceMs;
  }
}

class CountsFromTheAnswer extends LockClaim {
  override leaseBegan(_write: LockWrite, answeredMs: number): number {
    return answeredMs;
  }
}

class CountsFromTheLastAttempt extends LockClaim {
  #sentMs = 0;

  override next(monotonicMs: number): Step {
    const step = super.next(monotonicMs);
    if (step.type === "write") this.#sentMs = monotonicMs;
    return step;
  }

  override leaseBegan(): number {
    return this.#sentMs;
  }
}

class ReliesToTheEnd extends LockClaim {
  override endOf(beganMs: number): number {
    return beganMs + TTL_MS;
  }
}

class HandsOutLate extends LockClaim {
  override isInTime(): boolean {
    return true;
  }
}

test.for<[string, Setting]>([
  ["a lock may be taken before its time is over", { Claim: TakesEarly }],
  ["a change does not begin that time anew", { Claim: CountsOnAfterChanges }],
  ["a lock is taken without naming its version", { compares: false }],
  ["a holder counts from the answer", { Claim: CountsFromTheAnswer }],
  ["a holder counts from the last of several attempts", { Claim: CountsFromTheLastAttempt }],
  ["a holder relies on the lock for as long as others wait", { Claim: ReliesToTheEnd }],
  ["a lock is handed out that was confirmed too late", { Claim: HandsOutLate }],
])("the search finds two holders if %s", ([, setting]) => {
  const first = firstWith(({ findings }) => findings.shared > 0, setting);
  expect(first).toBeDefined();
});
