// A state that was read while too many nodes were unread may lack a write that the backup already had. No later entry
// need name that key. So the entries that led to such states are remembered, and read again when the nodes are back.

import type { Bucket } from "@coterie/quorum";
import {
  create,
  type OrdinaryProgress_Doubt as Doubt,
  OrdinaryProgress_DoubtSchema,
  OrdinaryProgress_StretchSchema,
} from "@coterie/wire";
import { isRead, type Source } from "../../feed/journal-round.ts";
import { copiesOf } from "../common/copies.ts";

/** Remembers an entry whose state may be incomplete. */
export function addDoubt(doubts: Doubt[], bucket: Bucket, journal: number, position: number): void {
  const copies = copiesOf(bucket);
  let doubt = doubts.find((each) => each.copies === copies);
  doubt ??= doubts[doubts.push(create(OrdinaryProgress_DoubtSchema, { copies })) - 1]!;
  if (!doubt.buckets.includes(bucket.name)) doubt.buckets.push(bucket.name);
  const entry = { journal, after: position - 1, last: position };
  const stretch = doubt.stretches.find((each) => each.journal === journal);
  if (stretch === undefined) doubt.stretches.push(create(OrdinaryProgress_StretchSchema, entry));
  else {
    stretch.after = Math.min(stretch.after, entry.after);
    stretch.last = Math.max(stretch.last, entry.last);
  }
}

/** By the id of a journal, the position after which these doubts begin. */
export function startsOf(doubts: readonly Doubt[]): Map<number, number> {
  const starts = new Map<number, number>();
  for (const { journal, after } of doubts.flatMap(({ stretches }) => stretches))
    starts.set(journal, Math.min(after, starts.get(journal) ?? after));
  return starts;
}

/** The sources were read again from the start of the doubt, up to their positions. */
export function shortenDoubt(doubt: Doubt, sources: readonly Source[]): void {
  for (const stretch of doubt.stretches) {
    const source = sources.find(({ page }) => page.journal === stretch.journal);
    if (source !== undefined) stretch.after = isRead(source) ? stretch.last : source.position;
  }
  doubt.stretches = doubt.stretches.filter(({ after, last }) => after < last);
}
