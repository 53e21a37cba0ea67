import type { Era } from "@coterie/versions";
import { Error_Code, type UpdateRequest, type UpdateResponse } from "@coterie/wire";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";

export type Answer = UpdateResponse | Failure;
/** Sends a request that has totals in place of increments. */
export type Send = (request: UpdateRequest, era?: Era) => Promise<Answer>;

export const UNCONFIRMED =
  "too few replicas have confirmed the new total in time: it may count or not";

/** One write of tallies. It has totals and no increments, so it can be sent any number of times. */
export class TallyWrite {
  readonly request: UpdateRequest;
  /** The answer to the last attempt. */
  answer: Promise<Answer>;
  /** Called once, if a later attempt ends the doubt. */
  onConfirmed: (() => void) | undefined;
  /** Each attempt has the era of the first. In a later one, the note of a removed series may be gone. */
  readonly #era: Era;

  constructor(request: UpdateRequest, send: Send, era: Era) {
    this.#era = era;
    this.request = request;
    this.answer = attempt(request, send, era);
  }

  /** Sends the write again if it is in doubt. Callers that come at the same time share one attempt. */
  async confirm(send: Send): Promise<Answer> {
    const last = this.answer;
    if (isInDoubt(await last) && this.answer === last) {
      this.answer = attempt({ ...this.request, retry: true }, send, this.#era);
      void this.answer.then((answer) => isFailure(answer) || this.onConfirmed?.());
    }
    return this.answer;
  }
}

export function isInDoubt(answer: Answer): boolean {
  return isFailure(answer) && answer.code === Error_Code.IN_DOUBT;
}

async function attempt(request: UpdateRequest, send: Send, era: Era): Promise<Answer> {
  const answer = await send(request, era).catch((error) =>
    failure(Error_Code.INTERNAL, String(error)),
  );
  if (!isFailure(answer)) return answer;
  const { code, required, received } = answer;
  // The refusal of a retry says nothing about the attempts before it.
  const mayHaveHappened = request.retry || isInDoubt(answer) || code === Error_Code.INTERNAL;
  return mayHaveHappened
    ? failure(Error_Code.IN_DOUBT, UNCONFIRMED, { required, received })
    : answer;
}
