import type { ChannelOptions } from "@grpc/grpc-js";

/**
 * The largest message that either end takes, 8 MiB. Larger ones are refused with RESOURCE_EXHAUSTED before they are
 * held in memory. Sessions stay below it by themselves (`callBytesMax`, `frameBytesMax`). Raise it only together on all
 * nodes and clients.
 */
export const MESSAGE_BYTES_MAX = 8 * 1024 * 1024;

/**
 * How much one end may send before the other has read it, on a stream and on its connection. A link carries at most one
 * window in each round trip: with HTTP/2's default of 64 KiB, that is 2 MB/s at 30 ms.
 */
export const WINDOW_BYTES = 8 * 1024 * 1024;

const common: ChannelOptions = {
  "grpc.max_receive_message_length": MESSAGE_BYTES_MAX,
  "grpc.max_send_message_length": MESSAGE_BYTES_MAX,
};

/** Options of every client. */
export const clientOptions: ChannelOptions = {
  ...common,
  // grpc-js has no such option for servers: see `createServer`.
  "grpc-node.flow_control_window": WINDOW_BYTES,
  // Nobody reads channelz here. A server needs it, because `forceShutdown` cuts only the connections that channelz
  // knows.
  "grpc.enable_channelz": 0,
  // Clients reach their cluster directly, also if the environment names a proxy.
  "grpc.enable_http_proxy": 0,
  "grpc.service_config_disable_resolution": 1,
  // A connection that no longer answers is closed after 30 s.
  "grpc.keepalive_time_ms": 20_000,
  "grpc.keepalive_timeout_ms": 10_000,
};

/** Options of a client that carries one session. */
export const sessionOptions: ChannelOptions = {
  ...clientOptions,
  // A session has its own heartbeats.
  "grpc.keepalive_time_ms": -1,
  // grpc-js shares connections between clients of one address. So a new dial could get a stuck connection back.
  "grpc.use_local_subchannel_pool": 1,
  // What fits into the buffer for retries counts as written at once, even without retries. For a peer that does not
  // read, that is up to 1 MiB. Without the buffer, `written` means written.
  "grpc.per_rpc_retry_buffer_size": 0,
  // The caller decides whether to dial again.
  "grpc.enable_retries": 0,
};

export const serverOptions: ChannelOptions = {
  ...common,
  // Finds dead connections that carry no session. Idle sessions pay for these pings too, so they are rare.
  "grpc.keepalive_time_ms": 120_000,
  "grpc.keepalive_timeout_ms": 10_000,
  // This also ends connections that never send anything.
  "grpc.max_connection_idle_ms": 300_000,
  "grpc.max_concurrent_streams": 1024,
};
