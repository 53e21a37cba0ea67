import { once } from "node:events";
import type { OutgoingHttpHeaders, ServerResponse } from "node:http";
import type { Answer, ServerEvent } from "./endpoint.ts";
import type { Problem } from "./problem.ts";
import type { WaitingAnswers } from "./waiting-answers.ts";

/** Proxies end a silent response, and only a write shows that a client has vanished. */
const HEARTBEAT_MS = 15_000;
/**
 * The headers wait this long for the first event, so that a wrong request gets its status. They go out without one
 * if the cluster is away, because `EventSource` never returns after an error status.
 */
const FIRST_EVENT_MS = 2_000;
const RECONNECT_MS = 1_000;

const HEADERS = {
  // Without the charset, Python's `requests` reads Latin-1.
  "content-type": "text/event-stream; charset=utf-8",
  // A proxy that buffers or compresses would hold events back.
  "cache-control": "no-store, no-transform",
  "x-accel-buffering": "no",
  // The client must not come back on this connection if the gateway stops.
  connection: "close",
};
/** Python's `requests` ends a line at these characters too. In JSON they can stand only in strings. */
const LIKE_LINE_END = /[\u0085\u2028\u2029]/g;

interface Stream {
  readonly response: ServerResponse;
  readonly headers: OutgoingHttpHeaders;
  /** Aborts when the client leaves or the gateway stops. */
  readonly signal: AbortSignal;
  readonly answers: WaitingAnswers;
  readonly problemOf: (error: unknown) => Problem;
}

/**
 * Sends server-sent events. It asks for the next event only when the client has taken the last one, so a slow reader
 * holds one event and no queue. Rejects with the error of the events if nothing was sent yet.
 */
export async function sendEvents(
  events: AsyncIterable<ServerEvent>,
  { response, headers, signal, answers, problemOf }: Stream,
): Promise<void> {
  const write = (text: string): boolean => {
    if (response.headersSent) return response.write(text);
    response.writeHead(200, { ...headers, ...HEADERS });
    return response.write(`retry: ${RECONNECT_MS}\n\n${text}`);
  };
  const beat = (): void => void (response.writableNeedDrain || write(":\n\n"));
  const timers = [setTimeout(beat, FIRST_EVENT_MS), setInterval(beat, HEARTBEAT_MS)];
  try {
    for await (const { id, data } of events) {
      clearTimeout(timers[0]);
      const text = data === undefined ? `id: ${id}\n\n` : `id: ${id}\n${dataOf(data)}`;
      answers.hold(response, Buffer.byteLength(text), true);
      if (!write(text)) await once(response, "drain", { signal });
      answers.release(response);
    }
  } catch (error) {
    if (!signal.aborted && !response.headersSent) throw error;
    // The status is out already. A body without its end lets curl and other clients fail.
    if (!signal.aborted)
      return void response.write(eventOf(problemOf(error)), () => response.destroy());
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

/** A stream that ends at once. An `EventSource` comes back after that, but never after an error status. */
export function streamOf(problem: Problem): Answer {
  return { headers: HEADERS, body: `retry: ${RECONNECT_MS}\n\n${eventOf(problem)}` };
}

function eventOf({ json }: Problem): string {
  return `event: problem\n${dataOf(json)}`;
}

function dataOf(json: string): string {
  const escaped = (found: string): string =>
    `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `data: ${json.replace(LIKE_LINE_END, escaped)}\n\n`;
}
