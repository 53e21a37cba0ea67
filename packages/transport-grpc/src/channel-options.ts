import { MESSAGE_BYTES_MAX } from "@coterie/wire";
import type { ChannelOptions } from "@grpc/grpc-js";

export { MESSAGE_BYTES_MAX };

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
