import {
  type Bookmark,
  CoterieError,
  type RawRead,
  type Store,
  set,
  type Written,
} from "@coterie/client/core";
import { below, encodeUtf8, pick } from "@coterie/core";
import { readContextToken } from "@coterie/versions";
import { BookmarkedKey, Known } from "../checkers/bookmarks.ts";
import { textOf } from "./client-answer.ts";
import type { Harness } from "./harness.ts";
import { orError } from "./single-writes.ts";
import type { Load, OptionalWorkload, RunFacts } from "./workload.ts";

const MODES = ["siblings", "lww", "types"] as const;

interface Subject {
  readonly mode: (typeof MODES)[number];
  readonly name: string;
  readonly writes: BookmarkedKey;
  /** The number of lost disks before its first write. With W=1, any later loss may take what was seen. */
  readonly losses: number;
  visits: number;
  wasDeleted: boolean;
}

interface User {
  readonly name: string;
  cookie: string;
  known: Map<Subject, Known>;
}

/** One request of a user to a web server. */
interface Visit {
  readonly user: User;
  readonly store: Store;
  readonly bookmark: Bookmark;
  readonly subject: Subject;
  readonly known: Known;
}

/** With an rMin or wMin of 1, a ring change would wait for a dead node. Only strict calls need that many. */
const NUMBERS = { r: 1, w: 1, rMin: 2, wMin: 2 };
const VISITS_OF_KEY = 40;
const COLLECTION_MS = 4_000;

/** Users carry bookmarks as text between processes in all regions, and hand them on. Their buckets have R=W=1. */
export const bookmarks: OptionalWorkload = {
  help: "more clients carry bookmarks from process to process, with R=W=1",
  stream: 103 * 2 ** 46,
  isJudgedLate: true,
  async begin(harness, facts) {
    const { regions } = harness.world.geography;
    for (const mode of MODES) await harness.createBucket(`marked-${mode}`, mode, NUMBERS);
    const stores: Store[] = [];
    for (const [i, name] of ["web1", "web2", "web3"].entries())
      stores.push((await harness.startProcess(name, { region: regions[i] ?? regions[0] })).store);
    return new BookmarkUsers(harness, facts, stores);
  },
};

class BookmarkUsers implements Load {
  readonly #harness: Harness;
  readonly #facts: RunFacts;
  readonly #stores: readonly Store[];
  readonly #users = ["ada", "bob", "cyd"].map(
    (name): User => ({ name, cookie: "", known: new Map() }),
  );
  readonly #subjects = new Map<string, Subject>();
  #lastNumber = 0;

  constructor(harness: Harness, facts: RunFacts, stores: readonly Store[]) {
    this.#harness = harness;
    this.#facts = facts;
    this.#stores = stores;
    Object.assign(harness.tally, { "bookmark ok": 0, "bookmark failed": 0 });
    for (const user of this.#users) harness.run(this.#browse(user));
  }

  async judge(): Promise<void> {
    await this.#harness.until(orError(this.#readCollected()));
  }

  async #readCollected(): Promise<void> {
    const { world, cluster } = this.#harness;
    const store = this.#stores[0]!;
    const bucket = store.bucket<number>("marked-siblings");
    const options = { bookmark: store.bookmark(), strict: true } as const;
    const written = await bucket.put("last", 0, "unseen", options);
    await bucket.delete("last", written, options);
    await world.sleep(COLLECTION_MS);
    const read = await orError(bucket.get("last", options));
    const isBehind = read instanceof CoterieError && read.code === "BEHIND";
    if (isBehind && written.receipt.epoch === cluster.ring.record.epoch)
      this.#blame("last", "a read of a deleted key is behind, although all nodes answer");
  }

  async #browse(user: User): Promise<void> {
    const { world, random } = this.#harness;
    let subject = this.#subject();
    for (let visits = 0; !this.#harness.isOver; visits++) {
      // Pauses grow, so that a run of minutes stays cheap. Without one, a read races the copies of a write.
      if (below(random, 3) === 0) {
        await world.sleep(below(random, 100 + 20 * visits));
        subject = this.#subject();
      }
      const store = pick(random, this.#stores);
      const bookmark = store.bookmark(user.cookie);
      const known = new Known();
      for (const each of below(random, 5) === 0 ? [user, pick(random, this.#users)] : [user]) {
        if (each !== user) bookmark.merge(each.cookie);
        known.add(each.known.get(subject) ?? known);
      }
      await orError(this.#visit({ user, store, bookmark, subject, known }));
      user.cookie = bookmark.toString();
      user.known.set(subject, known);
      if (bookmark.dropped > 0) Object.assign(user, { cookie: "", known: new Map() });
    }
  }

  #subject(): Subject {
    const mode = pick(this.#harness.random, MODES);
    const { losses } = this.#harness.cluster.watch;
    const last = this.#subjects.get(mode);
    if (last?.losses === losses && last.visits < VISITS_OF_KEY) return last;
    const name = `marked${++this.#lastNumber}`;
    const next = { mode, name, losses, writes: new BookmarkedKey(), visits: 0, wasDeleted: false };
    this.#subjects.set(mode, next);
    return next;
  }

  async #visit(visit: Visit): Promise<void> {
    const { subject, known } = visit;
    const choice = below(this.#harness.random, 8);
    subject.visits++;
    if (choice < 4) return void (await this.#read(visit));
    const replaces = choice >= 6;
    const basis = replaces && subject.mode === "siblings" ? await this.#read(visit) : undefined;
    const takesAll = subject.mode === "lww" || basis !== undefined;
    const replaced = [...known.present].slice(0, takesAll ? undefined : Number(replaces));
    const removes = subject.mode === "types" ? replaced.length > 0 : choice === 7;
    const value = removes ? undefined : ++this.#lastNumber;
    const final = new Set(subject.writes.final);
    for (const each of replaced) subject.writes.mayBeGone.add(each);
    subject.wasDeleted ||= removes;
    const what = `${value ?? "nothing"} in place of [${replaced}]`;
    this.#log(visit, `writes ${what}`);
    const written = await write(visit, value, replaced, basis);
    this.#log(visit, `wrote ${what} at ${written.receipt.acknowledged}`);
    known.noteGone(replaced, final);
    // The last write wins over all that ended before it began, also over those that this user has not seen.
    if (subject.mode === "lww") known.noteGone(final, final);
    if (value === undefined) return;
    known.present.add(value);
    // A write that has lost to a timestamp from the future is minted again.
    const mayReturn = subject.mode === "lww" && !this.#facts.areClocksRight;
    if (!mayReturn && !wasRepeated(written)) subject.writes.final.add(value);
  }

  async #read(visit: Visit): Promise<RawRead> {
    const { store, bookmark, subject, known } = visit;
    const { mode, name, writes } = subject;
    const final = new Set(writes.final);
    const read = await orError(store.rawBucket(`marked-${mode}`).get(name, { bookmark }));
    this.#harness.count("bookmark", read instanceof CoterieError ? "failed" : "ok");
    if (read instanceof CoterieError) throw read;
    const values = read.siblings.flatMap(({ bytes }): number[] => JSON.parse(textOf(bytes)));
    this.#log(visit, `read [${values}] at ${read.receipt.acknowledged}`);
    const mayBeGone = (value: number): boolean =>
      mode === "lww" ? values.length > 0 || subject.wasDeleted : writes.mayBeGone.has(value);
    const fault = known.read(values, mayBeGone, final);
    const isPromised =
      bookmark.dropped === 0 && subject.losses === this.#harness.cluster.watch.losses;
    if (fault && isPromised) this.#blame(name, `a read of ${visit.user.name} (${mode}) ${fault}`);
    return read;
  }

  #log({ user, subject }: Visit, text: string): void {
    this.#harness.world.log.add(user.name, text, subject.name);
  }

  #blame(key: string, detail: string): void {
    this.#harness.blame("bookmarks", key, detail);
  }
}

function write(
  { store, bookmark, subject: { mode, name } }: Visit,
  value: number | undefined,
  replaced: readonly number[],
  basis: Pick<RawRead, "context"> = { context: new Uint8Array(0) },
): Promise<Written> {
  if (mode === "types") {
    const sets = store.bucket("marked-types", { type: set<number>() });
    return value === undefined
      ? sets.remove(name, replaced[0]!, { bookmark })
      : sets.add(name, value, { bookmark });
  }
  const bucket = store.rawBucket(`marked-${mode}`);
  if (value === undefined) return bucket.delete(name, basis, { bookmark });
  return bucket.put(name, { bytes: encodeUtf8(`${value}`), encoding: "json" }, basis, { bookmark });
}

/** The ids of a request's changes begin like its own. */
function wasRepeated({ context, operationId }: Written): boolean {
  return readContextToken(context)!.follows.some((id) => id.startsWith(operationId.slice(0, 8)));
}
