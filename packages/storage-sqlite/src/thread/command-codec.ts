import { deserialize, serialize } from "node:v8";
import type {
  BucketRules,
  KeepHintCommand,
  MergeCommand,
  MintCommand,
  ReadCommand,
  ReadLinearizableCommand,
  ScanCommand,
  WriteCommand,
} from "@coterie/shard-engine";
import { contentFlags, type PageCommand, readContent, writeContent } from "@coterie/shard-engine";
import type { FrameReader, FrameWriter } from "./frame.ts";
import { decodeLinearizableCommand, encodeLinearizableCommand } from "./linearizable-codec.ts";

/** A command on its way to the shard's thread. */
export type Command =
  | { readonly type: "read"; readonly read: ReadCommand }
  | { readonly type: "scan"; readonly scan: ScanCommand }
  | { readonly type: "readLinearizableKey"; readonly read: ReadLinearizableCommand }
  | WriteCommand;

const READ = 0;
const SCAN = 1;
const MINT = 2;
const MERGE = 3;
/** A merge with `mayRestamp`. */
const MERGE_OR_RESTAMP = 4;
const KEEP_HINT = 5;
const DROP_HINT = 6;
const DROP_ROW = 7;
const LINEARIZABLE = 8;
const READ_LINEARIZABLE = 9;
/** Any other write. Only commands that come once for each row are worth a codec of their own. */
const SERIALIZED = 10;
const PAGE = 11;

/** Flags of a read or scan. */
const CAUSALITY = 1;
const AS_FALLBACK = 2;
const OF_LEAVES = 4;

/** Flags of a mint. */
const UPDATE = 1;
const RESTAMP = 2;
const FURTHER_UPDATES = 4;
const TOUCH = 8;
const MINT_AS_FALLBACK = 16;

/** Flags of what differs between the updates of a mint. */
const STAMPED = 1;
const RETRY = 2;
const BEGUN = 4;

const MODES: readonly BucketRules["mode"][] = ["siblings", "lww", "types"];

export function encodeReadCommand(frame: FrameWriter, command: ReadCommand): void {
  frame.uint8(READ);
  encodeRowFields(frame, command);
  frame.uint8(
    (command.want === "causality" ? CAUSALITY : 0) + (command.asFallback ? AS_FALLBACK : 0),
  );
}

export function encodeScanCommand(frame: FrameWriter, command: ScanCommand): void {
  frame.uint8(SCAN);
  frame.uint32(command.epoch);
  frame.uint32(command.partition);
  frame.optionalBlock(command.from);
  frame.uint32(command.limit);
  const { leaves } = command;
  frame.uint8((command.want === "causality" ? CAUSALITY : 0) + (leaves ? OF_LEAVES : 0));
  if (leaves === undefined) return;
  frame.uint32(leaves.n);
  frame.uint32(leaves.from);
  frame.uint32(leaves.to);
}

export function encodeReadLinearizableCommand(
  frame: FrameWriter,
  command: ReadLinearizableCommand,
): void {
  frame.uint8(READ_LINEARIZABLE);
  frame.uint32(command.epoch);
  frame.block(command.rowKey);
  frame.uint8(command.n);
  frame.uint8(command.want === "ballot" ? 1 : 0);
}

export function encodeWriteCommand(frame: FrameWriter, command: WriteCommand): void {
  switch (command.type) {
    case "mint":
      encodeMint(frame, command);
      break;
    case "merge":
      encodeMerge(frame, command.mayRestamp ? MERGE_OR_RESTAMP : MERGE, command);
      break;
    case "page":
      frame.uint8(PAGE);
      frame.uint32(command.writes.length);
      for (const write of command.writes) encodeWriteCommand(frame, write);
      break;
    case "keepHint":
      encodeMerge(frame, KEEP_HINT, command);
      frame.text(command.intendedFor);
      break;
    case "dropHint":
      frame.uint8(DROP_HINT);
      frame.block(command.rowKey);
      frame.block(command.versions);
      frame.text(command.stillFor ?? "");
      break;
    case "dropRow":
      frame.uint8(DROP_ROW);
      frame.uint32(command.epoch);
      frame.block(command.rowKey);
      frame.uint8(command.n);
      frame.uint8(command.ofDroppedBucket ? 1 : 0);
      break;
    case "linearizable":
      frame.uint8(LINEARIZABLE);
      encodeLinearizableCommand(frame, command);
      break;
    default:
      frame.uint8(SERIALIZED);
      frame.block(serialize(command));
  }
}

export function decodeCommand(frame: FrameReader): Command {
  switch (frame.uint8()) {
    case READ:
      return { type: "read", read: decodeReadCommand(frame) };
    case SCAN:
      return { type: "scan", scan: decodeScanCommand(frame) };
    case MINT:
      return decodeMint(frame);
    case MERGE:
      return decodeMerge(frame, undefined);
    case MERGE_OR_RESTAMP:
      return decodeMerge(frame, true);
    case PAGE: {
      const writes = Array.from({ length: frame.uint32() }, () => decodeCommand(frame));
      return { type: "page", writes: writes as PageCommand["writes"] };
    }
    case KEEP_HINT:
      return decodeKeepHint(frame);
    case DROP_HINT:
      return decodeDropHint(frame);
    case DROP_ROW:
      return {
        type: "dropRow",
        epoch: frame.uint32(),
        rowKey: frame.block(),
        n: frame.uint8(),
        ...(frame.uint8() === 1 && { ofDroppedBucket: true }),
      };
    case SERIALIZED:
      // From a copy, because the command's bytes are views of it, and the frame is used again.
      return deserialize(frame.block().slice());
    case LINEARIZABLE:
      return decodeLinearizableCommand(frame);
    case READ_LINEARIZABLE: {
      const [epoch, rowKey, n] = [frame.uint32(), frame.block(), frame.uint8()];
      const want = frame.uint8() === 1 ? "ballot" : "state";
      return { type: "readLinearizableKey", read: { epoch, rowKey, n, want } };
    }
    default:
      throw new Error("a shard's thread got a command that it does not know");
  }
}

type RowFields = Pick<ReadCommand, "epoch" | "rowKey" | "bucket">;

function encodeRowFields(frame: FrameWriter, { epoch, rowKey, bucket }: RowFields): void {
  frame.uint32(epoch);
  frame.block(rowKey);
  frame.uint32(bucket.n);
  frame.uint8(MODES.indexOf(bucket.mode));
}

function decodeRowFields(frame: FrameReader): RowFields {
  return {
    epoch: frame.uint32(),
    rowKey: frame.block(),
    bucket: { n: frame.uint32(), mode: MODES[frame.uint8()]! },
  };
}

function encodeMint(frame: FrameWriter, command: MintCommand): void {
  const { restamp, furtherUpdates } = command;
  frame.uint8(MINT);
  encodeRowFields(frame, command);
  encodeUpdate(frame, command);
  frame.uint8(contentFlags(command));
  writeContent(frame, command);
  frame.uint8(
    (command.isUpdate ? UPDATE : 0) +
      (command.isTouch ? TOUCH : 0) +
      (furtherUpdates === undefined ? 0 : FURTHER_UPDATES) +
      (restamp === undefined ? 0 : RESTAMP) +
      (command.asFallback ? MINT_AS_FALLBACK : 0),
  );
  frame.number(command.clusterMs ?? Number.NaN);
  frame.number(command.nowMs ?? Number.NaN);
  frame.era(command.era);
  if (restamp !== undefined) {
    frame.timestamp(restamp.above);
    frame.uint8(restamp.isAcknowledged ? 1 : 0);
  }
  if (furtherUpdates === undefined) return;
  frame.uint32(furtherUpdates.length);
  for (const update of furtherUpdates) encodeUpdate(frame, update);
}

type Update = NonNullable<MintCommand["furtherUpdates"]>[number];

function encodeUpdate(frame: FrameWriter, update: Update): void {
  const { contextTimestamp, begunAtMs, retry } = update;
  frame.uint8(
    (contextTimestamp === undefined ? 0 : STAMPED) +
      (retry ? RETRY : 0) +
      (begunAtMs === undefined ? 0 : BEGUN),
  );
  if (begunAtMs !== undefined) frame.number(begunAtMs);
  if (contextTimestamp !== undefined) frame.timestamp(contextTimestamp);
  frame.ascii(update.operationId);
  frame.operationIds(update.follows);
  frame.block(update.encodedContext);
  frame.block(update.value);
}

function decodeUpdate(frame: FrameReader): Update {
  const flags = frame.uint8();
  return {
    retry: (flags & RETRY) !== 0,
    begunAtMs: (flags & BEGUN) === 0 ? undefined : frame.number(),
    contextTimestamp: (flags & STAMPED) === 0 ? undefined : frame.timestamp(),
    operationId: frame.ascii(32),
    follows: frame.operationIds(),
    encodedContext: frame.block(),
    value: frame.block(),
  };
}

/** One literal without a spread, so that all mints have one shape (docs/decisions/0024). */
function decodeMint(frame: FrameReader): MintCommand {
  const { epoch, rowKey, bucket } = decodeRowFields(frame);
  const {
    retry,
    begunAtMs,
    contextTimestamp,
    operationId,
    follows,
    encodedContext: context,
    value,
  } = decodeUpdate(frame);
  const { tombstone, encoding, expiresAtMs } = readContent(frame, frame.uint8());
  const flags = frame.uint8();
  const clusterMs = frame.number();
  const nowMs = frame.number();
  return {
    type: "mint",
    epoch,
    rowKey,
    bucket,
    retry,
    begunAtMs,
    contextTimestamp,
    operationId,
    follows,
    encodedContext: context,
    value,
    tombstone,
    encoding: encoding as MintCommand["encoding"],
    expiresAtMs,
    clusterMs: Number.isNaN(clusterMs) ? undefined : clusterMs,
    nowMs: Number.isNaN(nowMs) ? undefined : nowMs,
    asFallback: (flags & MINT_AS_FALLBACK) !== 0 || undefined,
    isUpdate: (flags & UPDATE) !== 0 || undefined,
    isTouch: (flags & TOUCH) !== 0 || undefined,
    era: frame.era(),
    restamp:
      (flags & RESTAMP) === 0
        ? undefined
        : { above: frame.timestamp(), isAcknowledged: frame.uint8() === 1 },
    furtherUpdates:
      (flags & FURTHER_UPDATES) === 0
        ? undefined
        : Array.from({ length: frame.uint32() }, () => decodeUpdate(frame)),
  };
}

function encodeMerge(frame: FrameWriter, kind: number, command: Omit<MergeCommand, "type">): void {
  frame.uint8(kind);
  encodeRowFields(frame, command);
  frame.era(command.era);
  frame.block(command.versions);
}

function decodeMerge(frame: FrameReader, mayRestamp: true | undefined): MergeCommand {
  const { epoch, rowKey, bucket } = decodeRowFields(frame);
  const era = frame.era();
  return { type: "merge", epoch, rowKey, bucket, era, versions: frame.block(), mayRestamp };
}

function decodeKeepHint(frame: FrameReader): KeepHintCommand {
  const { epoch, rowKey, bucket, era, versions } = decodeMerge(frame, undefined);
  return { type: "keepHint", epoch, rowKey, bucket, era, versions, intendedFor: frame.text() };
}

function decodeDropHint(frame: FrameReader): WriteCommand {
  const [rowKey, versions, stillFor] = [frame.block(), frame.block(), frame.text()];
  return { type: "dropHint", rowKey, versions, ...(stillFor !== "" && { stillFor }) };
}

function decodeReadCommand(frame: FrameReader): ReadCommand {
  const { epoch, rowKey, bucket } = decodeRowFields(frame);
  const flags = frame.uint8();
  const want = (flags & CAUSALITY) === 0 ? "versions" : "causality";
  return { epoch, rowKey, bucket, want, asFallback: (flags & AS_FALLBACK) !== 0 };
}

function decodeScanCommand(frame: FrameReader): ScanCommand {
  const slice = {
    epoch: frame.uint32(),
    partition: frame.uint32(),
    from: frame.optionalBlock(),
    limit: frame.uint32(),
  };
  const flags = frame.uint8();
  const want = (flags & CAUSALITY) === 0 ? "versions" : "causality";
  if ((flags & OF_LEAVES) === 0) return { ...slice, want };
  const leaves = { n: frame.uint32(), from: frame.uint32(), to: frame.uint32() };
  return { ...slice, want, leaves };
}
