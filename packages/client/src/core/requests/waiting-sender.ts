import type { Wait } from "@coterie/wire/internal";
import { POLICY } from "./attempts.ts";
import type { Performed, Request } from "./request.ts";
import type { RequestSender } from "./request-sender.ts";

export type Sender = Pick<RequestSender, "perform">;

/** What a watcher has. A node answers when its result differs. */
export type Watched = Partial<Pick<Wait, "digest" | "context" | "version">> & {
  readonly generation?: number;
};

const NOTHING = new Uint8Array(0);

/** Turns one read into a long poll. It stands in for the `RequestSender`, and adds a `wait` to the first request. */
export class WaitingSender implements Sender {
  /** If so, the read has returned no values. */
  isUnchanged = false;
  /** For the next wait. Undefined if the node is of an older release, or if its digest does not cover the result. */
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

  async perform(request: Request): Promise<Performed> {
    if (this.#hasAsked) {
      const further = await this.#sender.perform(request);
      if (further.body.case === "getRange") this.watched = undefined;
      return further;
    }
    this.#hasAsked = true;
    const performed = await this.#sender.perform({
      ...request,
      policy: this.#wait.waitMs > 0 ? POLICY.unhedgedRead : request.policy,
      waitMs: this.#wait.waitMs,
      // Watchers of a key share reads there. And another replica may not have the state yet that this one has shown.
      prefersFirstPrimary: true,
      body: (...attempt) => {
        const body = request.body(...attempt);
        if (body.case === "get" || body.case === "getRange")
          body.value.wait = this.#waitIn(body.value.bucket);
        return body;
      },
    });
    this.#note(performed);
    return performed;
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
