import { once } from "node:events";
import { join } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { MessageChannel, type MessagePort } from "node:worker_threads";
import { systemClock, systemRandom } from "@coterie/core";
import { ShardEngine, type Staged } from "@coterie/shard-engine";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../test/temporary-directory.ts";
import { SqliteStore } from "../sqlite-store.ts";
import { encodeWriteCommand } from "./command-codec.ts";
import { FrameReader, FrameWriter } from "./frame.ts";
import { END, type FromThread, type Question } from "./protocol.ts";
import { ShardLoop } from "./shard-loop.ts";

const RESULTS = 1;
const COMMITTED = 2;

/** A frame with one write of this many bytes. */
function frameOf(bytes: number): ArrayBuffer {
  const frame = new FrameWriter(new ArrayBuffer(1024));
  const command = { type: "putMeta", key: "k", value: new Uint8Array(bytes) } as const;
  frame.uint32(1);
  encodeWriteCommand(frame, command);
  frame.uint32(END);
  return frame.buffer;
}

/** Returns what a loop sends when the second frame arrives while it carries out the first. */
async function toldOf(first: ArrayBuffer, second: ArrayBuffer): Promise<number[]> {
  const { port1: ours, port2: theirs } = new MessageChannel();
  const store = SqliteStore.open(join(temporaryDirectory(), "loop.sqlite"));
  const engine = ShardEngine.open(store, {
    shard: 0,
    shards: 1,
    clock: systemClock,
    random: systemRandom,
  });
  atItsFirstWrite(engine, () => ours.postMessage(second, [second]));
  new ShardLoop(theirs, store, engine).run();
  const told: number[] = [];
  const done = allTold(ours, told);
  ours.postMessage(first, [first]);
  await done;
  await turn();
  // The loop closes the store itself. Otherwise its background work would continue on a closed store.
  const closed = once(ours, "close");
  ours.postMessage({ id: 1, ask: { type: "shutDown" } } satisfies Question);
  await closed;
  return told;
}

function atItsFirstWrite(engine: ShardEngine, then: () => void): void {
  const stage = engine.stage.bind(engine);
  let isFirst = true;
  engine.stage = (command): Staged => {
    if (isFirst) then();
    isFirst = false;
    return stage(command);
  };
}

/** Resolves when the outcomes of two commits have arrived. */
function allTold(port: MessagePort, told: number[]): Promise<void> {
  let commits = 0;
  return new Promise((resolve) => {
    port.on("message", (message: FromThread) => {
      if (Array.isArray(message)) return;
      const isFrame = message instanceof ArrayBuffer;
      const kinds = isFrame ? RESULTS + COMMITTED * new FrameReader(message).uint8() : COMMITTED;
      told.push(kinds);
      if ((kinds & COMMITTED) !== 0) commits++;
      if (commits === 2) resolve();
    });
  });
}

test("the result of a commit is sent with the results of later commands if there are any, otherwise at once", async () => {
  const told = await toldOf(frameOf(10), frameOf(10));
  expect(told).toEqual([RESULTS, COMMITTED + RESULTS, COMMITTED]);
});

test("the result of a commit does not wait until many more commands are staged", async () => {
  const told = await toldOf(frameOf(10), frameOf(200_000));
  expect(told).toEqual([RESULTS, COMMITTED, RESULTS, COMMITTED]);
});
