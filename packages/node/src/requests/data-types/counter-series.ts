// Which series a node goes on with ("Counters" in docs/internals/data-types.md). It remembers the last tally of the
// counters that it has used lately. For the others it asks the coordinator of the key: that is a *recall*.
import { create } from "@bufbuild/protobuf";
import { encodeUtf8, fromHex, type Random, randomBytes, surplusKeys, toHex } from "@coterie/core";
import { countOf, countText, type Path, type Tally } from "@coterie/data-types";
import type { AnswerTo } from "@coterie/shard-engine";
import { type ActorId, IntervalClock } from "@coterie/vector-clock";
import {
  EMPTY_VERSIONS,
  encodeContextToken,
  hashOf,
  highestTimestamp,
  type RoundNumber,
  readContextToken,
} from "@coterie/versions";
import {
  type Change,
  ChangeSchema,
  Error_Code,
  type UpdateRequest,
  type UpdateResponse,
  UpdateResponseSchema,
} from "@coterie/wire";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import type { Send } from "./tally-write.ts";

/** The last tally of a series that can go on. */
export interface Series extends Tally {
  /** The era in which it was written or recalled. A later round may drop its note, if it was removed. */
  readonly swept: RoundNumber;
  /** The actor of the coordinator that has minted it. Undefined if that is not certain. */
  readonly minter: ActorId | undefined;
}

/** The counters of one key, as one user counts them in one window. */
export interface Counters {
  readonly name: string;
  /** Infinite if they do not expire. */
  readonly expiresAtMs: number;
}

interface Table {
  /** The series of each counter. There are several after writes in doubt that were confirmed later. */
  readonly counters: Map<string, { readonly series: Series[]; readonly expiresAtMs: number }>;
  /** Counters that expire after this time have not been forgotten. */
  forgottenUpToMs: number;
}

/**
 * The series of one process. Paths are JSON texts. Only one write of some `Counters` may be under way.
 *
 * Invariant: a series goes on only from its last tally. A coordinator knows which is the last one that it has minted
 * itself. This class knows the series that may have gone on elsewhere (`#floors`).
 */
export class CounterSeries {
  readonly #random: Random;
  readonly #sizeMax: number;
  readonly #lasting: Table = { counters: new Map(), forgottenUpToMs: 0 };
  /** Kept apart, or a rate limit would push out the lasting series. */
  readonly #windows: Table = { counters: new Map(), forgottenUpToMs: 0 };
  /** The lowest number at which a recalled series may go on. */
  readonly #floors = new Map<string, number>();
  /** Operation ids are made from it, so that a recall finds this process's tallies. It changes when floors are lost. */
  #secret: string | undefined;
  #lastNumber = 0;
  #endedMs = 0;

  constructor(random: Random, sizeMax: number) {
    this.#random = random;
    this.#sizeMax = sizeMax;
  }

  /** The paths whose series must be recalled before a write in this era. */
  toRecall(of: Counters, paths: readonly string[], swept: RoundNumber): string[] {
    const { counters, forgottenUpToMs } = this.#tableOf(of);
    return paths.filter((path) => {
      const known = counters.get(of.name + path)?.series;
      if (known === undefined) return of.expiresAtMs <= forgottenUpToMs;
      return known.some((each) => each.swept !== swept);
    });
  }

  /** Asks the coordinator for these counters. Afterwards, only series that it has confirmed are remembered of them. */
  async recall(
    of: Counters,
    paths: readonly string[],
    swept: RoundNumber,
    request: UpdateRequest,
    send: Send,
  ): Promise<Failure | undefined> {
    const mark = this.#markOf(of);
    const known = paths.map((path) => [
      ...(this.#tableOf(of).counters.get(of.name + path)?.series ?? []),
    ]);
    // An increment of 0 names each counter, and its known tallies follow.
    const changes = paths.flatMap((path, i) => [
      create(ChangeSchema, { path: JSON.parse(path), act: { case: "increment", value: 0 } }),
      ...known[i]!.map((tally) => changeOf(JSON.parse(path), tally)),
    ]);
    const question = { ...request, changes, lookUp: true, operationId: fromHex(mark)! };
    const answer = await send(question).catch((error) =>
      failure(Error_Code.INTERNAL, String(error)),
    );
    if (isFailure(answer) && answer.code !== Error_Code.INVALID) {
      if (answer.code !== Error_Code.IN_DOUBT && answer.code !== Error_Code.INTERNAL) return answer;
      return failure(
        Error_Code.UNAVAILABLE,
        "no replica has told the last total: nothing was counted",
      );
    }
    const found = new Map<string, Tally[]>();
    for (const { path, act } of isFailure(answer) ? [] : answer.changes) {
      const count = act.case === "count" ? countOf(act.value) : undefined;
      const name = JSON.stringify(path);
      if (count?.type === "tally") found.set(name, [...(found.get(name) ?? []), count.tally]);
    }
    const minter = isFailure(answer)
      ? undefined
      : readContextToken(answer.context)?.context.entries[0]?.actor;
    const isLast = ({ series, number }: Tally): boolean =>
      number >= (this.#floors.get(series) ?? 0);
    const hasFloors = mark === this.#markOf(of);
    for (const [i, path] of paths.entries()) {
      const tallies = found.get(path) ?? [];
      // An earlier tally will not do: a restore may have brought it back after the later ones were deleted.
      const series = known[i]!.filter((each) =>
        tallies.some((tally) => tally.series === each.series && tally.number >= each.number),
      );
      const isNew = (tally: Tally): boolean =>
        !known[i]!.some((each) => each.series === tally.series);
      const own = series.length === 0 && hasFloors ? tallies.filter(isNew).find(isLast) : undefined;
      const recalled = own ? [{ ...own, minter }] : series;
      this.#seriesOf(of, path).splice(0, Infinity, ...recalled.map((each) => ({ ...each, swept })));
    }
    return undefined;
  }

  /** Takes the series with which a counter goes on, or begins one. `keep` or `doubt` must follow. */
  take(of: Counters, path: string, swept: RoundNumber): Series {
    const known = this.#seriesOf(of, path).pop();
    // A late confirmation may have added one of another era since the recall.
    if (known?.swept === swept) return known;
    const series = toHex(randomBytes(this.#random, 8));
    return { series, number: 0, total: 0, swept, minter: undefined };
  }

  /** The number and the operation id of the next write. */
  nextWrite(of: Counters): { readonly number: number; readonly operationId: Uint8Array } {
    const number = ++this.#lastNumber;
    const id = signatureOf(this.#markOf(of), number) + toHex(randomBytes(this.#random, 8));
    return { number, operationId: fromHex(id)! };
  }

  /** Remembers the last tally of a series. `before` is what `take` has returned. */
  keep(of: Counters, path: string, series: Series, before: Series): void {
    if (series.number === 0) return;
    const { minter } = series;
    const isElsewhere = minter === undefined || (before.number > 0 && minter !== before.minter);
    if (isElsewhere && series !== before) this.#setFloor(series.series, series.number);
    this.#seriesOf(of, path).push(series);
  }

  /** Stops a series whose last tally may have been written or not. */
  doubt({ series }: Series): void {
    this.#setFloor(series, Number.POSITIVE_INFINITY);
  }

  /** Forgets the windows that have ended before this time, and the counters for which there is no room. */
  forgetOld(endedMs: number): void {
    // Only once for each window, because a map is slow to find its first entry after deletions.
    const windows = endedMs > this.#endedMs ? this.#windows.counters : [];
    this.#endedMs = Math.max(this.#endedMs, endedMs);
    for (const [name, { expiresAtMs }] of windows) {
      if (expiresAtMs >= endedMs) break;
      this.#windows.counters.delete(name);
    }
    for (const table of [this.#lasting, this.#windows]) {
      for (const name of surplusKeys(table.counters, this.#sizeMax)) {
        table.forgottenUpToMs = Math.max(
          table.forgottenUpToMs,
          table.counters.get(name)!.expiresAtMs,
        );
        table.counters.delete(name);
      }
    }
  }

  #setFloor(series: string, number: number): void {
    this.#floors.set(series, number);
    if (this.#floors.size <= this.#sizeMax) return;
    this.#floors.clear();
    this.#secret = undefined;
  }

  #seriesOf(of: Counters, path: string): Series[] {
    const { counters } = this.#tableOf(of);
    const name = of.name + path;
    const counter = counters.get(name) ?? { series: [], expiresAtMs: of.expiresAtMs };
    counters.delete(name);
    counters.set(name, counter);
    return counter.series;
  }

  #tableOf({ expiresAtMs }: Counters): Table {
    return Number.isFinite(expiresAtMs) ? this.#windows : this.#lasting;
  }

  /** 32 hexadecimal digits. */
  #markOf({ name }: Counters): string {
    this.#secret ??= toHex(randomBytes(this.#random, 8));
    return this.#secret + hashOf(encodeUtf8(name));
  }
}

/** The first half of an operation id, which all changes of a write share. */
function signatureOf(mark: string, number: number): string {
  return hashOf(encodeUtf8(`${mark} ${number}`));
}

export function changeOf(path: Path, tally: Tally, expiresAtMs?: number): Change {
  const act = { case: "count" as const, value: countText({ type: "tally", tally }) };
  return { path: [...path], act, expiresAtMs, ...EMPTY_CHANGE };
}

const EMPTY_CHANGE = {
  $typeName: "coterie.v1.Change",
  removed: new Uint8Array(0),
  untilMs: 0,
} as const;

/** The actor that has minted a write: the only one whose dots the answer adds to the context of the request. */
export function minterOf(request: UpdateRequest, answer: UpdateResponse): ActorId | undefined {
  const [before, after] = [request, answer].map(
    ({ context }) => readContextToken(context)?.context,
  );
  const risen = after?.entries.filter(
    ({ actor }) => after.lastOf(actor) > (before?.lastOf(actor) ?? 0),
  );
  return risen?.length === 1 && !answer.attemptedAgain ? risen[0]!.actor : undefined;
}

export type FindTallies = (
  paths: readonly Path[],
  series: readonly string[],
) => Promise<AnswerTo<"tallies">>;

/**
 * The coordinator's side of a recall. It answers with the tallies of the series that the request names, and with its
 * own last tallies that the asking process has signed. The context of the answer names the coordinator's actor.
 */
export async function answerRecall(
  { changes, operationId }: UpdateRequest,
  find: FindTallies,
): Promise<UpdateResponse | Failure> {
  const paths = changes.flatMap(({ path, act }) => (act.case === "increment" ? [path] : []));
  const counts = changes.flatMap(({ act }) => (act.case === "count" ? countOf(act.value) : []));
  const named = counts.flatMap((count) => (count.type === "tally" ? count.tally.series : []));
  const found = await find(paths, named);
  if (found.type === "refused")
    return failure(Error_Code.UNAVAILABLE, `nothing was counted: ${found.detail}`);
  const mark = toHex(operationId);
  const told = found.tallies.filter(
    ({ tally, operationId: id }) =>
      named.includes(tally.series) || id.startsWith(signatureOf(mark, tally.number)),
  );
  const context = IntervalClock.of(told.flatMap(({ ownDot }) => ownDot ?? []));
  const seen = { context, timestamp: highestTimestamp(EMPTY_VERSIONS), follows: [] };
  return create(UpdateResponseSchema, {
    changes: told.map(({ path, tally }) => changeOf(path, tally)),
    context: encodeContextToken(seen, { high: 0, low: 0 }),
  });
}
