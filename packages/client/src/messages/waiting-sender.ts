import type { Wait } from "@coterie/wire";
import { POLICY } from "../attempts/attempts.ts";
import type { Kind, Performed, RequestOf, Sender } from "../attempts/call.ts";
import { NOTHING } from "../attempts/key-fields.ts";
import type { RequestSender } from "../attempts/request-sender.ts";

/** What a watcher has. A node answers when its result differs. */
export type Watched = Partial<Pick<Wait, "digest" | "context" | "version">> & {
  readonly generation?: number;
};

/** Turns one read into a long poll. It stands in for the `RequestSender`, and adds a `wait` to the first request. */
export class WaitingSender implements Sender {
  /** If so, the read has returned no values. */
  isUnchanged = false;
  /** For the next wait. Undefined if the node has named no digest, or one that does not cover the result. */
  watched: Watched | undefined;
  readonly #sender: RequestSender;
  readonly #wait: Wait;
  readonly #generation: number | undefined;
  #hasAsked = false;

  constructor(
    sender: RequestSender,
    waitMs: number,
    { digest = NOTHING, context = NOTHING, version, generation }: Watched = {},
  ) {
    this.#sender = sender;
    this.#wait = { $typeName: "coterie.v1.Wait", waitMs, digest, context, version };
    this.#generation = generation;
  }

  perform<K extends Kind, Result>(request: RequestOf<K, Result>): Promise<Result> {
    if (this.#hasAsked) {
      if (request.kind === "getRange") this.watched = undefined;
      return this.#sender.perform(request);
    }
    this.#hasAsked = true;
    request.waitMs = this.#wait.waitMs;
    if (request.waitMs > 0) request.policy = POLICY.unhedgedRead;
    // Watchers of a key share reads there. And another replica may not have the state yet that this one has shown.
    request.prefersFirstPrimary = true;
    request.extension = {
      complete: ({ case: kind, value }) => {
        if (kind === "get" || kind === "getRange") value.wait = this.#waitIn(value.bucket);
      },
      note: (performed) => this.#note(performed),
    };
    return this.#sender.perform(request);
  }

  /** A key of a new bucket is absent, and must not pass for one of a lagging replica. */
  #waitIn(bucket: string): Wait {
    const isSameBucket = this.#sender.generationOf(bucket) === this.#generation;
    return isSameBucket ? this.#wait : { ...this.#wait, context: NOTHING };
  }

  #note({ body, generation }: Performed): void {
    if (body.case !== "get" && body.case !== "getRange") return;
    const { unchanged, digest } = body.value;
    if (unchanged === undefined) return;
    this.isUnchanged = unchanged;
    if (body.case === "getRange" && body.value.entries.some(({ tooLarge }) => tooLarge)) return;
    const { context } = body.case === "get" && !unchanged ? body.value : this.#wait;
    // Copies, because a view would keep its whole frame in memory.
    this.watched = {
      digest: new Uint8Array(digest ?? NOTHING),
      context: new Uint8Array(context),
      generation,
    };
  }
}
