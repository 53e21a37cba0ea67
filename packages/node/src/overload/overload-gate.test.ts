import { VirtualTime } from "@coterie/core/testing";
import { Error_Code } from "@coterie/wire";
import { expect, test } from "vitest";
import { OverloadGate } from "./overload-gate.ts";

const DONE = { $typeName: "done" };
/** A deadline for requests in tests that are not about deadlines. */
const LONG_MS = 1_000_000;
/** Two claims of this size fill a gate. */
const HALF_BYTES = 64 * 1024 * 1024;

/** A gate with requests that end when the test says so. */
class Fixture {
  slownessMs = 0;
  readonly gate: OverloadGate;
  readonly #ends: (() => void)[] = [];

  constructor(requestsMax?: number) {
    this.gate = new OverloadGate(new VirtualTime(), () => this.slownessMs, requestsMax);
  }

  hold(count: number, bytes = 0, key: { keySlot?: number } = {}) {
    return Array.from({ length: count }, () =>
      this.gate.pass(
        { bucket: "b", bytes, timeoutMs: LONG_MS, ...key },
        () => new Promise<typeof DONE>((resolve) => this.#ends.push(() => resolve(DONE))),
      ),
    );
  }

  end(): void {
    for (const end of this.#ends.splice(0)) end();
  }
}

test("requests above the limit are refused at once, with the time after which to try again", async () => {
  const f = new Fixture(100);
  const taken = f.hold(100);
  const [refused] = await Promise.all(f.hold(1));
  expect(refused).toMatchObject({ code: Error_Code.OVERLOADED, retryAfterMs: 100 });
  expect(f.gate.heldBack.get("b")?.refused).toBe(1);
  f.end();
  expect(new Set(await Promise.all(taken))).toEqual(new Set([DONE]));
  expect(f.gate.requests).toBe(0);
  const later = f.hold(1);
  f.end();
  expect(await Promise.all(later)).toEqual([DONE]);
});

test("the bytes of requests are limited as well, and freed afterwards", async () => {
  const f = new Fixture();
  const taken = f.hold(2, HALF_BYTES);
  expect(await f.hold(1, 1)[0]).toMatchObject({ code: Error_Code.OVERLOADED });
  f.end();
  await Promise.all(taken);
  const later = f.hold(2, HALF_BYTES);
  f.end();
  expect(await Promise.all(later)).toEqual([DONE, DONE]);
});

test("the slower the node is, the fewer requests it accepts, and the longer the delay that it asks for", async () => {
  const f = new Fixture(1_000);
  f.slownessMs = 2_000;
  const first = f.hold(250);
  expect(await f.hold(1)[0]).toMatchObject({ code: Error_Code.OVERLOADED, retryAfterMs: 1_000 });
  f.slownessMs = 100;
  const more = f.hold(750);
  expect(f.gate.requests).toBe(1_000);
  f.end();
  await Promise.all([...first, ...more]);
});

test("a few requests are accepted however slow the node is, because they show when it is fast again", async () => {
  const f = new Fixture();
  f.slownessMs = 1_000_000;
  const few = f.hold(64);
  expect(f.gate.requests).toBe(64);
  expect(await f.hold(1)[0]).toMatchObject({ retryAfterMs: 5_000 });
  f.end();
  await Promise.all(few);
});

test.each([
  { limit: "requests", bytes: 0, slownessMs: 0, taken: 500 },
  { limit: "bytes", bytes: HALF_BYTES / 8, slownessMs: 0, taken: 8 },
  { limit: "a slow node", bytes: 0, slownessMs: 2_000, taken: 250 },
])(
  "one key leaves room for others under the limit of $limit",
  async ({ bytes, slownessMs, taken }) => {
    const f = new Fixture(1_000);
    f.slownessMs = slownessMs;
    for (let burst = 0; burst < 2; burst++) {
      const hot = f.hold(1_000, bytes, { keySlot: 1 });
      expect(f.gate.requests).toBe(taken);
      const [other] = f.hold(1, bytes, { keySlot: 2 });
      f.end();
      await Promise.all(hot);
      expect(await other).toBe(DONE);
    }
  },
);

test("a request that fails frees its place, whether it fails at once or later", async () => {
  const { gate } = new Fixture();
  const claim = { bucket: "b", bytes: 10, timeoutMs: LONG_MS };
  const later = gate.pass(claim, () => Promise.reject(new Error("later")));
  await expect(later).rejects.toThrow("later");
  const atOnce = gate.pass(claim, () => {
    throw new Error("at once");
  });
  await expect(atOnce).rejects.toThrow("at once");
  expect(gate.requests).toBe(0);
});
