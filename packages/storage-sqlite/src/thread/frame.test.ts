import * as fc from "fast-check";
import { expect, test } from "vitest";
import { FrameReader, FrameWriter } from "./frame.ts";

test("small and large blocks are read as they were written", async () => {
  const lengths = fc.array(fc.constantFrom(0, 7, 32_767, 32_768, 200_000), { maxLength: 6 });
  await fc.assert(
    fc.property(lengths, (sizes) => {
      const blocks = sizes.map((size, i) => Buffer.alloc(size, `block ${i}`));
      const writer = new FrameWriter(new ArrayBuffer(16));
      for (const [i, block] of blocks.entries()) {
        writer.uint32(i);
        writer.block(block);
      }
      const reader = new FrameReader(writer.buffer);
      for (const [i, block] of blocks.entries()) {
        expect(reader.uint32()).toBe(i);
        expect(block.equals(reader.block())).toBe(true);
      }
    }),
    { seed: 1, numRuns: 50 },
  );
});

test("a frame of large blocks takes no more memory than it needs", () => {
  const writer = new FrameWriter(new ArrayBuffer(16));
  for (let i = 0; i < 3; i++) writer.block(new Uint8Array(100_000));
  const { buffer } = writer;
  expect(buffer.byteLength).toBe(300_012);
});
