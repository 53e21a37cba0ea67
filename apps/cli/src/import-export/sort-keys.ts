import { CoterieError, type Key, type KeysOptions, type RawBucket } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { inGroup } from "../shared/connection/group-option.ts";
import { type KeyType, sortablePart } from "../shared/input/key-types.ts";
import type { Line } from "../shared/input/read-lines.ts";
import { recordOf } from "./import-lines.ts";
import { keyTypesOf, type RecordShape } from "./record-shape.ts";

interface SortKeyOptions {
  readonly shape: RecordShape | undefined;
  readonly group?: string | undefined;
  readonly dynamodb?: boolean | undefined;
  /** Undefined if the bucket does not exist, and in a dry run. */
  readonly existing?: { readonly bucket: RawBucket; readonly read: KeysOptions } | undefined;
  readonly say: (sentence: string) => void;
}

const SAMPLED_KEYS = 100;
/** Hexadecimal or decimal digits, as `sortablePart` writes them. Neither base64 nor a number looks like this. */
const SORTABLE = /^(([\da-f]{2})+|(-?|--|:)\d{20,}(\.\d+)?)\+$/;

/**
 * Chooses the types of keys in groups, unless the user has named them. The sort key of a DynamoDB table has one type,
 * so the first record decides. Other files do not say whether their keys have an order, and get only a remark.
 */
export function withSortKeys(
  lines: AsyncIterable<Line>,
  options: SortKeyOptions,
): AsyncIterable<Line> {
  const { shape, group } = options;
  const isGrouped = (group ?? shape?.groupField) !== undefined;
  return isGrouped && shape && !shape.keyTypes ? typed(lines, shape, options) : lines;
}

async function* typed(
  lines: AsyncIterable<Line>,
  shape: RecordShape,
  options: SortKeyOptions,
): AsyncGenerator<Line> {
  let chosen: Pick<Line, "keyTypes"> | undefined;
  for await (const line of lines) {
    chosen ??= await choose(line, shape, options);
    yield { ...line, ...chosen };
  }
}

/** Undefined if the line has no record. */
async function choose(
  line: Line,
  shape: RecordShape,
  options: SortKeyOptions,
): Promise<Pick<Line, "keyTypes"> | undefined> {
  const { dynamodb, existing, say } = options;
  const record = recordOf(line, options);
  if (typeof record === "string") return undefined;
  const keyTypes = keyTypesOf(line, shape, dynamodb === true);
  if (keyTypes.every((type) => type === "text")) return {};
  const isSortKey = dynamodb && shape.groupField !== undefined && keyTypes.length === 1;
  if (!isSortKey) {
    say(
      `the keys of a group sort as text, with 10 before 9: to sort them by value, import into a new bucket with --key-types ${keyTypes.join()}`,
    );
    return {};
  }
  const type = keyTypes[0]!;
  // Keys of another form would stand beside the existing ones, which programs read, and would never replace them.
  if (existing !== undefined && (await hasTextKeys(existing, record.group, type).catch(explain))) {
    say(
      "the bucket has its sort keys as text, so this import writes them as text too: to get the order of DynamoDB, import into a new bucket",
    );
    return {};
  }
  const text = String(record.key);
  say(
    `the sort key keeps its order: ${text} becomes the key ${sortablePart(text, type)}, as with sortable() of the SDK. For keys as they stand in the file, add --key-types text`,
  );
  return { keyTypes };
}

/** Asks the group of the first record, and if that does not tell, the other groups. */
async function hasTextKeys(
  { bucket, read }: NonNullable<SortKeyOptions["existing"]>,
  first: Key | undefined,
  type: KeyType,
): Promise<boolean> {
  for (const place of [inGroup(bucket, first), bucket]) {
    // It begins at the lowest group, because the keys without a group would come first and fill the sample.
    const start = place === bucket ? { afterGroup: "\0", after: "\0" } : {};
    for await (const { key } of place.keys({ ...read, ...start, limit: SAMPLED_KEYS })) {
      if (SORTABLE.test(key)) return false;
      if (sortablePart(key, type) !== undefined) return true;
    }
  }
  return false;
}

function explain(error: unknown): never {
  if (!(error instanceof CoterieError && error.code === "FORBIDDEN")) throw error;
  const cure = "name the form of its sort keys with --key-types text, number or binary";
  throw new CliError("usage", `you may not read the keys that the bucket has: ${cure}`);
}
