// Programs of a released SDK, on linearizable keys that transactions also write.
import type { Store } from "@coterie/client";
import { expect } from "vitest";

const TURNS = 10;
const open = (store: Store) => store.bucket<number>("shared", { mode: "linearizable" });

/** Both SDKs add to the same two keys at once, and every addition counts. */
export async function expectSharedKeys(present: Store, earlier: Store): Promise<void> {
  const [bucket, old] = [open(present), open(earlier)];
  const { version } = await bucket.atomic().put("a", 0).put("b", 0).commit();
  expect(await old.get("b")).toMatchObject({ value: 0, version });
  const repeat = async (work: () => Promise<unknown>): Promise<void> => {
    for (let turn = 0; turn < TURNS; turn++) await work();
  };
  await Promise.all([
    repeat(() =>
      bucket.transact(async (tx) => {
        for (const key of ["a", "b"]) tx.put(key, (await tx.get(key))! + 100);
      }),
    ),
    ...["a", "b"].map((key) => repeat(() => old.update(key, (count = 0) => count + 1))),
  ]);
  for (const key of ["a", "b"]) expect(await old.get(key)).toMatchObject({ value: 101 * TURNS });
  await expect(old.put("b", 0, { ifVersion: version })).rejects.toMatchObject({
    code: "VERSION_MISMATCH",
  });
  const listed: string[] = [];
  for await (const { key } of old.keys()) listed.push(key);
  expect(listed.sort()).toEqual(["a", "b"]);
}
