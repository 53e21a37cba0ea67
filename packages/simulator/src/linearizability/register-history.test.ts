import { expect, it } from "vitest";
import type { KeyedOperation, RegisterInput, RegisterOutput } from "./register.ts";
import { historyToText, RegisterHistory } from "./register-history.ts";

function call(
  client: string,
  input: RegisterInput,
  output: RegisterOutput | undefined,
  startMs: number,
  endMs: number,
): KeyedOperation {
  return { client, key: "k", input, output, startMs, endMs };
}

function historyOf(...calls: readonly KeyedOperation[]): RegisterHistory {
  const history = new RegisterHistory();
  for (const each of calls) history.add(each);
  return history;
}

const written: RegisterInput = { type: "write", value: "a" };

it("answered calls count as overlapping if another client wrote the same key meanwhile", () => {
  const read = (client: string, startMs: number) =>
    call(client, { type: "read" }, "a", startMs, startMs + 1);
  const write = call("w", written, true, 5, 9);
  const reads = [read("r", 4), read("r", 6), read("w", 7), read("r", 8), read("r", 9)];
  expect(historyOf(write, ...reads).overlapping).toBe(2);
  expect(historyOf(write, { ...read("r", 6), key: "other" }).overlapping).toBe(0);
  const inDoubt = call("w", written, undefined, 5, Number.POSITIVE_INFINITY);
  expect(historyOf(inDoubt, ...reads).overlapping).toBe(0);
});

it("a write in doubt that is over must not take effect later, and need not take effect", () => {
  const judged = (...values: string[]) => {
    const inDoubt = call("w", written, undefined, 0, Number.POSITIVE_INFINITY);
    const reads = values.map((value, i) =>
      call("r", { type: "read" }, value, 2 * i + 2, 2 * i + 3),
    );
    const history = historyOf(inDoubt, ...reads);
    history.noteOver(inDoubt, 1);
    return history.judge().length;
  };
  expect([judged("", ""), judged("a", "a"), judged("", "a")]).toEqual([0, 0, 1]);
});

it("a version with two values is a violation, and so is an answer that no order explains", () => {
  const history = historyOf(call("w", written, true, 0, 1), call("r", { type: "read" }, "", 2, 3));
  history.noteVersion("k", 7, "a");
  history.noteVersion("k", 7, "b");
  expect(history.judge().map(({ detail }) => detail)).toEqual([
    "its version 7 is a for one client, and b for another",
    expect.stringContaining("no order of its calls explains every answer"),
  ]);
});

it("the text for another checker has one call a line, and says what is not known", () => {
  const swap: RegisterInput = { type: "compareAndSet", expected: "a", value: "b" };
  const text = historyToText([
    call("r", { type: "read" }, "a", 0.0015, 2),
    call("w", swap, undefined, 1, Number.POSITIVE_INFINITY),
  ]);
  expect(text.split("\n")).toEqual([
    '{"client":"r","key":"k","operation":"read","answer":"a","begin":1,"end":2000}',
    '{"client":"w","key":"k","operation":"compareAndSet","expected":"a","value":"b","answer":null,"begin":1000,"end":null}',
    "",
  ]);
});
