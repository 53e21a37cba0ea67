import type { ReplicaView } from "@coterie/wire";
import { keyInWords } from "../shared/output/key-value-text.ts";

const FATES: Readonly<Record<string, string>> = {
  open: "It has not committed: whoever has to wait for it aborts it after a short time",
  committed: "It has committed: readers get its result, and any node can finish it",
  closed: "It is over: the intent has no effect, and any node can remove it",
};
const UNKNOWN = "That key has no majority now, so this one may not be usable either";

/** What unfinished transactions have left in a replica of a linearizable key, in sentences. */
export function transactionsInWords({ intent, listedCommits = 0 }: ReplicaView): string[] {
  const sentences: string[] = [];
  if (intent?.firstKey !== undefined) {
    const { action, firstKey, firstGroup, fate } = intent;
    const first = keyInWords(textOf(firstKey), firstGroup && textOf(firstGroup));
    const what = `A transaction has an intent to ${action} this key, and is decided in ${first}`;
    sentences.push(`${what}. ${FATES[fate] ?? UNKNOWN}.`);
  } else if (intent !== undefined) {
    sentences.push("A transaction that only reads holds this key. A writer waits for it briefly.");
  }
  if (listedCommits > 0) {
    const which = listedCommits === 1 ? "1 transaction has" : `${listedCommits} transactions have`;
    sentences.push(`${which} committed in this key, and may still have intents in other keys.`);
  }
  return sentences;
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}
