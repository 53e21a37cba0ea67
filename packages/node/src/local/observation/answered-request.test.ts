import { VirtualTime } from "@coterie/core/testing";
import { Error_Code, Level } from "@coterie/wire";
import { expect, test } from "vitest";
import { failure } from "../wire/failure.ts";
import { type AnsweredRequest, requestLevelOf } from "./answered-request.ts";
import { RequestObservers } from "./request-span.ts";

function scene() {
  const time = new VirtualTime();
  const seen: AnsweredRequest[] = [];
  const onRequest = (request: AnsweredRequest) => seen.push(request);
  const observers = new RequestObservers({
    clock: time,
    onRequest,
    spans: undefined,
    showKeys: false,
  });
  const ask = <T extends { readonly $typeName: string }>(work: () => Promise<T>) =>
    observers.observe("put", "quorum", { bucket: "b" }, undefined, work);
  return { time, seen, ask };
}

test("the observer learns how long a request took, when it is answered and not before", async () => {
  const { time, seen, ask } = scene();
  const answer = ask(async () => {
    await new Promise<void>((resolve) => time.after(30, resolve));
    return { $typeName: "done" };
  });
  await time.run(29);
  expect(seen).toEqual([]);
  await time.run(1);
  expect(await answer).toEqual({ $typeName: "done" });
  expect(seen).toEqual([{ operation: "put", level: "quorum", result: "ok", tookMs: 30 }]);
});

test("a failure is counted by its kind, also one of a newer version", async () => {
  const { seen, ask } = scene();
  await ask(async () => failure(Error_Code.IN_DOUBT, "perhaps"));
  await ask(async () => failure(99 as Error_Code, "new"));
  expect(seen.map(({ result }) => result)).toEqual(["in_doubt", "internal"]);
});

test("an error that is thrown counts as internal and reaches the caller", async () => {
  const { seen, ask } = scene();
  await expect(ask(() => Promise.reject(new Error("a bug")))).rejects.toThrow("a bug");
  expect(seen).toMatchObject([{ result: "internal" }]);
});

test("whatever a client sends as its level, the label is one of five", () => {
  expect(requestLevelOf(0, Level.ALL)).toBe("all");
  expect(requestLevelOf(2, Level.ALL), "a number has priority").toBe("number");
  expect(requestLevelOf(0, Level.UNSPECIFIED)).toBe("default");
  expect(requestLevelOf(0, 77 as Level)).toBe("default");
});
