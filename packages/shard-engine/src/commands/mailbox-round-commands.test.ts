import { expect, test } from "vitest";
import type { RoundCommand } from "./collection-commands.ts";
import {
  type MailboxRoundCommand,
  roundCommandFromMailbox,
  roundCommandToMailbox,
} from "./mailbox-round-commands.ts";

const where = { epoch: 1, partition: 2 };
const id = "00000000000000aa";
const rows = [{ row: Uint8Array.of(1), causality: Uint8Array.of(2), folded: undefined }];

test.each<[RoundCommand, MailboxRoundCommand]>([
  [
    { type: "sweep", ...where, roundId: id, roundNumber: 4, lastClosed: 3, actorAtVote: "a" },
    { type: "sweepPartition", ...where, round: id, swept: 4, collected: 3, actor: "a" },
  ],
  [
    { type: "close", ...where, roundId: id },
    { type: "closeRound", ...where, round: id },
  ],
  [
    { type: "delete", ...where, roundId: id, rows },
    { type: "collectRows", ...where, round: id, rows },
  ],
])("the step $type passes through a mailbox", (step, inMailbox) => {
  expect(roundCommandToMailbox(step)).toEqual(inMailbox);
  expect(roundCommandFromMailbox(inMailbox)).toEqual(step);
});
