import { once } from "node:events";
import { PassThrough } from "node:stream";
import { gzipSync } from "node:zlib";
import { status as Status } from "@grpc/grpc-js";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MessageReader, prefixed } from "./grpc-messages.ts";

/** Reads the chunks to their end. The reader is paused for a moment after each message with an odd length. */
async function eventsOf(chunks: readonly Uint8Array[], encoding?: string): Promise<string[]> {
  const events: string[] = [];
  const stream = new PassThrough();
  let isPaused = false;
  const message = (bytes: Buffer): void => {
    events.push(isPaused ? "a message in a pause" : bytes.toString("hex"));
    if (bytes.length % 2 === 0) return;
    isPaused = true;
    reader.pause();
    setImmediate(() => {
      isPaused = false;
      reader.resume();
    });
  };
  const failed = (code: Status) => events.push(Status[code]);
  const reader = new MessageReader(stream, { message, receiving: () => {}, failed }, encoding);
  stream.on("data", reader.read);
  for (const chunk of chunks) stream.write(chunk);
  await once(stream.end(), "end");
  await new Promise<void>((resolve) => reader.afterMessages(resolve));
  return events;
}

test("plain and zipped messages arrive whole and in order, however the stream is cut", async () => {
  const messages = fc.array(fc.tuple(fc.uint8Array(), fc.boolean()));
  await fc.assert(
    fc.property(messages, fc.integer({ min: 1, max: 90 }), async (sent, size) => {
      const whole = Buffer.concat(
        sent.map(([bytes, isZipped]) => prefixed(isZipped ? gzipSync(bytes) : bytes, isZipped)),
      );
      const chunks = Array.from({ length: Math.ceil(whole.length / size) }, (_, i) =>
        whole.subarray(i * size, (i + 1) * size),
      );
      const expected = sent.map(([bytes]) => Buffer.from(bytes).toString("hex"));
      expect(await eventsOf(chunks, "gzip")).toEqual(expected);
    }),
    { seed: 1, numRuns: 200 },
  );
});

test.each([
  ["is too large", Uint8Array.of(0, 0xff, 0xff, 0xff, 0xff), "gzip", "RESOURCE_EXHAUSTED"],
  ["is damaged", prefixed(Uint8Array.of(1, 2, 3), true), "gzip", "INTERNAL"],
  ["is zipped without a header", prefixed(gzipSync("a"), true), undefined, "INTERNAL"],
  ["has an unknown compression", prefixed(Uint8Array.of(1), true), "snappy", "UNIMPLEMENTED"],
])("nothing is read after a message that %s", async (_, bad, encoding, status) => {
  const good = prefixed(Uint8Array.of(1, 2));
  const chunks = [Buffer.concat([good, bad, good]), good];
  expect(await eventsOf(chunks, encoding)).toEqual(["0102", status]);
});
