// The queue of lookups, with a resolver that answers when the test says so.
// test/cluster/cluster/host-names.test.ts in the root uses the system's resolver.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Found, HostNames } from "./host-names.ts";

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

/** The direct questions that are open. Calling one makes the name servers answer it. */
const asked = new Map<string, () => void>();
const servers = { canBeAsked: true, firstConfirms: true };
vi.mock("./name-servers.ts", () => ({
  get CAN_ASK_SERVERS() {
    return servers.canBeAsked;
  },
  isUnknownToFirstServer: async () => servers.firstConfirms,
  untilAnswered: (name: string, signal: AbortSignal) =>
    new Promise((resolve) => {
      asked.set(name, () => resolve(true));
      signal.addEventListener("abort", () => resolve(!asked.delete(name)));
    }),
}));

let module: typeof import("./host-names.ts");
let names: HostNames;
beforeEach(async () => {
  running.clear();
  asked.clear();
  Object.assign(servers, { canBeAsked: true, firstConfirms: true });
  vi.resetModules();
  module = await import("./host-names.ts");
  names = new module.HostNames();
  vi.stubEnv("UV_THREADPOOL_SIZE", undefined);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
});
afterEach(() => void vi.useRealTimers());

function find(name: string): Promise<Found | string> {
  return names.find(name).catch(({ message }: Error) => message);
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

async function serversAnswer(name: string): Promise<void> {
  await vi.advanceTimersByTimeAsync(50);
  asked.get(name)!();
  await vi.advanceTimersByTimeAsync(0);
}

const OLD = { addresses: ["10.0.0.1"], isOld: true };

test("connections share a lookup, and the next one after it asks again", async () => {
  const both = Promise.all([find("a"), new module.HostNames().find("a")]);
  await answer("a", ["10.0.0.1"]);
  expect(await both).toEqual(Array(2).fill({ addresses: ["10.0.0.1"], isOld: false }));
  expect(await lookUp("a", ["10.0.0.2"])).toEqual({ addresses: ["10.0.0.2"], isOld: false });
});

test("the last address is used while a lookup is late, and at once after a silent one", async () => {
  await lookUp("a", ["10.0.0.1"]);
  const late = find("a");
  await vi.advanceTimersByTimeAsync(250);
  expect([await late, await find("a")]).toEqual([OLD, OLD]);
  await answer("a", "EAI_AGAIN", 10_000);
  const next = find("a");
  await vi.advanceTimersByTimeAsync(1);
  expect(await next).toEqual(OLD);
});

test("only a prompt answer that the name is unknown erases its address", async () => {
  await lookUp("a", ["10.0.0.1"]);
  expect(await lookUp("a", "EAI_AGAIN")).toEqual(OLD);
  expect(await lookUp("a", "ENOTFOUND", 5_000)).toEqual(OLD);
  await lookUp("a", "ENOTFOUND");
  expect(await lookUp("a", "ENOTFOUND")).toBe("DNS does not know the name a");
  expect(await lookUp("a", "EAI_AGAIN")).toBe("DNS has not answered for the name a (EAI_AGAIN)");
});

test("the address stays if the first name server does not confirm that the name is unknown", async () => {
  await lookUp("a", ["10.0.0.1"]);
  servers.firstConfirms = false;
  expect(await lookUp("a", "ENOTFOUND")).toEqual(OLD);
  servers.canBeAsked = false;
  expect(await lookUp("a", "ENOTFOUND")).toBe("DNS does not know the name a");
});

test("the name servers get no direct question while lookups are quick", async () => {
  for (const name of ["a", "b"]) void find(name);
  await answer("a", ["10.0.0.1"], 10);
  await answer("b", ["10.0.0.2"], 10_000);
  expect(asked.size).toBe(0);
});

test("the second thread stays free for a name that the name servers answer, even if it was silent before", async () => {
  await lookUp("well", "EAI_AGAIN", 10_000);
  for (const name of ["gone1", "gone2", "gone3", "well"]) void find(name);
  await answer("gone1", "EAI_AGAIN", 10_000);
  expect([...running.keys()]).toEqual(["gone2"]);
  await serversAnswer("well");
  expect([...running.keys()]).toEqual(["gone2", "well"]);
  await answer("well", ["10.0.0.1"]);
  expect([...running.keys()]).toEqual(["gone2"]);
});

test("a direct question ends when its lookup begins or no client wants it", async () => {
  for (const name of ["gone1", "gone2", "gone3"]) void find(name);
  await answer("gone1", "EAI_AGAIN", 10_000);
  expect([...asked.keys()]).toEqual(["gone3"]);
  names.cancel();
  expect(asked.size).toBe(0);
});

test("a name that only lacks a thread is not called silent", async () => {
  vi.stubEnv("UV_THREADPOOL_SIZE", "2");
  for (const name of ["gone1", "gone2", "well"]) void find(name);
  await serversAnswer("well");
  expect(["gone1", "gone2", "well"].map(module.whyNotFound)).toEqual([
    "DNS has not answered for the name gone1",
    "DNS has not answered for the name gone2",
    "DNS is busy with gone1, so the lookup of well waits for a thread",
  ]);
});

test("a pool that the program has enlarged too late gets no more lookups", () => {
  vi.stubEnv("UV_THREADPOOL_SIZE", "64");
  for (const name of ["gone1", "gone2", "gone3"]) void find(name);
  expect([...running.keys()]).toEqual(["gone1"]);
});

test("known and silent names share one thread, the silent ones last", async () => {
  await lookUp("well", ["10.0.0.1"]);
  for (const name of ["gone1", "gone2"]) await lookUp(name, "EAI_AGAIN", 10_000);
  for (const name of ["gone1", "gone2", "well"]) void find(name);
  expect([...running.keys()]).toEqual(["gone1"]);
  await answer("gone1", "EAI_AGAIN", 10_000);
  expect([...running.keys()]).toEqual(["well"]);
  await answer("well", ["10.0.0.1"]);
  expect([...running.keys()]).toEqual(["gone2"]);
});

test("without direct questions, new names pass one that is silent, unless no client wants them any more", async () => {
  servers.canBeAsked = false;
  for (const name of ["gone", "a", "b", "c"]) void find(name);
  void new module.HostNames().find("c");
  expect([...running.keys()]).toEqual(["gone", "a"]);
  names.cancel();
  await answer("a", ["10.0.0.1"]);
  expect([...running.keys()]).toEqual(["gone", "c"]);
});

test("addresses that were given up come last, in whatever order DNS gives them", async () => {
  await lookUp("a", ["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
  for (const ip of ["10.0.0.2", "10.0.0.1"]) module.passOver("a", ip);
  expect(await lookUp("a", ["10.0.0.1", "10.0.0.3", "10.0.0.2"])).toMatchObject({
    addresses: ["10.0.0.3", "10.0.0.2", "10.0.0.1"],
  });
});
