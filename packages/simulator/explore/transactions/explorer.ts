// Tries every order of the steps of a few calls. Beside the store it keeps a history: the reads that have returned, and
// the writes that their first keys have taken. That history must be strictly serializable, and lead to what is stored.
import { givenUp } from "@coterie/quorum/internal";
import { whyNotSerializable } from "../../src/linearizability/transaction-history.ts";
import {
  Caller,
  DEADLINE_MS,
  OLD_MS,
  type Progress,
  type Reply,
  type Request,
  transactionsAt,
} from "./caller.ts";
import { actionsOf, KEYS, type Key, operationOf, type Setting } from "./setting.ts";
import {
  ask,
  FIRST_STORE,
  FIRST_VERSION,
  nameOfStore,
  placeOf,
  type Store,
  valueIn,
  withoutRow,
} from "./store.ts";

export interface Verdict {
  readonly states: number;
  /** The events that lead to something wrong, and then what is wrong. Undefined if there are none. */
  readonly violation: readonly string[] | undefined;
}

type Values = Readonly<Partial<Record<Key, string>>>;

/** A call that has returned values, or whose writes were decided. */
interface Entry {
  readonly operation: number;
  /** How many entries the history had when it began. */
  readonly since: number;
  readonly reads: Values;
  readonly writes: Values;
}

/** A call, and what the search knows of it. */
interface Party {
  readonly progress: Progress;
  /** How many entries the history had when the call began. Undefined if it takes effect in one step. */
  readonly since?: number | undefined;
  /** Of its put: see `Question`. */
  readonly basedOn?: number;
}

/** A copy of a request that got no answer. */
interface Copy extends Request {
  readonly number: number;
  readonly hasArrived: boolean;
}

/** One moment: everything that can influence what happens next. */
interface World {
  readonly store: Store;
  readonly parties: readonly Party[];
  readonly copies: readonly Copy[];
  readonly faults: number;
  readonly history: readonly Entry[];
  readonly wrong?: string | undefined;
}

type Step = readonly [event: string, after: World];

interface Path {
  readonly event: string;
  readonly before: Path | undefined;
}

const FAILED = { outcome: { ...givenUp("no answer") }, name: "failed" };
const FIRST_VALUES = { a: "0", b: "0", c: "0" };

/** Walks through every state, those with the fewest events first. */
export async function explore(setting: Setting): Promise<Verdict> {
  const callers = setting.calls.map((_, i) => new Caller(setting, i + 1));
  const parties: Party[] = [];
  for (const caller of callers) parties.push({ progress: await caller.begin() });
  const first: World = { store: FIRST_STORE, parties, copies: [], faults: 0, history: [] };
  const seen = new Set([nameOf(first)]);
  const audited = new Set<string>();
  for (let frontier: [World, Path?][] = [[first]]; frontier.length > 0;) {
    const next: [World, Path][] = [];
    for (const [world, before] of frontier) {
      for (const [event, after] of await stepsOf(world, setting, callers)) {
        const name = nameOf(after);
        if (seen.has(name) && after.wrong === undefined) continue;
        seen.add(name);
        const stored = `${nameOfStore(after.store)} ${Object.values(truthOf(after))}`;
        const wrong =
          after.wrong ??
          whyUntrue(after, setting) ??
          (audited.has(stored) ? undefined : await audit(after));
        audited.add(stored);
        if (wrong !== undefined)
          return { states: seen.size, violation: [...eventsOf({ event, before }), wrong] };
        next.push([after, { event, before }]);
      }
    }
    frontier = next;
  }
  return { states: seen.size, violation: undefined };
}

async function stepsOf(world: World, setting: Setting, callers: readonly Caller[]) {
  const steps: Step[] = [];
  const { copies, store } = world;
  const mayFault = world.faults < (setting.faults ?? 0);
  const faults = world.faults + 1;
  for (const [at, { progress, basedOn }] of world.parties.entries()) {
    const number = at + 1;
    for (const request of progress.open) {
      const { name, key, question } = request;
      // The requests of a call for one key arrive in their order. Only a slow copy is overtaken.
      if (progress.open.find((each) => each.key === key) !== request) continue;
      const hasCopy = copies.some((copy) => copy.number === number && copy.name === name);
      const reply = async (to: World, answer: Pick<Reply, "outcome" | "name">): Promise<World> =>
        heard(
          to,
          setting,
          at,
          await callers[at]!.after(progress, { to: name, hasCopy, ...answer }),
        );
      const sent =
        hasCopy && question.type === "commit"
          ? { ...question, isRepeat: true }
          : { ...question, ...(basedOn && { basedOn }) };
      const { answer, after } = carryOut(world, setting, number, { name, key, question: sent });
      steps.push([`${number}: ${name} is ${answer.outcome.type}`, await reply(after, answer)]);
      if (mayFault && answer.outcome.type === "changed" && !("burst" in setting.calls[at]!)) {
        const unaware = { progress, basedOn: store.states[key]?.version ?? FIRST_VERSION };
        const parties = world.parties.map((each, i) => (i === at ? unaware : each));
        steps.push([`${number}: ${name} is chosen unnoticed`, { ...after, faults, parties }]);
      }
      // A single put is not sent twice without a word: the retry of its client has rules of its own.
      if (question.type === "read" || question.type === "change") continue;
      if (hasCopy || mayFault)
        steps.push([
          `${number}: ${name} fails`,
          await reply(hasCopy ? world : { ...world, faults }, FAILED),
        ]);
      if (hasCopy || !mayFault) continue;
      const copy = { ...request, number, hasArrived: false };
      steps.push([`${number}: ${name} is slow`, { ...world, faults, copies: [...copies, copy] }]);
    }
  }
  for (const copy of copies.filter(({ hasArrived }) => !hasArrived)) {
    const { answer, after } = carryOut(world, setting, copy.number, copy);
    const left = copies.map((each) => (each === copy ? { ...copy, hasArrived: true } : each));
    const event = `${copy.number}: the slow ${copy.name} is ${answer.outcome.type}`;
    steps.push([event, { ...after, copies: left }]);
  }
  for (const key of setting.drops && store.epoch === 1 ? KEYS : []) {
    const dropped = withoutRow(store, key);
    if (dropped) steps.push([`${key} is dropped in a new epoch`, { ...world, store: dropped }]);
  }
  return steps;
}

/** Lets a key answer. If it takes a commit or a put, the whole operation takes effect. */
function carryOut(world: World, setting: Setting, number: number, { key, question }: Request) {
  const { answer, after: store } = ask(world.store, key, question);
  const isDecided =
    (question.type === "commit" || question.type === "change") &&
    store.states[key]?.changes.at(-1) !== world.store.states[key]?.changes.at(-1);
  if (!isDecided) return { answer, after: { ...world, store } };
  const operation = operationOf(setting, number);
  const actions = Object.entries(actionsOf(setting, number)!);
  const reads = actions.flatMap(([each, action]) =>
    action === "check" || action === "swap"
      ? [[each, "0"]]
      : action === "create"
        ? [[each, "-"]]
        : [],
  );
  const writes = actions.flatMap(([each, action]) =>
    action === "check" ? [] : [[each, action === "delete" ? "-" : `${operation}`]],
  );
  const { since = world.history.length } = world.parties[number - 1]!;
  const entry = {
    operation,
    since,
    reads: Object.fromEntries(reads),
    writes: Object.fromEntries(writes),
  };
  if (!isOver(world, setting, operation))
    return { answer, after: withEntry({ ...world, store }, entry) };
  return { answer, after: { ...world, wrong: `${operation} takes effect after its end` } };
}

/** Whether a call has heard that the keys cannot tell, or a later put of its store has taken effect. */
function isOver({ parties, history }: World, setting: Setting, operation: number): boolean {
  return setting.calls.some((call, at) => {
    const { result } = parties[at]!.progress;
    if (operationOf(setting, at + 1) === operation)
      return result?.type !== "read" && result?.isFinal;
    const follows = "givesUp" in call && call.givesUp === operation;
    return follows && history.some((entry) => entry.operation === at + 1);
  });
}

/** The call has got a reply. It begins with its first one, which is the latest moment that it can have begun. */
function heard(world: World, setting: Setting, at: number, progress: Progress): World {
  const { since = world.history.length, progress: before } = world.parties[at]!;
  const { result } = progress;
  const actions = Object.values(actionsOf(setting, at + 1) ?? {});
  const takesTime = "read" in setting.calls[at]! || actions.includes("check");
  const party = { progress, since: takesTime ? since : undefined };
  const after = { ...world, parties: world.parties.map((each, i) => (i === at ? party : each)) };
  if (result?.type !== "read" || before.result !== undefined) return after;
  return withEntry(after, { operation: at + 1, since, reads: result.values, writes: {} });
}

function withEntry(world: World, entry: Entry): World {
  const after = { ...world, history: [...world.history, entry] };
  if (world.history.some(({ operation }) => operation === entry.operation))
    return { ...after, wrong: `${entry.operation} takes effect twice` };
  const calls = after.history.map(({ operation, since, reads, writes }, i) => ({
    client: `${operation}`,
    startMs: since + 0.5,
    endMs: i + 1,
    reads,
    writes,
  }));
  const endMs = calls.length + 1;
  const wrong = whyNotSerializable([
    { client: "the beginning", startMs: 0, endMs: 0, reads: {}, writes: FIRST_VALUES },
    ...calls,
    { client: "the end", startMs: endMs, endMs, reads: truthOf(after), writes: {} },
  ]);
  return { ...after, wrong };
}

/** The values that the keys must have now. */
function truthOf({ history }: World): Values {
  return Object.assign({}, FIRST_VALUES, ...history.map(({ writes }) => writes));
}

/** Compares what writers have heard with what has taken effect. */
function whyUntrue({ parties, history }: World, setting: Setting): string | undefined {
  for (const [at, { progress }] of parties.entries()) {
    const type = progress.result?.type;
    const isDone = history.some(({ operation }) => operation === operationOf(setting, at + 1));
    // The key may have forgotten the success of a repeat, and then it refuses the first call.
    const repeats = parties.filter((_, i) => i !== at && operationOf(setting, i + 1) === at + 1);
    const isFinal = repeats.every(
      ({ progress: { result } }) => setting.believesFirstRefusal || result?.type === "didNothing",
    );
    if (type === "committed" && !isDone) return `${at + 1} is told of a commit that did not happen`;
    if (type === "refused" && isDone && isFinal) return `${at + 1} is refused, and took effect`;
  }
  return undefined;
}

/** All leaders die now. Readers must find the truth. Or upkeep comes first, and must leave nothing but the truth. */
async function audit(world: World): Promise<string | undefined> {
  const { store: stored } = world;
  const truth = truthOf(world);
  for (const key of KEYS) {
    const read = await alone(stored).intents.read(placeOf(key), { deadlineMs: DEADLINE_MS });
    const value = read.type === "ok" ? valueIn(read.state) : "nothing";
    if (value !== truth[key]) return `a get of ${key} would return ${value}, and not ${truth[key]}`;
  }
  const upkeep = alone(stored);
  for (const key of KEYS) await upkeep.intents.cleanUp(placeOf(key));
  for (const key of KEYS) {
    const state = upkeep.store().states[key];
    if (state?.intent || state?.commits) return `upkeep would leave ${key} unfinished`;
    if (valueIn(state) !== truth[key])
      return `upkeep would leave ${valueIn(state)} in ${key}, and not ${truth[key]}`;
  }
  return undefined;
}

/** A node that has a copy of the store to itself, long after all calls began. */
function alone(first: Store) {
  let store = first;
  const { intents } = transactionsAt(2 * OLD_MS, async (key, question) => {
    const { answer, after } = ask(store, key, question);
    store = after;
    return answer.outcome;
  });
  return { intents, store: () => store };
}

/** Two moments with the same name have the same future. */
function nameOf({ store, parties, copies, faults, history }: World): string {
  const calls = parties.map(
    ({ progress, since = "", basedOn = "" }) => `${progress.id}.${since}.${basedOn}`,
  );
  const isOpen = ({ number, name }: Copy): boolean =>
    parties[number - 1]!.progress.open.some((request) => request.name === name);
  const late = copies
    .filter((copy) => !copy.hasArrived || isOpen(copy))
    .map(({ number, name, hasArrived }) => `${number}${name}${hasArrived}`);
  const past = history.map(({ operation, since }) => `${operation}.${since}`);
  return `${nameOfStore(store)} ${calls} ${late.sort()} ${faults} ${past}`;
}

function eventsOf(path: Path | undefined): string[] {
  return path === undefined ? [] : [...eventsOf(path.before), path.event];
}
