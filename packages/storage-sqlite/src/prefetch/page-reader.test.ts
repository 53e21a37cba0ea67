import { createHook } from "node:async_hooks";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { temporaryDirectory } from "../../test/temporary-directory.ts";
import { PageReader, readsAtOnce } from "./page-reader.ts";

const PAGE = 512;
const NUMBERS = Array.from({ length: 200 }, (_, i) => i + 1);

/** Each page of its file is filled with its number. */
function readerWith(threads: number): PageReader {
  const file = join(temporaryDirectory(), "pages");
  writeFileSync(file, Buffer.concat(NUMBERS.map((number) => Buffer.alloc(PAGE, number))));
  const reader = new PageReader(file, PAGE, threads, () => 60_000);
  onTestFinished(() => reader.close());
  return reader;
}

async function firstBytes(reader: PageReader): Promise<number[]> {
  const pages = await Promise.all(NUMBERS.map((number) => reader.get(number, performance.now())));
  return pages.map(({ bytes }) => bytes[0]!);
}

test("many pages are read, but only the allowed number of reads is in the thread pool at any time", async () => {
  const reader = readerWith(3);
  const inPool = new Set<number>();
  let most = 0;
  const hook = createHook({
    init(id, type) {
      if (type === "FSREQCALLBACK") most = Math.max(most, inPool.add(id).size);
    },
    before: (id) => void inPool.delete(id),
  }).enable();
  onTestFinished(() => void hook.disable());
  expect(await firstBytes(reader)).toEqual(NUMBERS);
  expect(most).toBe(3);
});

test("reads that still wait when the file is closed end with empty pages", async () => {
  const reader = readerWith(1);
  const reading = firstBytes(reader);
  reader.close();
  expect(new Set((await reading).slice(1))).toEqual(new Set([0]));
});

test.each([
  [undefined, 1, 2],
  [undefined, 3, 0],
  ["64", 1, 32],
  ["64", 3, 10],
  ["none", 1, 0],
])("with a pool of %s threads, each of %i shards has %i reads in it", (size, shards, reads) => {
  vi.stubEnv("UV_THREADPOOL_SIZE", size);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(readsAtOnce(shards)).toBe(reads);
});
