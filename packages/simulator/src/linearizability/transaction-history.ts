/** Values by their keys. An absent key has the empty string. Every other value is written only once. */
export type Values = Readonly<Record<string, string>>;

/** A call that reads and writes some keys at one moment, as its client saw it. */
export interface TransactionCall {
  readonly client: string;
  readonly startMs: number;
  /** `Infinity`: the call is in doubt. It may have its effect at any time from its start on, or never. */
  readonly endMs: number;
  /** For a call in doubt whose keys could not tell of it: it has had its effect by this time, or never has one. */
  readonly overMs?: number | undefined;
  readonly reads: Values;
  readonly writes: Values;
  /** The call was refused, because a key had another value than in `reads`. */
  readonly isMismatch?: boolean;
}

const ORDERS_MAX = 200_000;

/**
 * Says why the calls are not strictly serializable: no order of them explains every answer, and puts no call before one
 * that had ended when it began. That is linearizability of all keys as one object. The search is that of
 * `checkLinearizable`, but it places each read as soon as it fits, because pages and feeds make many at a time.
 */
export function whyNotSerializable(given: readonly TransactionCall[]): string | undefined {
  // No two puts have the same value. So a call whose value was read has had its effect.
  const answered = given.filter(({ endMs }) => endMs < Infinity);
  const read = new Set(answered.flatMap(({ reads }) => Object.values(reads)));
  const calls = given.map((call) => {
    const wasRead = Object.values(call.writes).some((each) => each !== "" && read.has(each));
    return call.overMs !== undefined && wasRead ? { ...call, endMs: call.overMs } : call;
  });
  const seen = new Set(calls.flatMap(({ reads }) => Object.values(reads)));
  // Each call in doubt can double the search. Most of those whose values nobody has seen had no effect.
  const likely = calls.filter(
    ({ endMs, writes }) => endMs < Infinity || Object.values(writes).some((each) => seen.has(each)),
  );
  const why = search(likely);
  return why === undefined || likely.length === calls.length ? why : search(calls);
}

function search(calls: readonly TransactionCall[]): string | undefined {
  const numbers = new Map(calls.map((call, i) => [call, i]));
  const tried = new Set<string>();
  let stuck = { dueMs: -Infinity, why: "" };

  const hasOrder = (values: Values, unplaced: readonly TransactionCall[]): boolean => {
    const { left, dueMs } = withoutFittingReads(values, unplaced);
    if (dueMs === Infinity) return true;
    const begun = left.filter(({ startMs }) => startMs <= dueMs);
    const name = `${begun.map((call) => numbers.get(call))} ${Object.entries(values).sort()}`;
    if (tried.has(name) || tried.size === ORDERS_MAX) return false;
    tried.add(name);
    if (dueMs > stuck.dueMs) {
      const call = begun.find(({ endMs }) => endMs === dueMs)!;
      stuck = { dueMs, why: `${inWords(call)}, when the keys have ${JSON.stringify(values)}` };
    }
    const next = begun.filter((call) => !isRead(call) && fits(call, values));
    next.sort((a, b) => (a.endMs === b.endMs ? 0 : a.endMs - b.endMs));
    return next.some((call) =>
      hasOrder(
        { ...values, ...call.writes },
        mayStay(call) ? left : left.filter((other) => other !== call),
      ),
    );
  };

  if (hasOrder({}, calls)) return undefined;
  return tried.size === ORDERS_MAX
    ? `no order of the calls was found among ${ORDERS_MAX}. The best one ends before ${stuck.why}`
    : `no order of the calls explains every answer. The best one ends before ${stuck.why}`;
}

/** `dueMs` is the first end of the calls that are left. Only a call that has begun by then can be the next. */
function withoutFittingReads(
  values: Values,
  calls: readonly TransactionCall[],
): { left: readonly TransactionCall[]; dueMs: number } {
  for (let left = calls; ;) {
    const dueMs = left.reduce((first, { endMs }) => Math.min(first, endMs), Infinity);
    const rest = left.filter(
      (call) => call.startMs > dueMs || !isRead(call) || !fits(call, values),
    );
    if (rest.length === left.length) return { left, dueMs };
    left = rest;
  }
}

function isRead({ writes }: TransactionCall): boolean {
  return Object.keys(writes).length === 0;
}

function fits({ reads, isMismatch = false }: TransactionCall, values: Values): boolean {
  return Object.entries(reads).every(([key, read]) => (values[key] ?? "") === read) !== isMismatch;
}

/** A call in doubt that replaces a value which it has read never fits again. So orders with and without it can meet. */
function mayStay({ endMs, reads, writes }: TransactionCall): boolean {
  return endMs === Infinity && Object.keys(writes).some((key) => reads[key]);
}

function inWords({ client, startMs, endMs, reads, writes, isMismatch }: TransactionCall): string {
  const what = `${isMismatch ? "does not find" : "reads"} ${JSON.stringify(reads)}`;
  const when = `from ${startMs.toFixed(1)} to ${endMs.toFixed(1)} ms`;
  return `${client} ${what} and writes ${JSON.stringify(writes)}, ${when}`;
}
