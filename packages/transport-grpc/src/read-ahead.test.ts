import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { WINDOW_BYTES } from "./channel-options.ts";
import { readAhead } from "./read-ahead.ts";

test("the other end can send a whole window and close before anything is read", async () => {
  const sent = Buffer.alloc(WINDOW_BYTES, "abc");
  const server = createServer((socket) => socket.end(sent)).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const stream = readAhead(socket);
  await once(socket, "close");
  expect((await buffer(stream)).equals(sent)).toBe(true);
});
