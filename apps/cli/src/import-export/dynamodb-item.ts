import type { Line } from "../shared/input/read-lines.ts";

type Fields = Readonly<Record<string, unknown>>;

/** A part of an item is not what DynamoDB writes. */
class NotTyped extends Error {}

const TYPES = ["S", "N", "B", "BOOL", "NULL", "M", "L", "SS", "NS", "BS"];
/** DynamoDB also takes `+1`, `007` and `.5`, which JSON does not. */
const NUMBER = /^(?:\+|(-))?(?=\.?\d)0*(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/;

/**
 * Turns a record in DynamoDB's typed JSON into plain JSON: `{"Item":{"n":{"N":"7"}}}` becomes `{"n":7}`. Numbers keep
 * all their digits, sets become arrays, and binary values stay base64.
 *
 * A record of an incremental export is a change, which needs `mayReplace`. If it has no new image, the item was
 * deleted, and the result has only the fields of its key.
 */
export function plainItem(
  text: string,
  mayReplace: boolean,
): Pick<Line, "text" | "fault" | "isDeletion" | "changedMicros" | "binaryFields"> {
  let record: unknown;
  try {
    record = JSON.parse(text);
  } catch {
    // Whoever reads the record says what is wrong with it.
    return { text };
  }
  if (!isObject(record)) return { text };
  const { Item, Keys, NewImage, Metadata } = record;
  try {
    if (!isItem(Keys)) return itemOf(isItem(Item) ? Item : record);
    if (mayReplace) {
      const changedMicros = microsOf(Metadata);
      return NewImage === undefined
        ? { ...itemOf(Keys), changedMicros, isDeletion: true }
        : { ...itemOf(NewImage), changedMicros };
    }
    const fault = "it is a change from an incremental export: add --replace, to replace and delete";
    return { text: undefined, fault };
  } catch (error) {
    if (error instanceof RangeError) return { text: undefined, fault: "it is nested too deeply" };
    if (!(error instanceof NotTyped)) throw error;
    const fault = `its field "${error.message}" is no typed value of DynamoDB, such as {"S":"text"} or {"N":"7"}`;
    return { text: undefined, fault };
  }
}

function itemOf(fields: unknown): Pick<Line, "text" | "binaryFields"> {
  const text = mapOf(fields, "");
  const item = fields as Record<string, Fields>;
  const binaryFields = Object.keys(item).filter((name) => "B" in item[name]!);
  return { text, ...(binaryFields.length > 0 && { binaryFields }) };
}

/** Takes the time with or without its type. */
function microsOf(metadata: unknown): number {
  const time = isObject(metadata) ? metadata["WriteTimestampMicros"] : undefined;
  const micros = Number(isObject(time) ? time["N"] : (time ?? 0));
  if (Number.isSafeInteger(micros) && micros >= 0) return micros;
  throw new NotTyped("Metadata.WriteTimestampMicros");
}

/** Whether a parsed record is an item in typed JSON, or a line of an export. */
export function isOfDynamoDb(record: object): boolean {
  const { Item, Keys } = record as Fields;
  return [Item, Keys, record].some(isItem);
}

function isItem(value: unknown): value is Fields {
  const fields = isObject(value) ? Object.values(value) : [];
  return fields.length > 0 && fields.some((field) => TYPES.includes(typeOf(field)));
}

function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** The name of the only field of an object. Otherwise it is empty. */
function typeOf(typed: unknown): string {
  const names = isObject(typed) ? Object.keys(typed) : [];
  return names.length === 1 ? names[0]! : "";
}

function mapOf(fields: unknown, path: string): string {
  if (!isObject(fields)) throw new NotTyped(path);
  const plain = Object.entries(fields).map(
    ([name, typed]) => `${JSON.stringify(name)}:${plainOf(typed, path ? `${path}.${name}` : name)}`,
  );
  return `{${plain.join(",")}}`;
}

function plainOf(typed: unknown, path: string): string {
  const type = typeOf(typed);
  const value = type === "" ? undefined : (typed as Fields)[type];
  if (type === "M") return mapOf(value, path);
  if (type === "NULL" && value === true) return "null";
  if (type === "BOOL" && typeof value === "boolean") return String(value);
  if ((type === "S" || type === "B") && typeof value === "string") return JSON.stringify(value);
  if (Array.isArray(value) && ["L", "SS", "NS", "BS"].includes(type)) {
    const members = type === "L" ? value : value.map((each) => ({ [type[0]!]: each }));
    return `[${members.map((each) => plainOf(each, path)).join(",")}]`;
  }
  const parts = type === "N" && typeof value === "string" ? NUMBER.exec(value) : null;
  if (parts === null) throw new NotTyped(path);
  const [, sign = "", whole, fraction, exponent = ""] = parts;
  return `${sign}${whole || "0"}${fraction ? `.${fraction}` : ""}${exponent}`;
}
