import { once } from "node:events";
import type { OutgoingHttpHeaders, ServerResponse } from "node:http";
import type { ServerEvent } from "./endpoint.ts";
import type { Problem } from "./problem.ts";

/** Proxies end a silent response, and only a write shows that a client has vanished. */
const HEARTBEAT_MS = 15_000;
/**
 * The headers wait this long for the first event, so that a wrong request gets its status. They go out without one
 * if the cluster is away, because `EventSource` never returns after an error status.
 */
const FIRST_EVENT_MS = 2_000;
const RECONNECT_MS = 1_000;

interface Stream {
  readonly response: ServerResponse;
  readonly headers: OutgoingHttpHeaders;
  /** Aborts when the client leaves or the gateway stops. */
  readonly signal: AbortSignal;
  readonly problemOf: (error: unknown) => Problem;
}

/**
 * Sends server-sent events. It asks for the next event only when the client has taken the last one, so a slow reader
 * holds one event and no queue. Rejects with the error of the events if nothing was sent yet.
 */
export async function sendEvents(
  events: AsyncIterable<ServerEvent>,
  { response, headers, signal, problemOf }: Stream,
): Promise<void> {
  const write = (text: string): boolean => {
    if (response.headersSent) return response.write(text);
    response.writeHead(200, {
      ...headers,
      "content-type": "text/event-stream",
      "x-accel-buffering": "no",
    });
    return response.write(`retry: ${RECONNECT_MS}\n\n${text}`);
  };
  const beat = (): void => void (response.writableNeedDrain || write(":\n\n"));
  const timers = [setTimeout(beat, FIRST_EVENT_MS), setInterval(beat, HEARTBEAT_MS)];
  try {
    for await (const { id, data } of events) {
      clearTimeout(timers[0]);
      const hasRoom = write(data === undefined ? `id: ${id}\n\n` : `id: ${id}\ndata: ${data}\n\n`);
      if (!hasRoom) await once(response, "drain", { signal });
    }
  } catch (error) {
    if (!signal.aborted && !response.headersSent) throw error;
    if (!signal.aborted) write(`event: problem\ndata: ${problemOf(error).json}\n\n`);
  } finally {
    for (const timer of timers) clearTimeout(timer);
  }
  // A reader that has stalled must not hold up a gateway that stops. Clients discard half an event.
  if (response.writableNeedDrain && signal.aborted) response.destroy();
  else if (!response.destroyed) {
    write(":\n\n");
    response.end();
  }
}
