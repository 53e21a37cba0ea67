// A shard on real files with every kind of data, and all that other nodes can ask of it.
import { createHash } from "node:crypto";
import { join } from "node:path";
import { SeededRandom, toHex } from "@coterie/core";
import {
  encodeRingRecord,
  encodeRowKey,
  FEATURE_LEVEL,
  LINEARIZABLE_RULES,
  ShardEngine,
  stableRing,
  type WriteCommand,
} from "@coterie/shard-engine";
import { SqliteStore } from "../src/sqlite-store.ts";
import { putOf } from "./rows.ts";

export const FILE = "shard-0-of-1.sqlite";
const PARTITIONS = 16;
const BUCKET = { n: 1, mode: "lww" } as const;
const NOTHING = new Uint8Array(0);
const ALL = 100_000;
const bytes = (text: string) => new TextEncoder().encode(text);
const rowsOf = (count: number, row: (name: Uint8Array) => Uint8Array) =>
  Array.from({ length: count }, (_, i) => row(bytes(`key ${i}`)));

const ROWS = [
  ...rowsOf(300, (name) => encodeRowKey("carts", name)),
  ...rowsOf(100, (name) => encodeRowKey("carts", name, 0, bytes("a group"))),
];
const LINEARIZABLE = rowsOf(200, (name) => encodeRowKey("accounts", name));
const HINTED = rowsOf(100, (name) => encodeRowKey("carts", name));
const INDEX = { bucket: "carts", generation: 0, linearizable: false, fields: ["tags"] };
const FACTS = Array.from({ length: 60 }, (_, i) => `fact/${i}`);

/** The answers of a shard, by question. A question to which it refuses a binding answer has none. */
export type Answers = Map<string, string>;

export class FullShard {
  readonly store: SqliteStore;
  readonly engine: ShardEngine;

  /** The cache is tiny, so that reads meet what is done to the open file. */
  constructor(directory: string, seed: number) {
    this.store = SqliteStore.open(join(directory, FILE), { cacheMiB: 1 / 64 });
    const clock = { nowMs: () => 1_700_000_000_000, monotonicMs: () => 0 };
    const random = new SeededRandom(seed);
    try {
      this.engine = ShardEngine.open(this.store, { shard: 0, shards: 1, clock, random });
    } catch (error) {
      this.store.close();
      throw error;
    }
  }

  installRing(): void {
    const ring = stableRing({
      epoch: 1,
      partitions: PARTITIONS,
      owners: [{ id: "a", weight: 1, zone: "" }],
      featureLevel: FEATURE_LEVEL,
    });
    const feeds = [{ name: "carts", generation: 0, n: 1, keepMs: 1e9, firstEpoch: 1 }];
    const record = encodeRingRecord({ ...ring, feeds, linearizable: [{ name: "accounts", n: 1 }] });
    this.#commit([{ type: "installRing", self: "a", record }]);
    this.#commit([{ type: "maintainJournals", tick: false }]);
    this.#commit([{ type: "setIndexes", indexes: [INDEX] }]);
  }

  /** Writes every `step`th key of each kind. Some values are large, and some rows are deletes. */
  write(round: number, step: number): void {
    const textOf = (i: number) => `round ${round}, value ${i}`.padEnd(i % 40 === 0 ? 9_000 : 90);
    const mint = (rowKey: Uint8Array, i: number) => {
      const tombstone = (i + round) % 11 === 0;
      const operationId = `${round}${i}`.padStart(32, "0");
      const json = JSON.stringify({ tags: [i, `${round} ${i}`], text: textOf(i) });
      return putOf("unused", tombstone ? "" : json, {
        encoding: "json",
        rowKey,
        bucket: BUCKET,
        tombstone,
        operationId,
      });
    };
    const ballot = { counter: LINEARIZABLE_RULES.firstCounter(1) + 10 * round, proposer: "a" };
    const accept = { type: "linearizable", step: "accept", epoch: 1, n: 1, ballot } as const;
    const commands: WriteCommand[] = [
      ...ROWS.map(mint),
      ...LINEARIZABLE.map((rowKey, i) => ({ ...accept, rowKey, state: bytes(textOf(i)) })),
      ...HINTED.map((rowKey, i) => ({ ...mint(rowKey, i), asFallback: true, intendedFor: "b" })),
      ...FACTS.map((key, i) => ({ type: "putMeta", key, value: bytes(textOf(i + 1)) }) as const),
    ].filter((_, i) => (i + round) % step === 0);
    for (let at = 0; at < commands.length; at += 20) this.#commit(commands.slice(at, at + 20));
  }

  answers(): Answers {
    const { engine } = this;
    const answers: Answers = new Map();
    const note = (question: string, answer: { type: string; recovering?: boolean }): void => {
      engine.commit();
      if (answer.type === "refused" || answer.recovering === true) return;
      const hash = createHash("sha1");
      const text = JSON.stringify(answer, function (key, value) {
        const original = this[key];
        return original instanceof Uint8Array ? hash.update(original) && original.length : value;
      });
      answers.set(question, hash.update(text).digest("hex"));
    };
    const epoch = 1;
    for (const rowKey of ROWS) {
      note(
        `row ${toHex(rowKey)}`,
        engine.read({ epoch, rowKey, bucket: BUCKET, want: "versions" }),
      );
    }
    for (const rowKey of LINEARIZABLE) {
      const read = engine.readLinearizableKey({ epoch, rowKey, n: 1, want: "state" });
      note(`linearizable key ${toHex(rowKey)}`, read);
    }
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const scan = { epoch, partition, from: undefined, limit: ALL };
      note(`rows of ${partition}`, engine.scan({ ...scan, want: "versions" }));
      note(
        `linearizable keys of ${partition}`,
        engine.ask("scanLinearizableKeys", { ...scan, want: "state" }),
      );
    }
    const rowKey = encodeRowKey("carts", Uint8Array.of(0), 0, bytes("a group"));
    const range = {
      epoch,
      rowKey,
      bucket: BUCKET,
      from: NOTHING,
      to: NOTHING,
      limit: ALL,
      nowMs: 0,
    };
    for (const reverse of [false, true]) {
      const question = { ...range, reverse, causalityOnly: false, asFallback: false };
      note(`group, reverse: ${reverse}`, engine.ask("range", question));
    }
    for (const reverse of [false, true]) {
      const scan = {
        epoch,
        index: INDEX,
        n: 1,
        partitions: [...Array(PARTITIONS).keys()],
        reverse,
        limit: ALL,
      };
      // The numbers, and the texts.
      for (const type of "ns") {
        const found = engine.ask("index", { ...scan, from: bytes(type), to: bytes(`${type}~`) });
        const recovering = found.type === "entries" && found.unanswered.length > 0;
        note(`entries ${type}, reverse: ${reverse}`, { ...found, recovering });
      }
    }
    const cursor = { journals: [], positions: [], cursorEpoch: 1, limit: ALL, bytesMax: 1e9 };
    const page = engine.ask("journal", { epoch, feed: 1, ...cursor });
    // Consumers read a journal with another id from its beginning, and take it for no witness of the past.
    note(`journal ${page.type === "journalPage" && page.journal}`, page);
    note("hints", engine.ask("hints", { from: undefined, limit: ALL }));
    note("facts", engine.ask("meta", "fact/"));
    return answers;
  }

  #commit(commands: readonly WriteCommand[]): void {
    const failed = [...this.engine.stageAll(commands), this.engine.commit()].find(
      ({ type }) => type === "refused" || type === "failed",
    );
    if (failed !== undefined) throw new Error(JSON.stringify(failed));
  }
}
