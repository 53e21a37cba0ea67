import { expect, test } from "vitest";
import { type Click, decodeClicks, encodeClicks } from "./act.ts";

const clicks: readonly Click[] = [
  { atMs: 0, act: { type: "next" } },
  { atMs: 0, act: { type: "cut", from: "n1", to: "n2" } },
  {
    atMs: 120,
    act: {
      type: "put",
      client: "alice",
      key: "a,b;c/d",
      value: "50 % ü 🥚",
      w: 0,
      strict: true,
      isBlind: false,
    },
  },
  {
    atMs: 120,
    act: { type: "get", client: "alice", key: "a", r: 3, strict: false, isMonotonic: true },
  },
  { atMs: 200, act: { type: "remove", client: "alice", key: "tags", item: "a, b" } },
  { atMs: 200, act: { type: "increment", client: "alice", key: "likes", by: -2 } },
  { atMs: 200, act: { type: "fenced", client: "alice", key: "a", value: "1", fence: 7 } },
  { atMs: 9_000, act: { type: "heal" } },
  { atMs: 9_000, act: { type: "try", trial: 1 } },
  { atMs: 9_500, act: { type: "judge" } },
];

test("an address gives back every click, whatever text a visitor has written", () => {
  const text = encodeClicks(clicks);
  expect(decodeClicks(text)).toEqual(clicks);
  expect(text).not.toMatch(/[#/\s]/);
});

test.each([
  "0",
  "0,dance",
  "0,step,1",
  "0,toString",
  "0,kill",
  "0,kill,n1,n2",
  "0,kill,alice",
  "0,kill,n1;",
  "5,heal;4,heal",
  "-1,heal",
  "99999999,heal",
  "0,delay,n1,n2,-5",
  "0,put,alice,k,%zz,0,0,0",
  `0,put,alice,k,${"x".repeat(100)},0,0,0`,
  "0,get,alice,k,2,maybe,0",
])("an address that nobody wrote is refused as a whole: %s", (text) => {
  expect(decodeClicks(text)).toBeUndefined();
});
