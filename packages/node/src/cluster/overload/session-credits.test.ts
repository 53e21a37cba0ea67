import { TRAFFIC } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { UNLIMITED } from "./credits.ts";
import { SessionCredits } from "./session-credits.ts";

const LEAST = TRAFFIC.gate.creditsMin;

/** A session, and the credits of its last frame. */
interface Session {
  told?: number | undefined;
}

class Fixture {
  readonly time = new VirtualTime();
  /** The credits of the bucket "job". No other one is limited. */
  job: number | undefined;
  isStarting = false;
  readonly credits: SessionCredits<Session> = new SessionCredits<Session>({
    clock: this.time,
    timers: this.time,
    gate: { creditsOf: (bucket = "job") => this.job && (bucket === "job" ? this.job : UNLIMITED) },
    load: { noteCall() {}, busy: () => (this.job ? { what: "", queueMs: 20 } : undefined) },
    isStarting: () => this.isStarting,
    tell: (session) => this.frame(session),
  });

  frame(session: Session): number | undefined {
    session.told = this.credits.ofFrame(session);
    return session.told;
  }

  open(length: number): Session[] {
    return Array.from({ length }, () => {
      const session = {};
      this.credits.open(session);
      this.frame(session);
      return session;
    });
  }
}

const begun = (sessions: Session[]): number => sessions.filter(({ told }) => told !== LEAST).length;

test("an idle node lets a crowd of new sessions begin within some ticks", async () => {
  const f = new Fixture();
  const sessions = f.open(40);
  await f.time.run(100);
  expect(sessions.map(({ told }) => told)).toEqual(Array(40).fill(undefined));
});

test("a busy node lets one begin in each tick, the newest first, with the credits that the others have", async () => {
  const f = new Fixture();
  f.job = 2;
  const sessions = f.open(5);
  await f.time.run(25);
  expect(sessions.map(({ told }) => told)).toEqual([2, LEAST, LEAST, 2, 2]);
});

test.each([{ job: 0.5 }, { isStarting: true }])(
  "a node that has too many clients or is starting lets few begin, but a lone one at once: %o",
  async (state) => {
    const f = Object.assign(new Fixture(), state);
    const sessions = f.open(40);
    expect(begun(sessions)).toBe(1);
    await f.time.run(1_050);
    expect(begun(sessions)).toBe(3);
  },
);

test("a session that has closed takes no place from one that waits", async () => {
  const f = new Fixture();
  f.job = 2;
  const [, waiting, closed] = f.open(3);
  f.credits.close(closed!);
  await f.time.run(15);
  expect([waiting!.told, closed!.told]).toEqual([2, LEAST]);
});

test("a frame names the credits of the session's busiest bucket, and a reply those of its own", () => {
  const f = new Fixture();
  const [shop, both] = f.open(2) as [Session, Session];
  f.job = 2;
  const replies = [
    f.credits.ofReply(shop, "shop"),
    f.credits.ofReply(both, "job"),
    f.credits.ofReply(both, "shop"),
  ];
  expect(replies).toEqual([UNLIMITED, 2, UNLIMITED]);
  expect([f.frame(shop), f.frame(both)]).toEqual([UNLIMITED, 2]);
});

test("a client that pauses between its calls hears when the overload is over", async () => {
  const f = new Fixture();
  f.job = 0.1;
  const [session] = f.open(1);
  await f.time.run(1_000);
  expect(session!.told).toBe(0.1);
  f.job = undefined;
  await f.time.run(20);
  expect([session!.told, f.time.nextMs]).toEqual([undefined, Number.POSITIVE_INFINITY]);
});
