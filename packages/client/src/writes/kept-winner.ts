import { CoterieError } from "../coterie-error.ts";
import { putRuleOf } from "../merge/put-rule.ts";
import type { MergeFunction } from "../options/bucket-options.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import { expiryAfter } from "./updates.ts";
import type { WinnerOf } from "./write-steps.ts";

/**
 * For a merge with a rule for puts. A stored value that wins is written again with its expiry, so that it is on as many
 * replicas as the put has asked for. A value that cannot be read or compared never wins, so that a put can repair it.
 */
export function winnerUnder<T>(
  merge: MergeFunction<T>,
  codec: ValueCodec<T>,
): WinnerOf | undefined {
  const rule = putRuleOf(merge);
  if (rule === undefined) return undefined;
  const decide: WinnerOf = async (write, siblings) => {
    const written = await codec.decode(write.value!);
    const values: T[] = await Promise.all(siblings.map((each) => codec.decode(each)));
    const stored = values.reduce((a, b) => merge(a, b));
    const result = rule(stored, written);
    if (result === written) return undefined;
    const winners = siblings.filter((_, i) => values[i] === result);
    if (winners.length > 0)
      return {
        value: await codec.encode(result, write.key, winners),
        terms: expiryAfter(winners, { keepExpiry: true }),
      };
    const { ttlMs, expiresAtMs } = write.options;
    return { value: await codec.encode(result, write.key), terms: { ttlMs, expiresAtMs } };
  };
  return async (write, siblings) => {
    if (write.value === undefined || siblings.length === 0) return undefined;
    const deciding = decide(write, siblings).catch((error: unknown) => {
      if (error instanceof TypeError || error instanceof CoterieError) return undefined;
      throw error;
    });
    return codec.inTime(deciding, () => write.left());
  };
}
