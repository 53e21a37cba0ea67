import type { NodeId } from "@coterie/core";
import type { Message } from "@coterie/simulator/scenario";
import { decodeMessage } from "@coterie/swim";

/** A machine gets no answer from another one. So it asks some others to ask that one. */
export interface Detour {
  readonly by: NodeId;
  readonly about: NodeId;
  readonly atMs: number;
  readonly helpers: NodeId[];
  /** The helpers that had an answer, and passed it on. */
  readonly heard: NodeId[];
}

/** Answers through others come within this time. */
const ANSWER_MS = 200;

/** Finds the messages of detours among all those by which the machines watch one another. */
export class Detours {
  readonly all: Detour[] = [];
  readonly #messages = new Set<number>();

  /** Whether a message is part of a detour. */
  has({ number }: Message): boolean {
    return this.#messages.has(number);
  }

  notice(message: Message, atMs: number): void {
    const { from, to, number } = message;
    const body = bodyOf(message);
    const type = body?.type;
    const recent = this.all.filter((detour) => atMs - detour.atMs < ANSWER_MS);
    if (body?.type === "pingReq") {
      const about = body.target.id;
      const known = recent.find((detour) => detour.by === from && detour.about === about);
      const detour = known ?? { by: from, about, atMs, helpers: [], heard: [] };
      if (known === undefined) this.all.push(detour);
      detour.helpers.push(to);
      this.#messages.add(number);
      return;
    }
    const detour = recent.find(({ by, about, helpers }) =>
      type === "ping"
        ? helpers.includes(from) && to === about
        : type === "ack" &&
          ((from === about && helpers.includes(to)) || (helpers.includes(from) && to === by)),
    );
    if (detour === undefined) return;
    this.#messages.add(number);
    if (to === detour.by) detour.heard.push(from);
  }
}

function bodyOf({
  kind,
  isReply,
  carrier,
}: Message): ReturnType<typeof decodeMessage>["body"] | undefined {
  if (kind !== "swim" || isReply) return undefined;
  const { requests } = carrier.frame as {
    readonly requests: readonly {
      readonly body: { readonly case: string; readonly value: { readonly message: Uint8Array } };
    }[];
  };
  return decodeMessage(requests.find(({ body }) => body.case === kind)!.body.value.message).body;
}
