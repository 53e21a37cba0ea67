import type { NodePicture } from "../stage/cluster-picture.ts";
import { list } from "../words.ts";

/** What the signs on these machines mean, each with an example that is to be seen now. */
export function signsInWords(nodes: readonly NodePicture[]): string[] {
  const sentences = [];
  const lines = nodes.flatMap((node) => node.lines);
  const joined = lines.find(({ text }) => text.includes(" | "));
  if (joined !== undefined) {
    sentences.push(
      `“${joined.text}”: two values side by side, because neither writer had seen the other one.`,
    );
  }
  const kept = lines.find(({ hintFor }) => hintFor.length > 0);
  if (kept !== undefined) {
    const { hintFor } = kept;
    const them = hintFor.length === 1 ? "it" : "they";
    sentences.push(
      `“→ ${hintFor.join(" ")}”: kept for ${list([...hintFor].sort())}, until ${them} can be reached.`,
    );
  }
  for (const [sign, meaning] of Object.entries(OF_TRANSACTIONS)) {
    const line = lines.find((each) => each.sign === sign);
    if (line !== undefined) sentences.push(`“${line.text}”: ${meaning}.`);
  }
  for (const [remark, meaning] of Object.entries(RUMOURS)) {
    const about = nodes.filter((node) => node.remark === remark).map(({ id }) => id);
    if (about.length > 0) {
      sentences.push(`“${remark}”: most other machines ${meaning} ${list(about.sort())}.`);
    }
  }
  return sentences;
}

const OF_TRANSACTIONS = {
  intent: "a note that locks the key, and counts only if its transaction commits",
  decision: "this key also says that its transaction has committed",
} as const;

const RUMOURS = {
  "silent?": "get no answer from",
  "dead?": "have given up",
} as const;
