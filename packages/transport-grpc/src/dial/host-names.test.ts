// Lookups, with a resolver that answers when the test says so.
// test/cluster/cluster/host-names.test.ts in the root uses the system's resolver.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Found } from "./host-names.ts";

/** The lookups that run. Each takes addresses, or the code of an error. */
const running = new Map<string, (answer: readonly string[] | string) => void>();
vi.mock("node:dns/promises", () => ({
  lookup: (name: string) =>
    new Promise((resolve, reject) =>
      running.set(name, (answer) =>
        typeof answer === "string"
          ? reject({ code: answer })
          : resolve(answer.map((address) => ({ address }))),
      ),
    ),
}));

let module: typeof import("./host-names.ts");
beforeEach(async () => {
  running.clear();
  vi.resetModules();
  module = await import("./host-names.ts");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
});
afterEach(() => void vi.useRealTimers());

function find(name: string): Promise<Found | string> {
  return module.findAddresses(name).catch(({ message }: Error) => message);
}

async function answer(name: string, result: string[] | string, afterMs = 0): Promise<void> {
  await vi.advanceTimersByTimeAsync(afterMs);
  running.get(name)!(result);
  running.delete(name);
  await vi.advanceTimersByTimeAsync(0);
}

async function lookUp(name: string, result: string[] | string, afterMs = 0) {
  const found = find(name);
  await answer(name, result, afterMs);
  return found;
}

const OLD = { addresses: ["10.0.0.1"], isOld: true };

test("connections share a lookup, and the next one after it asks again", async () => {
  const both = Promise.all([find("a"), find("a")]);
  await answer("a", ["10.0.0.1"]);
  expect(await both).toEqual(Array(2).fill({ addresses: ["10.0.0.1"], isOld: false }));
  expect(await lookUp("a", ["10.0.0.2"])).toEqual({ addresses: ["10.0.0.2"], isOld: false });
});

test("the last address is used while a lookup is late, and the late answer afterwards", async () => {
  await lookUp("a", ["10.0.0.1"]);
  const late = find("a");
  await vi.advanceTimersByTimeAsync(250);
  expect([await late, await find("a")]).toEqual([OLD, OLD]);
  await answer("a", ["10.0.0.2"], 10_000);
  expect(module.knownAddresses("a")).toEqual(["10.0.0.2"]);
});

test.each([
  ["EAI_AGAIN", "DNS has not answered for the name a (EAI_AGAIN)"],
  ["ENOTFOUND", "DNS does not know the name a"],
])("a lookup that fails with %s is named, and erases no address", async (code, why) => {
  expect(await lookUp("a", code)).toBe(why);
  await lookUp("a", ["10.0.0.1"]);
  expect([await lookUp("a", code), module.whyNotFound("a")]).toEqual([OLD, why]);
});

test("addresses that were given up come last, in whatever order DNS gives them", async () => {
  await lookUp("a", ["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
  for (const ip of ["10.0.0.2", "10.0.0.1"]) module.passOver("a", ip);
  expect(await lookUp("a", ["10.0.0.1", "10.0.0.3", "10.0.0.2"])).toMatchObject({
    addresses: ["10.0.0.3", "10.0.0.2", "10.0.0.1"],
  });
});
