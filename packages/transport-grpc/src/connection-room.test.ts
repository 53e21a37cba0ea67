import { once } from "node:events";
import type { ServerHttp2Stream } from "node:http2";
import { PassThrough } from "node:stream";
import { UNREAD_BYTES_MAX } from "@coterie/wire";
import { expect, test } from "vitest";
import { ConnectionRoom } from "./connection-room.ts";

const newStream = (): ServerHttp2Stream => new PassThrough() as unknown as ServerHttp2Stream;

test("while too much is unread, large answers are dropped and small ones are not", async () => {
  const room = new ConnectionRoom();
  const unread = newStream();
  expect(room.addAnswer(unread, UNREAD_BYTES_MAX)).toBe(true);
  expect([1e6, 100].map((bytes) => room.addAnswer(newStream(), bytes))).toEqual([false, true]);
  await once(unread.destroy(), "close");
  expect(room.addAnswer(newStream(), 1e6)).toBe(true);
});
