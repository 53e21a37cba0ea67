import { create, type DescMessage, toBinary } from "@bufbuild/protobuf";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { below, pick, SeededRandom } from "@coterie/core";
import { AdminService, ConnectRequestSchema, KvService, ReplicaService } from "@coterie/wire";
import { expect, test } from "vitest";
import { Malformed, tolerantDeserializer } from "./codec.ts";

const INPUTS = [KvService, AdminService, ReplicaService].flatMap(({ methods }) =>
  methods.map(({ input }) => input),
);
const UNKNOWN = 999;

const field = (number: number, content: Uint8Array) =>
  new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(content).finish();
const repeated = (bytes: Uint8Array, times: number) => Buffer.alloc(bytes.length * times, bytes);

/** The objects, texts and list items of a decoded message. They are what its time and memory go to. */
function sizeOf(value: unknown): number {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return 0;
  const parts = Object.values(value);
  return parts.reduce((sum, part) => sum + sizeOf(part), Array.isArray(value) ? parts.length : 1);
}

const decode = (schema: DescMessage, bytes: Uint8Array) =>
  tolerantDeserializer(schema)(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));

/** Whether a limit refuses the bytes. That happens before anything is decoded. */
function isRefused(schema: DescMessage, bytes: Uint8Array): boolean {
  const [cpu, { heapUsed }] = [process.cpuUsage(), process.memoryUsage()];
  const decoded = decode(schema, bytes);
  // These caps are far above the cost of counting, and far below that of decoding such a list.
  expect(process.cpuUsage(cpu).user).toBeLessThan(2_000_000);
  expect(process.memoryUsage().heapUsed - heapUsed).toBeLessThan(128 << 20);
  return decoded instanceof Malformed && /items|deep|depth|recursion/.test(decoded.detail);
}

test("no list, at any depth of any request, makes a node build three million items", () => {
  const random = new SeededRandom(1);
  for (let turn = 0; turn < 12; turn++) {
    const schema = pick(random, INPUTS);
    const path: number[] = [];
    let inner: DescMessage | undefined = schema;
    while (inner?.fields.length && below(random, 4) > 0) {
      const next: DescMessage["fields"][number] = pick(random, inner.fields);
      path.push(next.number);
      inner = next.message;
    }
    // The list is split between two levels, so that neither is long by itself.
    const outerTimes = path.length > 1 ? pick(random, [1, 1_000]) : 1;
    const list = repeated(field(path.pop() ?? UNKNOWN, new Uint8Array()), 3_000_000 / outerTimes);
    const once = path.reduceRight((content: Uint8Array, number) => field(number, content), list);
    expect(isRefused(schema, repeated(once, outerTimes)), `${schema.name} ${path}`).toBe(true);
  }
});

test("deep nesting is refused", () => {
  const groups = repeated(new BinaryWriter().tag(UNKNOWN, WireType.StartGroup).finish(), 1e6);
  for (const schema of INPUTS) expect(isRefused(schema, groups), schema.name).toBe(true);
});

test("damaged frames that pass are decoded to no more items than they have bytes", () => {
  const random = new SeededRandom(2);
  const put = { case: "put", value: { bucket: "carts", key: Uint8Array.of(1) } } as const;
  const requests = Array.from({ length: 1_024 }, (_, id) => ({ id, body: put }));
  const frame = toBinary(ConnectRequestSchema, create(ConnectRequestSchema, { requests }));
  expect(isRefused(ConnectRequestSchema, frame)).toBe(false);
  let decoded = 0;
  for (let turn = 0; turn < 100; turn++) {
    const bytes = frame.with(below(random, frame.length), below(random, 256));
    const message = decode(ConnectRequestSchema, bytes);
    if (message instanceof Malformed) continue;
    const size = sizeOf(message);
    expect(size).toBeLessThan(bytes.length);
    decoded++;
  }
  expect(decoded).toBeGreaterThan(20);
});
