// A chat room is a group of keys in the order of time. Ranges read its history, and a consumer gets every message.
import { connect, sortable } from "@coterie/client";

const SPEAKERS = ["ada", "bob", "eve", "max"];
const MESSAGES_EACH = 50;
const STRICT = { strict: true } as const;
const SCREEN = { ...STRICT, reverse: true, limit: 25 };
const ROOM = `room-${crypto.randomUUID()}`;

await using store = await connect(undefined, { timeoutMs: 30_000 });
const room = store.bucket<string>("chat", { mode: "lww" }).group(ROOM);

/** The random part keeps two messages of the same millisecond apart. */
async function say(text: string): Promise<void> {
  await room.put(sortable(Date.now(), crypto.randomUUID()), text, STRICT);
}

async function talk(speaker: string): Promise<void> {
  for (let number = 1; number <= MESSAGES_EACH; number++) await say(`${speaker}: ${number}`);
}

/** A message can come twice, or after a later one. Its key tells a repeat, and gives its place on the screen. */
async function listen(expected: number): Promise<void> {
  const heard = new Map<string, string>();
  const finished = new AbortController();
  await room.consume(
    "screen",
    ({ key, read }) => {
      if (read.kind !== "value") return;
      if (heard.size === 0) console.log(`first: ${read.value}`);
      if (heard.set(key, read.value).size === expected) finished.abort();
    },
    { signal: finished.signal },
  );
  console.log(`live: ${heard.size} of ${expected} messages`);
}

await room.put(sortable(0), "hello", STRICT);
await Promise.all([listen(1 + SPEAKERS.length * MESSAGES_EACH), ...SPEAKERS.map(talk)]);

// Somebody comes later, and scrolls back to the beginning.
let page = await room.range(SCREEN);
const history = [...page.entries];
while (page.next !== undefined) {
  page = await room.range({ ...SCREEN, cursor: page.next });
  history.push(...page.entries);
}
console.log(`history: ${history.length} messages, back to "${history.at(-1)?.value}"`);
