import type {
  LinearizableRead,
  Merged,
  Minted,
  ReadResult,
  RefusalReason,
  Refused,
  ScannedRow,
  ScanResult,
  Staged,
} from "@coterie/shard-engine";
import type { FrameReader, FrameWriter } from "./frame.ts";
import { decodeProposal, decodeVoted, encodeProposal, encodeVoted } from "./linearizable-codec.ts";

const REFUSED = 0;
const ROW = 1;
const ROWS = 2;
const MINTED = 3;
const MERGED = 4;
const ACCEPTED = 5;
const COLLECTED = 6;
const VOTED = 7;
const LINEARIZABLE_READ = 8;

const STORED_BEFORE = 1;
const RECOVERING = 2;
const SUPERSEDED = 4;
const ALREADY_SEEN = 8;
const UPDATES = 16;
/** After the merge the row has exactly the versions that were sent, so they are not sent back. */
const AS_SENT = 32;

/** The result of one update is encoded as a `Minted` without a row. */
const NO_ROW = { versions: new Uint8Array(0), recovering: false };

export function encodeReadResult(frame: FrameWriter, result: ReadResult): void {
  if (result.type === "refused") {
    encodeRefused(frame, result);
    return;
  }
  frame.uint8(ROW);
  frame.optionalBlock(result.versions);
  frame.uint8(result.recovering ? 1 : 0);
  frame.uint32(result.epoch);
  frame.era(result.era);
}

export function decodeReadResult(frame: FrameReader): ReadResult {
  if (frame.uint8() === REFUSED) return decodeRefused(frame);
  return {
    type: "row",
    versions: frame.optionalBlock(),
    recovering: frame.uint8() === 1,
    epoch: frame.uint32(),
    era: frame.era(),
  };
}

export function encodeReadLinearizableResult(frame: FrameWriter, result: LinearizableRead): void {
  if (result.type === "refused") {
    encodeRefused(frame, result);
    return;
  }
  frame.uint8(LINEARIZABLE_READ);
  frame.uint32(result.epoch);
  frame.uint8(Number(result.isDormant));
  encodeProposal(frame, result.accepted);
}

export function decodeReadLinearizableResult(frame: FrameReader): LinearizableRead {
  if (frame.uint8() === REFUSED) return decodeRefused(frame);
  const epoch = frame.uint32();
  return { type: "key", epoch, isDormant: frame.uint8() === 1, accepted: decodeProposal(frame) };
}

export function encodeScanResult(frame: FrameWriter, result: ScanResult): void {
  if (result.type === "refused") {
    encodeRefused(frame, result);
    return;
  }
  frame.uint8(ROWS);
  frame.uint32(result.rows.length);
  for (const { rowKey, versions } of result.rows) {
    frame.block(rowKey);
    frame.block(versions);
  }
  frame.uint32(result.suspects);
  frame.optionalBlock(result.next);
  frame.uint8(result.recovering ? 1 : 0);
  frame.uint32(result.epoch);
  frame.era(result.era);
}

export function decodeScanResult(frame: FrameReader): ScanResult {
  if (frame.uint8() === REFUSED) return decodeRefused(frame);
  const rows: ScannedRow[] = [];
  for (let left = frame.uint32(); left > 0; left--) {
    rows.push({ rowKey: frame.block(), versions: frame.block() });
  }
  return {
    type: "rows",
    rows,
    suspects: frame.uint32(),
    next: frame.optionalBlock(),
    recovering: frame.uint8() === 1,
    epoch: frame.uint32(),
    era: frame.era(),
  };
}

/** `sent` are the versions of a merge command. */
export function encodeStaged(
  frame: FrameWriter,
  staged: Staged,
  sent: Uint8Array | undefined,
): void {
  switch (staged.type) {
    case "minted":
      encodeMinted(frame, staged);
      break;
    case "merged":
      encodeMerged(frame, staged, sent);
      break;
    case "accepted":
      frame.uint8(ACCEPTED);
      break;
    case "collected":
      frame.uint8(COLLECTED);
      frame.uint32(staged.deleted);
      frame.uint32(staged.folded);
      frame.uint32(staged.kept);
      break;
    case "voted":
      frame.uint8(VOTED);
      encodeVoted(frame, staged);
      break;
    case "refused":
      encodeRefused(frame, staged);
  }
}

export function decodeStaged(frame: FrameReader, sent: Uint8Array | undefined): Staged {
  switch (frame.uint8()) {
    case MINTED:
      return decodeMinted(frame);
    case MERGED:
      return decodeMerged(frame, sent);
    case COLLECTED:
      return {
        type: "collected",
        deleted: frame.uint32(),
        folded: frame.uint32(),
        kept: frame.uint32(),
      };
    case ACCEPTED:
      return { type: "accepted" };
    case VOTED:
      return decodeVoted(frame);
    default:
      return decodeRefused(frame);
  }
}

function encodeMinted(frame: FrameWriter, minted: Minted): void {
  frame.uint8(MINTED);
  const { wasStoredBefore, recovering, superseded, updates } = minted;
  frame.uint8(
    (wasStoredBefore ? STORED_BEFORE : 0) +
      (recovering ? RECOVERING : 0) +
      (superseded ? SUPERSEDED : 0) +
      (updates ? UPDATES : 0),
  );
  frame.era(minted.era);
  frame.timestamp(minted.timestamp);
  frame.ascii(minted.dot.actor);
  frame.number(minted.dot.counter);
  frame.block(minted.encodedContext);
  frame.operationIds(minted.follows);
  frame.block(minted.versions);
  if (updates === undefined) return;
  frame.uint32(updates.length);
  for (const each of updates) {
    if (each.type === "refused") encodeRefused(frame, each);
    else encodeMinted(frame, { ...each, ...NO_ROW });
  }
}

function encodeMerged(frame: FrameWriter, merged: Merged, sent: Uint8Array | undefined): void {
  const { versions, recovering, wasAlreadySeen } = merged;
  const asSent = sent === versions || (sent !== undefined && Buffer.compare(sent, versions) === 0);
  frame.uint8(MERGED);
  frame.uint8(
    (recovering ? RECOVERING : 0) + (wasAlreadySeen ? ALREADY_SEEN : 0) + (asSent ? AS_SENT : 0),
  );
  frame.era(merged.era);
  if (!asSent) frame.block(versions);
}

function decodeMerged(frame: FrameReader, sent: Uint8Array | undefined): Merged {
  const flags = frame.uint8();
  return {
    type: "merged",
    recovering: (flags & RECOVERING) !== 0,
    wasAlreadySeen: (flags & ALREADY_SEEN) !== 0 || undefined,
    era: frame.era(),
    versions: (flags & AS_SENT) === 0 ? frame.block() : sent!,
  };
}

function decodeMinted(frame: FrameReader): Minted {
  const flags = frame.uint8();
  return {
    type: "minted",
    wasStoredBefore: (flags & STORED_BEFORE) !== 0,
    recovering: (flags & RECOVERING) !== 0,
    superseded: (flags & SUPERSEDED) !== 0 || undefined,
    era: frame.era(),
    timestamp: frame.timestamp(),
    dot: { actor: frame.ascii(16), counter: frame.number() },
    encodedContext: frame.block(),
    follows: frame.operationIds(),
    versions: frame.block(),
    updates:
      (flags & UPDATES) === 0
        ? undefined
        : Array.from({ length: frame.uint32() }, () =>
            frame.uint8() === REFUSED ? decodeRefused(frame) : decodeMinted(frame),
          ),
  };
}

function encodeRefused(frame: FrameWriter, { reason, detail, epoch }: Refused): void {
  frame.uint8(REFUSED);
  frame.text(reason);
  frame.text(detail);
  frame.uint32(epoch);
}

function decodeRefused(frame: FrameReader): Refused {
  const reason = frame.text() as RefusalReason;
  return { type: "refused", reason, detail: frame.text(), epoch: frame.uint32() };
}
