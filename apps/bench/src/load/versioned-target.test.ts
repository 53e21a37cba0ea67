import { CoterieError, type Store } from "@coterie/client";
import { expect, it } from "vitest";
import { PLAN_DEFAULTS } from "../plan.ts";
import { VersionedTarget } from "./versioned-target.ts";

const value = new Uint8Array(1);

/** Keys in memory, to which another process can write as well. */
class Keys {
  readonly versions = new Map<string, number>();
  /** Conditional writes of the same moment. */
  together = 0;
  togetherMax = 0;
  #last = 0;

  async get(name: string) {
    return { version: this.versions.get(name) ?? 0 };
  }

  write(name: string): number {
    this.versions.set(name, ++this.#last);
    return this.#last;
  }

  async put(name: string, _: Uint8Array, { ifVersion }: { ifVersion: number | undefined }) {
    this.togetherMax = Math.max(this.togetherMax, ++this.together);
    await Promise.resolve();
    this.together--;
    const version = this.versions.get(name) ?? 0;
    if (version === (ifVersion ?? version)) return { version: this.write(name) };
    throw new CoterieError("VERSION_MISMATCH", "the key has another version", { version });
  }
}

function targetOn(keys: Keys, timeoutMs: number): VersionedTarget {
  const store = { bucket: () => keys } as unknown as Store;
  return new VersionedTarget(store, { ...PLAN_DEFAULTS, addresses: [], timeoutMs });
}

it("an update replaces the version that was last seen, and goes on with the present one if it was late", async () => {
  const keys = new Keys();
  const target = targetOn(keys, 1_000);
  await target.insert(1, value);
  await target.update(1, value);
  expect(target.conflicts).toBe(0);
  keys.write("user1"); // another process
  await target.update(1, value);
  expect(target.conflicts).toBe(1);
  expect(keys.versions.get("user1")).toBe(4);
  expect(target.readsBeforeWrites).toBe(0);
});

it("updates of one key take turns, and each of them is carried out", async () => {
  const keys = new Keys();
  const target = targetOn(keys, 1_000);
  await Promise.all(Array.from({ length: 8 }, () => target.update(1, value)));
  expect(keys.versions.get("user1")).toBe(8);
  expect(target).toMatchObject({ conflicts: 0, readsBeforeWrites: 1 });
  expect(keys.togetherMax).toBe(1);
  keys.togetherMax = 0;
  await Promise.all([2, 3, 4].map((key) => target.update(key, value)));
  expect(keys.togetherMax).toBe(3);
});

it("an update that others always outrun fails when its time is over", async () => {
  const keys = new Keys();
  const target = targetOn(keys, 0);
  await target.insert(1, value);
  keys.write("user1"); // another process
  await expect(target.update(1, value)).rejects.toMatchObject({ code: "OUTRUN" });
});
