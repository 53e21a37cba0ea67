import type { MergeCommand, WriteCommand } from "@coterie/shard-engine";
import type { FrameReader, FrameWriter } from "./frame.ts";

type Era = NonNullable<MergeCommand["era"]>;

/** The commands of collection rounds. */
export type CollectionCommand = Extract<
  WriteCommand,
  { readonly type: "sweepPartition" | "closeRound" | "collectRows" | "adoptEra" }
>;

const SWEEP = 0;
const COLLECT = 1;
const ADOPT = 2;
const CLOSE = 3;

const NO_ERA: { readonly era?: Era } = {};

/** Writes the first era as two zeros. A missing era is the same. */
export function encodeEra(frame: FrameWriter, era: Era | undefined): void {
  frame.uint32(era?.swept ?? 0);
  frame.uint32(era?.collected ?? 0);
}

export function decodeEra(frame: FrameReader): { readonly era?: Era } {
  const swept = frame.uint32();
  const collected = frame.uint32();
  return swept === 0 && collected === 0 ? NO_ERA : { era: { swept, collected } };
}

export function encodeCollection(frame: FrameWriter, command: CollectionCommand): void {
  switch (command.type) {
    case "sweepPartition":
      frame.uint8(SWEEP);
      frame.uint32(command.epoch);
      frame.uint32(command.partition);
      frame.ascii(command.round);
      frame.uint32(command.swept);
      frame.uint32(command.collected);
      frame.text(command.actor ?? "");
      break;
    case "closeRound":
      frame.uint8(CLOSE);
      frame.uint32(command.epoch);
      frame.uint32(command.partition);
      frame.ascii(command.round);
      break;
    case "collectRows":
      frame.uint8(COLLECT);
      frame.uint32(command.epoch);
      frame.uint32(command.partition);
      frame.ascii(command.round);
      frame.uint32(command.rows.length);
      for (const { row, causality, folded } of command.rows) {
        frame.block(row);
        frame.block(causality);
        frame.optionalBlock(folded);
      }
      break;
    case "adoptEra":
      frame.uint8(ADOPT);
      frame.uint32(command.partition);
      frame.uint32(command.swept);
      frame.uint32(command.collected);
      // 0 stands for none, because no ring has epoch 0.
      frame.uint32(command.gainedIn ?? 0);
  }
}

export function decodeCollection(frame: FrameReader): CollectionCommand {
  const type = frame.uint8();
  if (type === ADOPT) {
    const [partition, swept, collected] = [frame.uint32(), frame.uint32(), frame.uint32()];
    const gainedIn = frame.uint32();
    const told = { type: "adoptEra", partition, swept, collected } as const;
    return gainedIn === 0 ? told : { ...told, gainedIn };
  }
  const epoch = frame.uint32();
  const partition = frame.uint32();
  const round = frame.ascii(16);
  if (type === SWEEP) {
    const swept = frame.uint32();
    const sweep = { epoch, partition, round, swept, collected: frame.uint32() };
    const actor = frame.text();
    return { type: "sweepPartition", ...sweep, ...(actor === "" ? {} : { actor }) };
  }
  if (type === CLOSE) return { type: "closeRound", epoch, partition, round };
  const rows = Array.from({ length: frame.uint32() }, () => ({
    row: frame.block(),
    causality: frame.block(),
    folded: frame.optionalBlock(),
  }));
  return { type: "collectRows", epoch, partition, round, rows };
}
