import { create } from "@bufbuild/protobuf";
import { EMPTY_VERSIONS, encodeVersions } from "@coterie/versions";
import { type GetResponse, GetResponseSchema } from "@coterie/wire";
import { describe, expect, test } from "vitest";
import { isFailure } from "../local/wire/failure.ts";
import { ROOM_BYTES } from "../local/wire/message-room.ts";
import { answerPart } from "./read-answer.ts";

const encoded = encodeVersions(EMPTY_VERSIONS);
const NOTHING = new Uint8Array(0);

/** A read that has found values of these lengths. The first byte of each is its index. */
function readOf(...lengths: number[]): GetResponse {
  const siblings = lengths.map((length, i) => ({ value: new Uint8Array(length).fill(i, 0, 1) }));
  return create(GetResponseSchema, { siblings, context: Uint8Array.of(7) });
}

function partOf(whole: GetResponse, part: Uint8Array | undefined): GetResponse {
  const answer = answerPart(whole, encoded, part === undefined ? {} : { part });
  if (isFailure(answer)) throw new Error(answer.message);
  return answer;
}

const places = ({ siblings }: GetResponse): number[] => siblings.map(({ value }) => value[0]!);

describe("an answer whose siblings are too large for one message", () => {
  const third = Math.floor(ROOM_BYTES / 3);
  const whole = readOf(third, third, third, third, third);

  test("comes in parts, and the context with the last", () => {
    const first = partOf(whole, NOTHING);
    expect(places(first)).toEqual([0, 1]);
    expect([first.context, first.continues]).toEqual([NOTHING, false]);
    const second = partOf(whole, first.next);
    expect([places(second), second.continues]).toEqual([[2, 3], true]);
    const last = partOf(whole, second.next);
    expect([places(last), last.context, last.next]).toEqual([[4], whole.context, NOTHING]);
  });

  test("starts again if the siblings have changed since the last part", () => {
    const { next } = partOf(whole, NOTHING);
    const changed = partOf(readOf(third, third, third, third), next);
    expect([places(changed), changed.continues]).toEqual([[0, 1], false]);
  });

  test("is refused with advice if the client cannot join parts", () => {
    const refused = answerPart(whole, encoded, {});
    expect(isFailure(refused) && refused.message).toMatch(/^the key has 5 concurrent values/);
  });

  test("is complete if all siblings fit", () => {
    const small = readOf(1, 1);
    expect(partOf(small, undefined)).toBe(small);
    expect(partOf(small, NOTHING)).toBe(small);
  });
});
