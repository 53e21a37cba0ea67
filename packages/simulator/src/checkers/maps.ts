import type { CallOutcome } from "../history/history.ts";
import { mayHaveHappened } from "./causality.ts";

/** A call that changes a field of a map. */
interface FieldCall {
  readonly path: readonly string[];
  /** Whether only primaries counted. */
  readonly strict: boolean;
  readonly beganMs: number;
  readonly endMs: number;
  readonly outcome: CallOutcome | "pending";
}

/** What clients do to a map whose counters are cleared now and then, and whose other fields nobody removes. */
export type MapChange = FieldCall &
  (
    | {
        readonly type: "increment";
        /** Another power of two for each increment of a counter, so the value shows which ones count. */
        readonly by: number;
      }
    | {
        readonly type: "clear";
        /** It can take only what began before this time. `Infinity`: an attempt may have looked at any time. */
        readonly lookedUntilMs: number;
      }
    | { readonly type: "add" | "set" | "enable"; readonly value: string | true }
  );

type Of<Type extends MapChange["type"]> = MapChange & { readonly type: Type };

/** Compares the end of a map, as a reader gets it, with a plain account of its changes. Returns sentences. */
export function faultsOfMap(changes: readonly MapChange[], shown: unknown): string[] {
  const fields = new Map<string, MapChange[]>();
  for (const change of changes) {
    if (change.type === "clear") continue;
    const name = change.path.join(".");
    fields.set(name, [...(fields.get(name) ?? []), change]);
  }
  const clears = changes.filter((change) => change.type === "clear");
  return [...fields].flatMap(([name, writes]) => {
    const { path } = writes[0]!;
    const value = path.reduce((map, field) => (map as Record<string, unknown>)?.[field], shown);
    const increments = writes.filter((write) => write.type === "increment");
    const fault =
      increments.length > 0
        ? faultOfClearedCounter(
            increments,
            clears.filter((clear) => clear.path.every((field, i) => path[i] === field)),
            Number(value ?? 0),
          )
        : faultOfKeptField(writes as Of<"add" | "set" | "enable">[], value);
    return fault === undefined ? [] : [`${name} is ${JSON.stringify(value) ?? "absent"}, ${fault}`];
  });
}

function faultOfClearedCounter(
  increments: readonly Of<"increment">[],
  clears: readonly Of<"clear">[],
  value: number,
): string | undefined {
  let rest = BigInt(value);
  for (const increment of increments.filter(mayHaveHappened)) {
    const { by, beganMs, endMs, outcome } = increment;
    const counts = (rest & BigInt(by)) !== 0n;
    if (counts) rest -= BigInt(by);
    const mayBeCleared = clears.some(
      (clear) => mayHaveHappened(clear) && clear.lookedUntilMs > beganMs,
    );
    if (!counts && outcome === "ok" && !mayBeCleared) return `and ${by} was lost or counted twice`;
    const isCleared =
      isCertain(increment) && clears.some((clear) => isCertain(clear) && clear.beganMs > endMs);
    if (counts && isCleared) return `and ${by} counts though it was cleared`;
  }
  return rest === 0n ? undefined : "which is no sum of its increments";
}

/** A set, a register or a flag that nobody has removed. */
function faultOfKeptField(
  writes: readonly Of<"add" | "set" | "enable">[],
  shown: unknown,
): string | undefined {
  const values: unknown[] = shown === undefined ? [] : [shown].flat();
  const possible: unknown[] = writes.filter(mayHaveHappened).map(({ value }) => value);
  const strange = values.find((value) => !possible.includes(value));
  if (strange !== undefined) return `and nobody has written ${strange} there`;
  const lost = writes.find(
    ({ type, value, outcome }) =>
      outcome === "ok" && (type === "add" ? !values.includes(value) : values.length === 0),
  );
  return lost && `though ${lost.value} was acknowledged and nobody has removed it`;
}

/** Every later strict call sees it. */
function isCertain({ outcome, strict }: FieldCall): boolean {
  return outcome === "ok" && strict;
}
