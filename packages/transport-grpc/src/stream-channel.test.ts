import { create } from "@bufbuild/protobuf";
import { type TransportHarness, transportContract } from "@coterie/peer-session/testing";
import {
  type ExchangeRequest,
  type ExchangeResponse,
  KvService,
  PeerCallSchema,
  PeerReplySchema,
  ReplicaService,
} from "@coterie/wire";
import { describe, expect, test } from "vitest";
import { kvHandlers } from "../test/node.ts";
import { until } from "../test/until.ts";
import type { Plain } from "./codec.ts";
import { GrpcDialer } from "./grpc-dialer.ts";
import { GrpcServer } from "./grpc-server.ts";
import { WINDOW_BYTES } from "./receive-window.ts";
import { kvClient } from "./unary-client.ts";

type Out = Plain<ExchangeRequest>;
type In = Plain<ExchangeResponse>;

async function harness(): Promise<TransportHarness<Out, In>> {
  const server = new GrpcServer();
  const closing: (() => void)[] = [];
  let other = kvClient("127.0.0.1:1");
  return {
    dialer: new GrpcDialer(ReplicaService.method.exchange),
    listen: async (listener) => {
      server.addService(ReplicaService, { exchange: listener }).addService(KvService, kvHandlers());
      const bound = await server.bind("127.0.0.1:0");
      if (bound.type === "failed") throw new Error(bound.reason);
      other = kvClient(bound.address);
      closing.push(
        () => other.close(),
        () => server.stop(),
      );
      return bound.address;
    },
    deadAddress: "127.0.0.1:1",
    // Each frame has 16 KiB, so that the window of flow control does not hide the effect of a pause.
    outFrame: (id) => ({
      requests: [
        create(PeerCallSchema, {
          id,
          body: { case: "merge", value: { rowKey: new Uint8Array(16_384) } },
        }),
      ],
    }),
    outTag: ({ requests }) => requests[0]!.id,
    inFrame: (id) => ({ responses: [create(PeerReplySchema, { id })] }),
    inTag: ({ responses }) => responses[0]!.id,
    unsendable: {
      out: { requests: [create(PeerCallSchema, { id: 2 ** 32 })] },
      in: { responses: [create(PeerReplySchema, { id: -1 })] },
    },
    until,
    // After two calls over another connection, everything that was under way here has arrived.
    settle: async () => {
      for (let i = 0; i < 2; i++) await other.getTopology({});
    },
    close: async () => {
      for (const close of closing) close();
    },
  };
}

const WINDOW_FRAMES = WINDOW_BYTES / 32_768;

/**
 * Opens a session whose dialled end reads one frame and no more. Returns how many frames of 32 KiB count as written.
 */
async function writtenToPaused(): Promise<number> {
  const transport = await harness();
  const address = await transport.listen({
    accept: (channel) => ({ frame: () => channel.pause(), closed: () => {} }),
  });
  const channel = transport.dialer.dial(address, { frame: () => {}, closed: () => {} });
  let written = 0;
  for (let sent = 1; sent <= WINDOW_FRAMES + 40 && written === sent - 1; sent++) {
    const rowKey = new Uint8Array(32_768);
    channel.send(
      { requests: [create(PeerCallSchema, { body: { case: "merge", value: { rowKey } } })] },
      () => {
        written++;
      },
    );
    for (let i = 0; i < 5 && written < sent; i++) await transport.settle();
  }
  channel.close("done");
  await transport.close();
  return written;
}

test("a sender is slowed down after one window if the other end does not read", async () => {
  // The window of flow control and the buffers of the sockets fill up. What Node would read ahead and what
  // grpc-js would keep for retries does not count.
  expect(await writtenToPaused()).toBeLessThan(WINDOW_FRAMES + 6);
});

describe("gRPC keeps the promises of a transport", () => {
  for (const { title, run } of transportContract<Out, In>(harness)) test(title, run);
});
