import { CodecError, SeededRandom } from "@coterie/core";
import { expect, test } from "vitest";
import { decodeFirstStart, encodeFirstStart, newFirstStart } from "./first-start.ts";

const born = {
  ...newFirstStart("n1", new SeededRandom(1)),
  cluster: { id: new Uint8Array(16).fill(7), partitions: 1024, bootstrapNode: "n2" },
};

test("a record of the first start is read back, before and after the node joined a cluster", () => {
  expect(decodeFirstStart(encodeFirstStart(born))).toEqual(born);
  const unborn = { ...born, cluster: undefined };
  expect(decodeFirstStart(encodeFirstStart(unborn))).toEqual(unborn);
});

test("a truncated record of the first start is refused", () => {
  const bytes = encodeFirstStart(born);
  for (let length = 0; length < bytes.length; length++) {
    expect(() => decodeFirstStart(bytes.subarray(0, length))).toThrow(CodecError);
  }
});

test("a record of the first start of another format is refused", () => {
  const [format, ...rest] = encodeFirstStart(born);
  expect(() => decodeFirstStart(Uint8Array.of(format! + 1, ...rest))).toThrow(CodecError);
});

test("two directories never share an id", () => {
  const random = new SeededRandom(2);
  expect(newFirstStart("n1", random).directoryId).not.toEqual(
    newFirstStart("n1", random).directoryId,
  );
});
