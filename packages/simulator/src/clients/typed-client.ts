import { create } from "@bufbuild/protobuf";
import {
  below,
  fraction,
  fromHex,
  pick,
  randomBytes,
  type SeededRandom,
  toHex,
} from "@coterie/core";
import { type CoveredEntries, changeIdsOf } from "@coterie/data-types";
import type { CallResult } from "@coterie/peer-session";
import { IntervalClock } from "@coterie/vector-clock";
import { readContextToken } from "@coterie/versions";
import {
  type Change,
  ChangeSchema,
  ClientCallSchema,
  type ClientReply,
  type UpdateRequest,
} from "@coterie/wire";
import { EVERYTHING, type TypedChange } from "../checkers/data-types.ts";
import type { CallOutcome } from "../history/history.ts";
import type { World } from "../world/world.ts";
import { bytesOf, describe, outcomeOf, textOf } from "./client-answer.ts";
import { type CallBody, ClientLinks } from "./client-links.ts";
import { includeFirstRegion } from "./first-region.ts";
import { SeenKeys } from "./seen-keys.ts";

export interface TypedClientOptions {
  readonly name: string;
  readonly world: World;
  readonly bucket: string;
  /** Addresses of the nodes' client listeners. */
  readonly nodes: readonly string[];
  readonly timeoutMs: number;
  readonly nodesMs: () => number;
  /** The longest time that a copy of a request is on its way before a node gets it. */
  readonly copyDelayMs: number;
  /** Gets every change before it is sent. */
  readonly onChange: (key: string, change: TypedChange) => void;
}

export interface ChangeOptions {
  /** Whether only primaries count. */
  readonly strict?: boolean;
  /** The share of the removals that take only what the client has seen. */
  readonly limitedShare?: number;
  /** Whether the client only calls `Update`, as programs in other languages do. A node then looks up removals. */
  readonly isPlain?: boolean;
}

interface Asked {
  readonly case: "add" | "remove" | "set" | "clear";
  readonly element: string;
}

/** How a request has ended, over all its attempts so far. */
type Ending = Pick<TypedChange, "endMs" | "outcome">;

/** A request, ready to be sent. */
interface Update extends Pick<UpdateRequest, "changes" | "context" | "strict"> {
  readonly id: string;
  /** For the log. */
  readonly inWords: string;
  /** Whether later requests name it if it is sent twice, so that a late copy does not count. */
  readonly isNamed: boolean;
}

const NOTHING = new Uint8Array();
/** What a removal takes if a node looks that up. */
const UNKNOWN: CoveredEntries = { context: IntervalClock.EMPTY, follows: [] };
const ATTEMPTS_MAX = 3;
/** This share of the changes goes to two nodes at once, as if the first were slow. */
const HEDGE_SHARE = 0.2;
/** This share of the acknowledged changes is sent again, as if the answer had been lost. */
const ECHO_SHARE = 0.1;
/** This share of the removals takes only what the client has seen. */
const LIMITED_SHARE = 0.3;

/** A client that changes sets as the SDK does: it looks up what a removal takes, and retries at other nodes. */
export class TypedClient {
  readonly #options: TypedClientOptions;
  readonly #links: ClientLinks;
  readonly #random: SeededRandom;
  readonly #seen = new SeenKeys();
  #lives = 1;

  constructor(options: TypedClientOptions) {
    const { world, name } = options;
    this.#options = options;
    this.#random = world.random.fork();
    this.#links = new ClientLinks({ name, world, random: this.#random });
  }

  close(): void {
    this.#links.close();
  }

  /** Forgets all contexts, like a process that died and came back. */
  vanish(): void {
    this.#seen.clear();
    this.#lives++;
  }

  /** Returns the elements of a set, or the value of a register. Undefined if no node answers. */
  async get(key: string): Promise<readonly string[] | undefined> {
    const { bucket, timeoutMs } = this.#options;
    const attemptedAgain = this.#seen.attemptedAgain(key);
    const value = { bucket, key: bytesOf(key), timeoutMs, attemptedAgain };
    const { result } = await this.#call({ case: "get", value });
    if (result.type !== "reply" || result.reply.body.case !== "get") return undefined;
    const { siblings, context } = result.reply.body.value;
    this.#seen.read(key, context, []);
    const [only] = siblings;
    const shown: unknown = only === undefined ? [] : JSON.parse(textOf(only.value));
    return (Array.isArray(shown) ? shown : [shown]) as string[];
  }

  /** Adds and removes elements in one request. */
  change(
    key: string,
    added: readonly string[],
    removed: readonly string[],
    options?: ChangeOptions,
  ): Promise<void> {
    const changes = [
      ...removed.map((element) => ({ case: "remove", element }) as const),
      ...added.map((element) => ({ case: "add", element }) as const),
    ];
    return this.#change(key, changes, options);
  }

  /** Removes all elements of a set. */
  clear(key: string, options?: ChangeOptions): Promise<void> {
    return this.#change(key, [{ case: "clear", element: EVERYTHING }], options);
  }

  /** Sets a register to a value that nobody else uses. */
  set(key: string): Promise<void> {
    return this.#change(key, [{ case: "set", element: toHex(randomBytes(this.#random, 8)) }]);
  }

  /** Adds to a counter. As the SDK, it sends an increment again only if that was certainly not carried out. */
  async increment(
    key: string,
    by: number,
    { path = [], strict = false }: { path?: readonly string[]; strict?: boolean } = {},
  ): Promise<CallOutcome> {
    const { world, bucket, timeoutMs, name } = this.#options;
    const changes = [
      create(ChangeSchema, { path: [...path], act: { case: "increment", value: by } }),
    ];
    for (let attempt = 1; ; attempt++) {
      const value = { bucket, key: bytesOf(key), changes, strict, timeoutMs };
      const { result, address } = await this.#call({ case: "update", value });
      const outcome = outcomeOf(result);
      world.log.add(name, `counts ${by} at ${address}: ${outcome}${describe(result)}`, key);
      if (outcome !== "failed" || attempt === ATTEMPTS_MAX) return outcome;
    }
  }

  /** Changes one field of a map. `lookedUntilMs`: after this time, no node looks up what the change removes. */
  async updateField(
    key: string,
    change: Change,
    { strict, isPlain }: { readonly strict: boolean; readonly isPlain: boolean },
  ): Promise<Ending & { readonly lookedUntilMs: number }> {
    const { time } = this.#options.world;
    const isClear = change.act.case === "clear";
    const changes = isClear && !isPlain ? await this.#lookUp(key, [change], strict) : [change];
    const lookedUpMs = time.monotonicMs();
    const ending: Ending = { endMs: lookedUpMs, outcome: changes ? "pending" : "failed" };
    if (changes === undefined) return { ...ending, lookedUntilMs: lookedUpMs };
    const update = {
      id: toHex(randomBytes(this.#random, 16)),
      inWords: `${change.act.case} ${change.path.join(".")}`,
      changes,
      context: isPlain ? NOTHING : this.#seen.of(key).context,
      strict,
      isNamed: !isPlain || isClear,
    };
    const isOver = await this.#send(key, update, [ending]);
    const lastLookMs = isOver ? time.monotonicMs() : Number.POSITIVE_INFINITY;
    return { ...ending, lookedUntilMs: isPlain ? lastLookMs : lookedUpMs };
  }

  async #change(
    key: string,
    asked: readonly Asked[],
    {
      strict = fraction(this.#random) < 0.5,
      limitedShare = LIMITED_SHARE,
      isPlain = false,
    }: ChangeOptions = {},
  ): Promise<void> {
    const { world, name, onChange } = this.#options;
    const client = `${name}, life ${this.#lives}`;
    const beganMs = world.time.monotonicMs();
    let changes: Change[] = asked.map(changeOf);
    // A removal can be limited to what its client has seen.
    const { context: limit } = this.#seen.of(key);
    const isLimited = limit.length > 0 && fraction(this.#random) < limitedShare;
    if (!isPlain && asked.some(isRemoval)) {
      const found = await this.#lookUp(key, changes, strict, isLimited ? limit : undefined);
      if (found === undefined) return;
      changes = found;
    }
    const request = toHex(randomBytes(this.#random, 16));
    const context = isPlain ? NOTHING : this.#seen.of(key).context;
    // A removal that was looked up can have become several.
    const ids = changeIdsOf(
      request,
      changes.map(({ act }) => ({
        type: act.case === "add" || act.case === "set" ? "write" : "remove",
      })),
    );
    const records = changes.map(({ act, removed }, index): TypedChange => {
      const isPlainRemoval = isPlain && isRemoval(asked[index]!);
      const taken = isPlainRemoval ? UNKNOWN : readContextToken(removed);
      return {
        id: ids[index]!,
        client,
        element: act.value instanceof Uint8Array ? JSON.parse(textOf(act.value)) : EVERYTHING,
        ...(taken && { taken, isLimited, isLookedUpByNode: isPlainRemoval }),
        seen: readContextToken(context),
        strict,
        beganMs,
        endMs: Number.POSITIVE_INFINITY,
        outcome: "pending",
      };
    });
    for (const record of records) onChange(key, record);
    // Such a client does not name the additions that it has sent twice, so a late copy of one counts. Nodes recognise a
    // request that removes something.
    const isNamed = !isPlain || asked.some(isRemoval);
    const inWords = records
      .map(({ id, element, taken }) => `${taken ? "-" : "+"}${element} ${id}`)
      .join(", ");
    const update = { id: request, inWords, changes, context, strict, isNamed };
    const isOver = await this.#send(key, update, records);
    for (const record of records) record.mayComeAgain = !isNamed && !isOver;
  }

  async #lookUp(
    key: string,
    changes: readonly Change[],
    strict: boolean,
    context: Uint8Array = new Uint8Array(),
  ): Promise<Change[] | undefined> {
    const { bucket, timeoutMs } = this.#options;
    const value = {
      bucket,
      key: bytesOf(key),
      changes: [...changes],
      context,
      strict,
      lookUp: true,
      attemptedAgain: this.#seen.attemptedAgain(key),
      timeoutMs,
    };
    const { result } = await this.#call({ case: "update", value });
    const body = result.type === "reply" ? result.reply.body : undefined;
    return body?.case === "update" ? body.value.changes : undefined;
  }

  /** Sends a request, perhaps several times, and notes its end. Returns false if a copy may still be on its way. */
  async #send(
    key: string,
    { id: request, inWords, isNamed, ...content }: Update,
    records: readonly Ending[],
  ): Promise<boolean> {
    const { world, bucket, timeoutMs, nodesMs, name } = this.#options;
    const begunAtMs = nodesMs();
    const operationId = fromHex(request)!;
    const isHedged = fraction(this.#random) < HEDGE_SHARE && isNamed;
    let doubt = isHedged;
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const retry = attempt > 0;
      if (retry) this.#seen.repeated(key, request);
      const bodyOf = (again: boolean): CallBody => {
        const common = { ...content, bucket, key: bytesOf(key), timeoutMs, begunAtMs };
        return { case: "update", value: { ...common, operationId, retry: again } };
      };
      if (isHedged && !retry) void this.#hedge(bodyOf(true));
      const { result, address } = await this.#call(bodyOf(retry));
      const outcome = outcomeOf(result);
      doubt ||= outcome === "inDoubt";
      world.log.add(name, `${inWords} at ${address}: ${outcome}${describe(result)}`, key);
      for (const record of records) {
        if (record.outcome === "ok") {
          if (!isNamed && outcome === "inDoubt") record.outcome = "inDoubt";
          continue;
        }
        record.endMs = world.time.monotonicMs();
        // Once an attempt is in doubt, a later refusal cannot take it back.
        record.outcome = outcome !== "ok" && doubt ? "inDoubt" : outcome;
      }
      if (outcome === "ok") {
        const body = result.type === "reply" ? result.reply.body : undefined;
        if (body?.case !== "update") throw new Error("an update has the answer of another call");
        const { context: told, attemptedAgain } = body.value;
        const isRepeated = retry || isHedged || attemptedAgain;
        this.#seen.acknowledged(key, request, this.#seen.of(key), told, isRepeated);
      }
      if (records[0]!.outcome === "inDoubt") this.#seen.doubted(key, request);
      const again = records[0]!.outcome === "ok" ? ECHO_SHARE : 0.7;
      if (outcome === "invalid" || fraction(this.#random) >= again) break;
      await world.sleep(below(this.#random, 200));
    }
    return !doubt;
  }

  /** Sends a copy to a second node. Half of the copies are on their way for long, while this client goes on. */
  async #hedge(body: CallBody): Promise<void> {
    const { world, copyDelayMs } = this.#options;
    if (copyDelayMs > 0)
      await world.sleep(below(this.#random, 2) * below(this.#random, copyDelayMs));
    await this.#call(body);
  }

  async #call(body: CallBody): Promise<{ result: CallResult<ClientReply>; address: string }> {
    const { nodes, timeoutMs } = this.#options;
    const address = pick(this.#random, nodes);
    const call = create(ClientCallSchema, { body });
    includeFirstRegion(this.#options.world, address, call);
    return { result: await this.#links.call(address, call, timeoutMs), address };
  }
}

function isRemoval({ case: kind }: Asked): boolean {
  return kind === "remove" || kind === "clear";
}

function changeOf({ case: kind, element }: Asked): Change {
  if (kind === "clear") return create(ChangeSchema, { act: { case: kind, value: true } });
  return create(ChangeSchema, { act: { case: kind, value: bytesOf(JSON.stringify(element)) } });
}
