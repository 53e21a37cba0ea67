import { below, pick, randomBytes, toHex } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { Level, type Sibling } from "@coterie/wire";
import { bytesOf, textOf } from "../client-answer.ts";
import { type Harness, QUORUMS } from "../harness.ts";
import { DAY_MS, type LifecycleClient } from "./lifecycle-client.ts";

export const SESSIONS: Bucket = { name: "sessions", mode: "lww", ...QUORUMS };
/** This many of the newest sessions are touched, also if they have ended. */
const RECENT = 4;
const FIRST = "first";
/** Older than any difference of right clocks, so that replicas report a copy that loses to a new write. */
const OLD_MS = 120_000;
const ENDINGS = ["delete", "delete", "put", "expiring put", undefined] as const;

interface Session {
  readonly key: string;
  /** Of its first put. */
  readonly operation: string;
  readonly context: Uint8Array;
  /** The latest expiry that two nodes have acknowledged. */
  livesUntilMs: number;
  ending: (typeof ENDINGS)[number];
  hasEnded: boolean;
}

/** Keys that are put once, are touched at any replica, and are deleted or replaced by a client that knows no touch. */
export class TouchedSessions {
  readonly #harness: Harness;
  readonly #client: LifecycleClient;
  readonly #sessions: Session[] = [];
  #count = 0;

  constructor(harness: Harness, client: LifecycleClient) {
    this.#harness = harness;
    this.#client = client;
  }

  async beginAndEnd(): Promise<void> {
    const { world, random } = this.#harness;
    const key = `session${++this.#count}`;
    const livesUntilMs = this.#inMs(DAY_MS);
    const begunAtMs = below(random, 2) === 0 ? 0 : this.#inMs(-OLD_MS);
    const first = await this.#write("put", key, {
      value: bytesOf(FIRST),
      expiresAtMs: livesUntilMs,
      begunAtMs,
    });
    if (first === undefined) return;
    const ending = ENDINGS[below(random, ENDINGS.length)];
    const session: Session = { key, ...first, livesUntilMs, ending, hasEnded: false };
    this.#sessions.push(session);
    await world.sleep(below(random, 400));
    if (ending === undefined) return;
    const expiresAtMs = this.#inMs(ending === "put" ? DAY_MS : 50);
    const second = { context: first.context, value: bytesOf("second"), expiresAtMs };
    session.hasEnded =
      (await this.#write(ending === "delete" ? "delete" : "put", key, second)) !== undefined;
  }

  async touch(): Promise<void> {
    const { random } = this.#harness;
    if (this.#sessions.length === 0) return;
    const session = pick(random, this.#sessions.slice(-RECENT));
    const value = {
      bucket: SESSIONS.name,
      key: bytesOf(session.key),
      expiresAtMs: this.#inMs(DAY_MS + below(random, 1_000)),
      level: pick(random, [Level.ONE, Level.ONE, Level.QUORUM]),
      w: 1 + below(random, 2),
    };
    this.#client.maybeRepeat({ case: "touch", value: { retry: true, ...value } });
    const answer = await this.#client.call({ case: "touch", value }, `until ${value.expiresAtMs}`);
    if (answer.case === "touch" && answer.value.found && answer.value.receipt!.primaries > 1)
      session.livesUntilMs = Math.max(session.livesUntilMs, value.expiresAtMs);
  }

  async judge(areClocksRight: boolean): Promise<void> {
    for (const session of this.#sessions) {
      const read = await this.#client.readInTheEnd(SESSIONS.name, session.key, SESSIONS.r);
      const hasTwins = this.#harness.cluster.watch.timesMinted.get(session.operation)! > 1;
      // With a wrong clock, another attempt of the first put may have any timestamp.
      if (read === undefined || (hasTwins && !areClocksRight)) continue;
      if (read.siblings.length === 0 && this.#client.mayHaveReached(session.livesUntilMs)) continue;
      const fault = faultOf(session, read.siblings[0], areClocksRight && !hasTwins);
      if (fault !== undefined) this.#harness.blame("touches", session.key, fault);
    }
  }

  async #write(
    kind: "put" | "delete",
    key: string,
    fields: object,
  ): Promise<Pick<Session, "operation" | "context"> | undefined> {
    const operationId = randomBytes(this.#harness.random, 16);
    const operation = toHex(operationId);
    const value = { bucket: SESSIONS.name, key: bytesOf(key), operationId, ...fields };
    const answer = await this.#client.call({ case: kind, value }, operation);
    if (answer.case !== "put" && answer.case !== "delete") return undefined;
    this.#harness.promised.add(operation);
    return { operation, context: answer.value.context };
  }

  #inMs(ms: number): number {
    return Math.floor(this.#harness.world.time.nowMs()) + ms;
  }
}

function faultOf(
  { ending, hasEnded, livesUntilMs }: Session,
  found: Sibling | undefined,
  isExpiryKnown: boolean,
): string | undefined {
  if (found === undefined)
    return ending === undefined || ending === "put"
      ? "it is absent, though nobody has ended it"
      : undefined;
  if (textOf(found.value) !== FIRST) return undefined;
  if (hasEnded) return `its first value is back after an acknowledged ${ending}`;
  if (!isExpiryKnown || ending !== undefined || found.expiresAtMs >= livesUntilMs) return undefined;
  return `it expires ${livesUntilMs - found.expiresAtMs} ms before the time of an acknowledged touch`;
}
