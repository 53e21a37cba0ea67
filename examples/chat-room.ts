// A chat room is a group of keys in the order of time. A range reads its history, and a watch brings what is new.
import { setTimeout as sleep } from "node:timers/promises";
import { connect, sortable } from "@coterie/client";

const MESSAGES = 60;
const SCREEN = { reverse: true, limit: 3, mode: "strict" } as const;

await using store = await connect(undefined, { timeoutMs: 30_000 });
const room = store.bucket<string>("chat", { merge: "lww" }).group(`room-${crypto.randomUUID()}`);

/** The random part keeps two messages of the same millisecond apart. */
async function say(text: string): Promise<void> {
  await room.put(sortable(Date.now(), crypto.randomUUID()), text, { mode: "strict" });
}

async function talk(): Promise<void> {
  for (let number = 1; number <= MESSAGES; number++) {
    await say(`message ${number}`);
    await sleep(50);
  }
  await say("bye");
}

/**
 * Each page is the whole screen. So a message that arrives late appears in its place. A reader who asked only for keys
 * after the last one would miss it.
 */
async function listen(): Promise<void> {
  for await (const { entries } of room.watchRange(SCREEN)) {
    const screen = entries.map(({ value }) => value).reverse();
    console.log(`screen: ${screen.join(" | ")}`);
    if (screen.includes("bye")) return;
  }
}

await say("hello");
await Promise.all([listen(), talk()]);

// Somebody comes later, and scrolls back to the beginning.
let page = await room.range({ ...SCREEN, limit: 25 });
const history = [...page.entries];
while (page.next !== undefined) {
  page = await room.range({ ...SCREEN, limit: 25, cursor: page.next });
  history.push(...page.entries);
}
console.log(`history: ${history.length} messages, back to "${history.at(-1)?.value}"`);
