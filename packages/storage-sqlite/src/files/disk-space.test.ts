import { expect, test } from "vitest";
import { diskSpaceOf } from "./disk-space.ts";

/** What a directory of the host reports in Docker Desktop. */
const MOUNTED = {
  type: 0x65735546,
  bsize: 1 << 20,
  blocks: 100,
  bfree: 40,
  bavail: 30,
  files: 0,
  ffree: 0,
};

test("space is counted in blocks, also where transfers are larger", async () => {
  const space = await diskSpaceOf(".", async () => ({ ...MOUNTED, frsize: 512 }));
  expect(space).toEqual({ freeBytes: 15_360, sizeBytes: 51_200, blockBytes: 512 });
});
