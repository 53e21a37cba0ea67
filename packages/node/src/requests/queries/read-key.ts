import type { RowKey } from "@coterie/core";
import { JsonFields, parseRowKey } from "@coterie/shard-engine";
import {
  Encoding,
  type GetRequest,
  type GetResponse,
  type QueryIndexRequest,
  weighPage,
} from "@coterie/wire";
import { type Failure, isFailure } from "../../local/wire/failure.ts";
import type { QueriedTerms } from "./query-bounds.ts";
import type { ReadKey } from "./query-page.ts";

const NOTHING = new Uint8Array(0);

/** What a query needs to read and check a key. */
export interface KeyCheck {
  /** With the generation of its bucket, and the time that it has. */
  readonly request: QueryIndexRequest;
  readonly fields: readonly string[];
  readonly terms: QueriedTerms;
  get(request: GetRequest): Promise<GetResponse | Failure>;
}

/** Gets a key with the options of a query, and finds the terms of its live values. */
export async function readKey(
  { request, fields, terms: range, get }: KeyCheck,
  rowKey: RowKey,
): Promise<ReadKey | Failure> {
  const { key, keyGroup: group } = parseRowKey(rowKey);
  const terms: Uint8Array[] = [];
  let answer: GetResponse | undefined;
  do {
    const part = await get(getOf(request, key, group, answer?.next ?? NOTHING));
    if (isFailure(part)) return part;
    answer = part;
    if (!answer.continues) terms.length = 0;
    for (const { value, encoding } of answer.siblings) {
      if (encoding !== Encoding.JSON) continue;
      const term = new JsonFields(value).firstTermIn(fields, range, request.reverse, range.view);
      if (term !== undefined) terms.push(term);
    }
  } while (answer.next.length > 0);
  const { siblings, context, version, continues } = answer;
  const whole = {
    $typeName: "coterie.v1.RangeEntry",
    key,
    siblings,
    context,
    version,
    tooLarge: false,
  } as const;
  const tooLarge = continues && !request.keysOnly;
  const entry =
    continues || request.keysOnly || terms.length === 0
      ? { ...whole, siblings: [], context: tooLarge ? NOTHING : context, tooLarge }
      : whole;
  const match = { $typeName: "coterie.v1.IndexMatch", group: group ?? NOTHING, entry } as const;
  return { match, terms, bytes: weighPage({ entries: [whole] }) + match.group.length };
}

function getOf(
  { bucket, r, level, strict, monotonic, timeoutMs, generation, regions }: QueryIndexRequest,
  key: Uint8Array,
  group: Uint8Array | undefined,
  part: Uint8Array,
): GetRequest {
  return {
    $typeName: "coterie.v1.GetRequest",
    bucket,
    key: group ? NOTHING : key,
    groupedKey: group && { $typeName: "coterie.v1.GroupedKey", group, key },
    r,
    level,
    strict,
    monotonic,
    timeoutMs,
    attemptedAgain: [],
    part,
    generation,
    regions,
  };
}
