import { toHex } from "@coterie/core";
import {
  Error_Code,
  type KeyOutcome,
  type WriteManyRequest,
  type WriteManyResponse,
} from "@coterie/wire";
import { type Failure, failure, isFailure } from "../local/wire/failure.ts";
import { keyOf } from "../local/wire/request-key.ts";

const WRITES_MAX = 1_000;

/**
 * Serves a page of writes for a client without a session. `serve` takes each one along the path of a single write. They
 * begin in one turn of the event loop, like the calls of a frame, and so share their frames and commits.
 */
export async function writeMany(
  { writes }: WriteManyRequest,
  serve: (kind: "put" | "delete", request: object) => Promise<object>,
): Promise<WriteManyResponse | Failure> {
  const why = whyInvalid(writes);
  if (why !== undefined) return failure(Error_Code.INVALID, `${why}: nothing was done`);
  const outcomes = writes.map(async ({ write }): Promise<KeyOutcome> => {
    const value = await serve(write.case!, write.value!);
    const outcome = { case: isFailure(value) ? "error" : write.case, value };
    return { $typeName: "coterie.v1.KeyOutcome", outcome: outcome as KeyOutcome["outcome"] };
  });
  return { $typeName: "coterie.v1.WriteManyResponse", outcomes: await Promise.all(outcomes) };
}

function whyInvalid(writes: WriteManyRequest["writes"]): string | undefined {
  if (writes.length > WRITES_MAX)
    return `a call has at most ${WRITES_MAX} writes, and this one has ${writes.length}`;
  const places = new Map<string, number>();
  for (const [i, { write }] of writes.entries()) {
    if (write.case === undefined) return `writes[${i}] is neither a put nor a delete`;
    const { key, group } = keyOf(write.value);
    const name = `${group ? toHex(group) : ""}/${toHex(key)}/${write.value.bucket}`;
    const first = places.get(name);
    if (first !== undefined)
      return `writes[${i}] has the key of writes[${first}], and the two have no order`;
    places.set(name, i);
  }
  return undefined;
}
