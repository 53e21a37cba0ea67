import fc from "fast-check";
import { expect, test } from "vitest";
import { FrameReader, FrameWriter, freeFrames } from "./frame.ts";

test("small and large blocks are read as they were written", () => {
  const lengths = fc.array(fc.constantFrom(0, 7, 32_767, 32_768, 200_000), { maxLength: 6 });
  fc.assert(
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

test("a frame of large blocks takes no more memory than it needs, and none once it is freed", async () => {
  // The second turn finds the port closed for good.
  for (let turn = 0; turn < 2; turn++) {
    const writer = new FrameWriter(new ArrayBuffer(16));
    for (let i = 0; i < 3; i++) writer.block(new Uint8Array(100_000));
    const { buffer } = writer;
    expect(buffer.byteLength).toBe(300_012);
    freeFrames([buffer]);
    expect(buffer.byteLength).toBe(0);
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
});
