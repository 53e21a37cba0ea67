import { CodecError, SeededRandom } from "@coterie/core";
import { expect, test } from "vitest";
import { decodeBirth, encodeBirth, newBirth } from "./node-birth.ts";

const born = {
  ...newBirth("n1", new SeededRandom(1)),
  cluster: { id: new Uint8Array(16).fill(7), partitions: 1024, founder: "n2" },
};

test("a birth record is read back, before and after the node joined a cluster", () => {
  expect(decodeBirth(encodeBirth(born))).toEqual(born);
  const unborn = { ...born, cluster: undefined };
  expect(decodeBirth(encodeBirth(unborn))).toEqual(unborn);
});

test("a truncated birth record is refused", () => {
  const bytes = encodeBirth(born);
  for (let length = 0; length < bytes.length; length++) {
    expect(() => decodeBirth(bytes.subarray(0, length))).toThrow(CodecError);
  }
});

test("a birth record of another format is refused", () => {
  const [format, ...rest] = encodeBirth(born);
  expect(() => decodeBirth(Uint8Array.of(format! + 1, ...rest))).toThrow(CodecError);
});

test("two directories never share an id", () => {
  const random = new SeededRandom(2);
  expect(newBirth("n1", random).directoryId).not.toEqual(newBirth("n1", random).directoryId);
});
