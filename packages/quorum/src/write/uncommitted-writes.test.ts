import { expect, test } from "vitest";
import { UncommittedWrites } from "./uncommitted-writes.ts";

const row = (token: number) => Uint8Array.from([token, 0, 0, 0, 9, 9, 9, 9, 1]);

test("a later mint on the same row sends an earlier version on while the earlier commit is open", () => {
  const writes = new UncommittedWrites();
  const first = writes.enter(row(1));
  const elsewhere = writes.enter(row(2));
  const second = writes.enter(row(1));
  expect([first, second, elsewhere].map(({ isInLaterWrite }) => isInLaterWrite)).toEqual([
    true,
    false,
    false,
  ]);
  writes.leave(second);
  writes.leave(first);
  const third = writes.enter(row(1));
  expect([second.isInLaterWrite, third.isInLaterWrite]).toEqual([false, false]);
});

test("a mint whose commit has ended is not affected by later ones", () => {
  const writes = new UncommittedWrites();
  const first = writes.enter(row(1));
  const second = writes.enter(row(1));
  writes.leave(first);
  writes.enter(row(1));
  writes.leave(second);
  const third = writes.enter(row(1));
  expect([first, second, third].map(({ isInLaterWrite }) => isInLaterWrite)).toEqual([
    true,
    true,
    false,
  ]);
});
