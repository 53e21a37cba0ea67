import type {
  LinearizableRead,
  MintCommand,
  ReadCommand,
  ReadLinearizableCommand,
  ReadResult,
  Refused,
  ScanCommand,
  ScanResult,
  Staged,
  WriteCommand,
} from "@coterie/shard-engine";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import * as commands from "../src/thread/command-codec.ts";
import { FrameReader, FrameWriter } from "../src/thread/frame.ts";
import * as results from "../src/thread/result-codec.ts";

const bytes = fc.uint8Array({ maxLength: 100 });
const epoch = fc.nat(2 ** 32 - 1);
const optional = <T>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(arbitrary, { nil: undefined });
const hex = (length: number): fc.Arbitrary<string> =>
  fc.string({ unit: fc.constantFrom(..."0123456789abcdef"), minLength: length, maxLength: length });
const timestamp = fc.record({ wallMs: fc.nat(2 ** 48 - 1), logical: fc.nat(65_535) });
const want = fc.constantFrom("versions" as const, "causality" as const);
const bucket = fc.record({
  n: fc.integer({ min: 1, max: 9 }),
  mode: fc.constantFrom("siblings" as const, "lww" as const, "types" as const),
});
const onRow = { epoch, rowKey: bytes, bucket };
const era = optional(
  fc.record({ swept: fc.integer({ min: 1, max: 2 ** 53 - 1 }), lastClosed: fc.maxSafeNat() }),
);

/** One arbitrary for each field, optional ones included: a new field does not compile before it has one. */
type Fields<T> = { readonly [Key in keyof Required<T>]: fc.Arbitrary<T[Key]> };
const whole = <T extends object>(fields: Fields<T>): fc.Arbitrary<T> =>
  fc.record(fields) as unknown as fc.Arbitrary<T>;
type Command<Type> = Extract<WriteCommand, { type: Type }>;
type Result<Type> = Extract<Staged, { type: Type }>;

const put = whole<MintCommand>({
  type: fc.constant("mint"),
  ...onRow,
  encodedContext: bytes,
  contextTimestamp: optional(timestamp),
  follows: fc.array(hex(32), { maxLength: 16 }),
  retry: fc.boolean(),
  operationId: hex(32),
  begunAtMs: optional(fc.maxSafeNat()),
  clusterMs: optional(fc.maxSafeNat()),
  nowMs: optional(fc.maxSafeNat()),
  restamp: optional(fc.record({ above: timestamp, isAcknowledged: fc.boolean() })),
  isUpdate: fc.constant(undefined),
  isTouch: optional(fc.constant(true)),
  furtherUpdates: optional(
    fc.array(
      whole<NonNullable<MintCommand["furtherUpdates"]>[number]>({
        value: bytes,
        encodedContext: bytes,
        contextTimestamp: optional(timestamp),
        follows: fc.array(hex(32), { maxLength: 2 }),
        operationId: hex(32),
        retry: fc.boolean(),
        begunAtMs: optional(fc.maxSafeNat()),
      }),
      { maxLength: 3 },
    ),
  ),
  tombstone: fc.boolean(),
  encoding: fc.constantFrom("bytes", "utf8", "json"),
  expiresAtMs: optional(fc.maxSafeNat()),
  value: bytes,
  era,
  asFallback: optional(fc.constant(true)),
});
const update = put.map((each): MintCommand => ({ ...each, encoding: "bytes", isUpdate: true }));
const ballot = fc.record({ counter: fc.maxSafeNat(), proposer: fc.string() });
const proposal = optional(fc.record({ ballot, state: bytes }));
const onLinearizableKey = { epoch, rowKey: bytes, n: fc.integer({ min: 1, max: 9 }) };
const write: fc.Arbitrary<WriteCommand> = fc.oneof(
  put,
  update,
  whole<Command<"linearizable">>({
    type: fc.constant("linearizable"),
    step: fc.constantFrom("prepare", "accept", "copy", "drop", "forget"),
    ...onLinearizableKey,
    ballot,
    state: bytes,
    agreedIn: epoch,
  }),
  whole<Command<"clearLinearizableKeys">>({
    type: fc.constant("clearLinearizableKeys"),
    epoch,
    partition: fc.nat(65_535),
    which: fc.constantFrom("damaged", "leftover"),
  }),
  whole<Command<"leaseJournal">>({
    type: fc.constant("leaseJournal"),
    follower: fc.string(),
    linearizable: fc.boolean(),
    leaseMs: fc.nat(),
    inPlaceOf: fc.array(fc.nat()),
    refill: fc.boolean(),
  }),
  whole<Command<"maintainJournals">>({ type: fc.constant("maintainJournals"), tick: fc.boolean() }),
  whole<Command<"noteDroppedKeys">>({
    type: fc.constant("noteDroppedKeys"),
    partition: fc.nat(65_535),
    before: epoch,
  }),
  whole<Command<"merge">>({
    type: fc.constant("merge"),
    ...onRow,
    versions: bytes,
    era,
    mayRestamp: optional(fc.constant(true)),
  }),
  whole<Command<"keepHint">>({
    type: fc.constant("keepHint"),
    ...onRow,
    versions: bytes,
    era,
    intendedFor: fc.string(),
  }),
  whole<Command<"dropHint">>({
    type: fc.constant("dropHint"),
    rowKey: bytes,
    versions: bytes,
    stillFor: optional(fc.string({ minLength: 1 })),
  }),
  whole<Command<"dropRow">>({
    type: fc.constant("dropRow"),
    ...{ epoch, rowKey: bytes, n: fc.nat(255) },
    ofDroppedBucket: optional(fc.constant(true)),
  }),
  whole<Command<"installRing">>({
    type: fc.constant("installRing"),
    self: fc.string(),
    record: bytes,
  }),
  whole<Command<"putMeta">>({
    type: fc.constant("putMeta"),
    key: fc.string(),
    value: optional(bytes),
  }),
  whole<Command<"setRecovering">>({
    type: fc.constant("setRecovering"),
    partition: fc.oneof(fc.constant("all" as const), fc.nat(65_535)),
    recovering: fc.boolean(),
    mark: fc.nat(),
    isSkipped: optional(fc.constant(true)),
  }),
  whole<Command<"dropDamaged">>({ type: fc.constant("dropDamaged"), partition: fc.nat(65_535) }),
  whole<Command<"setRecoveryEpoch">>({
    type: fc.constant("setRecoveryEpoch"),
    epoch: fc.nat(),
    mark: fc.nat(),
  }),
  whole<Command<"sweep">>({
    type: fc.constant("sweep"),
    epoch,
    partition: fc.nat(65_535),
    roundId: hex(16),
    roundNumber: epoch,
    lastClosed: epoch,
    actorAtVote: optional(hex(16)),
  }),
  whole<Command<"close">>({
    type: fc.constant("close"),
    epoch,
    partition: fc.nat(65_535),
    roundId: hex(16),
  }),
  whole<Command<"delete">>({
    type: fc.constant("delete"),
    epoch,
    partition: fc.nat(65_535),
    roundId: hex(16),
    rows: fc.array(fc.record({ rowKey: bytes, causality: bytes, folded: optional(bytes) })),
  }),
  whole<Command<"adoptEra">>({
    type: fc.constant("adoptEra"),
    partition: fc.nat(65_535),
    swept: epoch,
    lastClosed: epoch,
    gainedIn: optional(fc.integer({ min: 1, max: 65_535 })),
  }),
);
const read: fc.Arbitrary<ReadCommand> = fc.record({ ...onRow, want, asFallback: fc.boolean() });
const slice = {
  epoch,
  partition: fc.nat(65_535),
  from: optional(bytes),
  limit: fc.nat(1000),
  want,
};
const leaves = fc.record({ n: fc.nat(9), from: fc.nat(4096), to: fc.nat(4096) });
const scan: fc.Arbitrary<ScanCommand> = fc.oneof(fc.record(slice), fc.record({ ...slice, leaves }));

const refused: fc.Arbitrary<Refused> = fc.record({
  type: fc.constant("refused"),
  reason: fc.constantFrom("epoch", "storage", "drift"),
  detail: fc.string(),
  epoch,
});
const staged: fc.Arbitrary<Staged> = fc.oneof(
  refused,
  whole<Result<"voted">>({
    type: fc.constant("voted"),
    reply: fc.oneof(
      fc.record({
        type: fc.constant("promise" as const),
        accepted: proposal,
        droppedBefore: optional(fc.integer({ min: 1, max: 2 ** 32 - 1 })),
      }),
      fc.constant({ type: "accepted" as const }),
      fc.record({ type: fc.constant("outvoted" as const), promised: ballot }),
    ),
  }),
  fc.constant({ type: "accepted" as const }),
  whole<Result<"collected">>({
    type: fc.constant("collected"),
    deleted: epoch,
    folded: epoch,
    kept: epoch,
  }),
  whole<Result<"merged">>({
    type: fc.constant("merged"),
    versions: bytes,
    recovering: fc.boolean(),
    era,
    wasAlreadySeen: fc.constantFrom(true as const, undefined),
  }),
  whole<Result<"minted">>({
    type: fc.constant("minted"),
    versions: bytes,
    encodedContext: bytes,
    follows: fc.array(hex(32), { maxLength: 16 }),
    timestamp,
    dot: fc.record({ actor: hex(16), counter: fc.maxSafeNat() }),
    wasStoredBefore: fc.boolean(),
    superseded: fc.constantFrom(true as const, undefined),
    updates: optional(
      fc.array(
        fc.oneof(
          refused,
          fc.record({
            type: fc.constant("minted" as const),
            versions: fc.constant(new Uint8Array(0)),
            recovering: fc.constant(false),
            encodedContext: bytes,
            follows: fc.array(hex(32), { maxLength: 2 }),
            timestamp,
            dot: fc.record({ actor: hex(16), counter: fc.maxSafeNat() }),
            wasStoredBefore: fc.boolean(),
            superseded: fc.constantFrom(true as const, undefined),
          }),
        ),
        { maxLength: 3 },
      ),
    ),
    recovering: fc.boolean(),
    era,
  }),
);
const readResult: fc.Arbitrary<ReadResult> = fc.oneof(
  refused,
  fc.record({
    type: fc.constant("row" as const),
    versions: optional(bytes),
    recovering: fc.boolean(),
    epoch,
    era,
  }),
);
const readLinearizableKey: fc.Arbitrary<ReadLinearizableCommand> = fc.record({
  ...onLinearizableKey,
  want: fc.constantFrom("state", "ballot"),
});
const linearizableRead: fc.Arbitrary<LinearizableRead> = fc.oneof(
  refused,
  fc.record({
    type: fc.constant("key" as const),
    accepted: proposal,
    isDormant: fc.boolean(),
    epoch,
  }),
);
const scanResult: fc.Arbitrary<ScanResult> = fc.oneof(
  refused,
  fc.record({
    type: fc.constant("rows" as const),
    rows: fc.array(fc.record({ rowKey: bytes, versions: bytes }), { maxLength: 5 }),
    suspects: fc.nat(100),
    next: optional(bytes),
    recovering: fc.boolean(),
    epoch,
    era,
  }),
);

/** Writes several values into one frame, which is too small at first, and expects each of them back unchanged. */
async function comesBack<T>(
  arbitrary: fc.Arbitrary<T>,
  writeTo: (frame: FrameWriter, each: T) => void,
  readFrom: (frame: FrameReader, index: number, all: readonly T[]) => unknown,
): Promise<void> {
  await fc.assert(
    fc.property(fc.array(arbitrary, { maxLength: 5 }), (all) => {
      const frame = new FrameWriter(new ArrayBuffer(4));
      for (const each of all) writeTo(frame, each);
      const reader = new FrameReader(frame.buffer);
      expect(all.map((_, i) => readFrom(reader, i, all))).toEqual(all);
    }),
    { numRuns: 100 },
  );
}

describe("between the event loop and a shard's thread", () => {
  test("every write comes through", async () => {
    await comesBack(write, commands.encodeWriteCommand, commands.decodeCommand);
  });

  test("every read and scan comes through", async () => {
    await comesBack(read, commands.encodeReadCommand, (frame) => {
      const command = commands.decodeCommand(frame);
      return command.type === "read" && command.read;
    });
    await comesBack(readLinearizableKey, commands.encodeReadLinearizableCommand, (frame) => {
      const command = commands.decodeCommand(frame);
      return command.type === "readLinearizableKey" && command.read;
    });
    await comesBack(scan, commands.encodeScanCommand, (frame) => {
      const command = commands.decodeCommand(frame);
      return command.type === "scan" && command.scan;
    });
  });

  test("every result comes back", async () => {
    await comesBack(readResult, results.encodeReadResult, results.decodeReadResult);
    await comesBack(
      linearizableRead,
      results.encodeReadLinearizableResult,
      results.decodeReadLinearizableResult,
    );
    await comesBack(scanResult, results.encodeScanResult, results.decodeScanResult);
    await comesBack(
      staged,
      (frame, each) => results.encodeStaged(frame, each, undefined),
      (frame) => results.decodeStaged(frame, undefined),
    );
  });

  test("a merge that left exactly what was sent does not travel back", () => {
    const sent = Uint8Array.of(1, 2, 3);
    const merged: Staged = { type: "merged", versions: sent.slice(), recovering: true };
    const frame = new FrameWriter(new ArrayBuffer(16));
    results.encodeStaged(frame, merged, sent);
    expect(frame.length).toBe(3);
    expect(results.decodeStaged(new FrameReader(frame.buffer), sent)).toEqual(merged);
  });
});
