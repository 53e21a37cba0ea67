import { nameOf } from "../words.ts";
import type { ShownCall } from "../world/experiment.ts";
import type { Finding } from "./scene.ts";

interface Timestamp {
  readonly lamport: number;
  /** One counter for each client. */
  readonly vector: readonly number[];
}

/**
 * The logical clocks of the calls of one key. Clients are the processes, and calls are their events. A put sends a
 * message, and a get receives that of the latest put of each value that it returns.
 */
function timestampCalls(
  calls: readonly ShownCall[],
  clients: readonly string[],
): Map<ShownCall, Timestamp> {
  const atMs = ({ kind, beganMs, endMs = beganMs }: ShownCall) =>
    kind === "get" ? endMs : beganMs;
  const timestamps = new Map<ShownCall, Timestamp>();
  const ofClient = new Map<string, Timestamp>();
  const ofValue = new Map<string, Timestamp>();
  for (const call of calls.toSorted((a, b) => atMs(a) - atMs(b))) {
    const { client, value, told } = call;
    const read = told !== undefined && "values" in told ? told.values : [];
    const known = [ofClient.get(client), ...read.map((each) => ofValue.get(each))];
    const highest = (counter: (timestamp: Timestamp) => number) =>
      Math.max(...known.map((timestamp) => (timestamp === undefined ? 0 : counter(timestamp))));
    const timestamp = {
      lamport: highest(({ lamport }) => lamport) + 1,
      vector: clients.map((id, at) => highest(({ vector }) => vector[at]!) + Number(id === client)),
    };
    timestamps.set(call, timestamp);
    ofClient.set(client, timestamp);
    if (value !== undefined) ofValue.set(value, timestamp);
  }
  return timestamps;
}

/** What Lamport clocks and vector clocks say about two writes of one key, which are among `calls`. */
export function compareLogicalClocks(
  calls: readonly ShownCall[],
  a: ShownCall,
  b: ShownCall,
): Finding[] {
  const ofKey = calls.filter(({ key }) => key === a.key);
  const clients = [...new Set(ofKey.map(({ client }) => client))].sort();
  const timestamps = timestampCalls(ofKey, clients);
  const describe = (call: ShownCall) => ({
    ...timestamps.get(call)!,
    name: `${nameOf(call.client)}’s write`,
  });
  const [x, y] = [describe(a), describe(b)];
  const isTie = x.lamport === y.lamport;
  const [first, last] = (isTie ? a.client < b.client : x.lamport < y.lamport) ? [x, y] : [y, x];
  // No-break spaces keep a vector on one line.
  const counters = ({ vector }: Timestamp) =>
    clients.map((id, at) => `${nameOf(id)}\u00a0${vector[at]}`).join(",\u00a0");
  const verdict = first.vector.every((counter, at) => counter <= last.vector[at]!)
    ? `No counter is lower in ${last.name}, so its writer knew of the other write.`
    : "Each is ahead in one counter, so the writes are concurrent: neither writer knew of the other write.";
  return [
    {
      subject: "Lamport clock",
      text: `Would counting help? Each person counts their reads and writes, and a reader first catches up with the writer’s count. ${first.name} gets ${first.lamport}, and ${last.name} gets ${last.lamport}. So ${last.name} is “last”${isTie ? ", by the order of the names" : ""}. This clock puts any two writes in order, even if neither writer knew of the other.`,
    },
    {
      subject: "Vector clock",
      text: `This clock has one counter for each person. ${first.name} gets [${counters(first)}], and ${last.name} gets [${counters(last)}]. ${verdict}`,
    },
  ];
}
