import type { ChannelOptions } from "@grpc/grpc-js";

/**
 * The largest message that either end takes, 8 MiB. Larger ones are refused with RESOURCE_EXHAUSTED before they are
 * held in memory. Sessions stay below it by themselves (`callBytesMax`, `frameBytesMax`). Raise it only together on all
 * nodes and clients.
 */
export const MESSAGE_BYTES_MAX = 8 * 1024 * 1024;

/** A client may run this many calls on one connection, besides those that wait for a change. It holds back others. */
export const CALLS_MAX = 1024;

export const serverOptions: ChannelOptions = {
  "grpc.max_receive_message_length": MESSAGE_BYTES_MAX,
  "grpc.max_send_message_length": MESSAGE_BYTES_MAX,
  // Finds dead connections that carry no session. Idle sessions pay for these pings too, so they are rare.
  "grpc.keepalive_time_ms": 120_000,
  "grpc.keepalive_timeout_ms": 10_000,
  // This also ends connections that never send anything.
  "grpc.max_connection_idle_ms": 300_000,
  "grpc.max_concurrent_streams": CALLS_MAX,
};
