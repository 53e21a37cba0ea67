import type { SequentialModel } from "./linearizable.ts";

/** A call on a number. A delete sets it to 0. */
export type NumberInput =
  | { readonly type: "read" }
  | { readonly type: "set"; readonly value: number }
  | { readonly type: "add"; readonly by: number; readonly min?: number; readonly max?: number };

/** The number after the call, and whether a limit has refused it. */
export interface NumberOutput {
  readonly value: number;
  readonly isRefused: boolean;
}

/** One number that can be read, set, and changed within limits. Beyond a limit, it may only move towards it. */
export const numberModel: SequentialModel<number, NumberInput, NumberOutput> = {
  initial: 0,
  step(before, input, output) {
    let value = input.type === "set" ? input.value : before;
    let isRefused = false;
    if (input.type === "add") {
      const { by, min = -Infinity, max = Infinity } = input;
      const distanceOf = (number: number): number => Math.max(min - number, number - max, 0);
      const overshoots = before > max ? before + by < min : before + by > max;
      const isNearer = distanceOf(before + by) < distanceOf(before) && !overshoots;
      isRefused = distanceOf(before + by) > 0 && !isNearer;
      if (!isRefused) value += by;
    }
    const fits = output === undefined || (output.value === value && output.isRefused === isRefused);
    return fits ? value : undefined;
  },
  keyOf: String,
};
