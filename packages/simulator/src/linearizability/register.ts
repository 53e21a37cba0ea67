import {
  checkLinearizable,
  type Linearizability,
  type Operation,
  type SequentialModel,
} from "./linearizable.ts";

/** A call on a register. A compare-and-set answers whether it took place. */
export type RegisterInput =
  | { readonly type: "read" }
  | { readonly type: "write"; readonly value: string }
  | { readonly type: "compareAndSet"; readonly expected: string; readonly value: string };

/** What a read found, or whether a compare-and-set took place. An absent value is the empty string. */
export type RegisterOutput = string | boolean;

/** One value that can be read, written, and compared and set. */
export const registerModel: SequentialModel<string, RegisterInput, RegisterOutput> = {
  initial: "",
  step(value, input, output) {
    switch (input.type) {
      case "read":
        return output === undefined || output === value ? value : undefined;
      case "write":
        return input.value;
      case "compareAndSet": {
        const fits = value === input.expected;
        if (output !== undefined && output !== fits) return undefined;
        return fits ? input.value : value;
      }
    }
  },
  keyOf: (value) => value,
};

export interface KeyedOperation extends Operation<RegisterInput, RegisterOutput> {
  readonly key: string;
}

/** Checks the register of each key separately, and returns those that are not linearizable. */
export function checkRegisters(
  operations: readonly KeyedOperation[],
): ReadonlyMap<
  string,
  Exclude<Linearizability<RegisterInput, RegisterOutput>, { type: "linearizable" }>
> {
  const byKey = new Map<string, KeyedOperation[]>();
  for (const operation of operations) {
    const others = byKey.get(operation.key);
    if (others === undefined) byKey.set(operation.key, [operation]);
    else others.push(operation);
  }
  const faults = new Map();
  for (const [key, each] of byKey) {
    const isExplained = shorterHistories(each).some(
      (shorter) => checkLinearizable(registerModel, shorter).type === "linearizable",
    );
    if (isExplained) continue;
    const result = checkLinearizable(registerModel, each);
    if (result.type !== "linearizable") faults.set(key, result);
  }
  return faults;
}

/**
 * The history without calls in doubt that probably had no effect: first without deletes, then with them. Each call in
 * doubt can double the search. It may also take effect after all others. So an order of a shorter history, with the
 * missing calls at its end, is an order of the whole one.
 */
function shorterHistories(calls: readonly KeyedOperation[]): readonly KeyedOperation[][] {
  const seen = new Set<RegisterOutput | undefined>();
  for (const { input, output } of calls) {
    seen.add(input.type === "compareAndSet" ? input.expected : output);
  }
  return [false, true].map((withDeletes) =>
    calls.filter(({ input, output, endMs }) => {
      if (output !== undefined || endMs !== Number.POSITIVE_INFINITY) return true;
      return input.type !== "read" && (input.value === "" ? withDeletes : seen.has(input.value));
    }),
  );
}
