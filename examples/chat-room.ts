// A chat room is a group of keys in the order of time. Ranges read its history, and the feed brings every new message.
import { CoterieError, connect, sortable } from "@coterie/client";

const SPEAKERS = ["ada", "bob", "eve", "max"];
const MESSAGES_EACH = 50;
const STRICT = { strict: true } as const;
const SCREEN = { ...STRICT, reverse: true, limit: 25 };
const ROOM = `room-${crypto.randomUUID()}`;

await using store = await connect(undefined, { timeoutMs: 30_000 });
const chat = store.bucket<string>("chat", { mode: "lww" });
const room = chat.group(ROOM);
await chat.enableFeed();

/** The random part keeps two messages of the same millisecond apart. */
async function say(text: string): Promise<void> {
  await room.put(sortable(Date.now(), crypto.randomUUID()), text, STRICT);
}

async function talk(speaker: string): Promise<void> {
  for (let number = 1; number <= MESSAGES_EACH; number++) await say(`${speaker}: ${number}`);
}

/** Every message at least once. The cursor comes first, so the feed has whatever the history misses. */
async function* messages(): AsyncGenerator<{ key: string; value: string }> {
  const cursor = await chat.feedCursor();
  yield* room.entries({ ...STRICT, regions: "each" });
  try {
    for await (const { entries } of chat.feed({ cursor })) {
      for (const { group, key, read } of entries) {
        if (group === ROOM && read.kind === "value") yield { key, value: read.value };
      }
    }
  } catch (error) {
    if (!(error instanceof CoterieError && error.code === "CURSOR_EXPIRED")) throw error;
    yield* messages();
  }
}

/** A message can come twice, or after a later one. Its key tells a repeat, and gives its place on the screen. */
async function listen(expected: number): Promise<void> {
  const heard = new Map<string, string>();
  for await (const { key, value } of messages()) {
    if (heard.size === 0) console.log(`first: ${value}`);
    heard.set(key, value);
    if (heard.size === expected) break;
  }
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
