import { expect, test } from "vitest";
import { PageReads } from "./page-reads.ts";

const KEY = { rowKey: Uint8Array.of(1), n: 3 };

/** Each read finds a newer version. The first `failures` fail. */
function readsOf(failures = 0): PageReads {
  let version = 0;
  const read = async () => (++version <= failures ? { type: "failed" } : { type: "ok", version });
  return new PageReads({ read } as never);
}

test("pages share the read of a key that began after they did", async () => {
  const reads = readsOf();
  const pages = [reads.begin(100), reads.begin(101), reads.begin(102)];
  for (const page of pages) expect(await page.read(KEY)).toMatchObject({ version: 1 });
  expect(await pages[1]!.read({ ...KEY, rowKey: Uint8Array.of(2) })).toMatchObject({ version: 2 });
});

test("a page takes no read that began before it, because the key may have changed in between", async () => {
  const reads = readsOf();
  await reads.begin(100).read(KEY);
  expect(await reads.begin(100).read(KEY)).toMatchObject({ version: 2 });
});

test("a page waits for no read that has more time than itself", async () => {
  const reads = readsOf();
  const [patient, hasty] = [reads.begin(5_000), reads.begin(100)];
  await patient.read(KEY);
  expect(await hasty.read(KEY)).toMatchObject({ version: 2 });
});

test("a page reads for itself if the shared read fails", async () => {
  const reads = readsOf(1);
  const pages = [reads.begin(100), reads.begin(5_000)];
  const outcomes = await Promise.all(pages.map((page) => page.read(KEY)));
  expect(outcomes).toEqual([{ type: "failed" }, { type: "ok", version: 2 }]);
});

test("the reads of a page are forgotten when it ends", async () => {
  const reads = readsOf();
  const [first, second] = [reads.begin(100), reads.begin(100)];
  await first.read(KEY);
  first.end();
  expect(await second.read(KEY)).toMatchObject({ version: 2 });
});
