import { ByteReader } from "@coterie/core";
import type Database from "better-sqlite3";

/**
 * What a column contains. SQLite stores its type with each value. If a bit of the type has flipped on the disk, the
 * bytes come back as a text or a number.
 */
export type Column = Uint8Array | number | string | null;
export type Row = [key: Column, value: Column, link?: Column];

/** All keys and values in one blob, and their lengths and links as JSON arrays. */
type Joined = [bytes: Uint8Array | null, keyLengths: string, valueLengths: string, links?: string];

/** A longer key or value costs more to copy than a buffer of its own. */
const JOINED_BYTES_MAX = 2_048;

/**
 * Reads the rows of a range. The driver makes a buffer for each blob, which is most of the cost of a small row. So
 * SQLite joins them into one, of which the keys and values are views.
 */
export class RangeQuery<Bounds extends unknown[]> {
  readonly #joined: Database.Statement<unknown[], Joined>;
  readonly #separate: Database.Statement<unknown[], Row>;

  /** `source` is the query from its `FROM` on. */
  constructor(database: Database.Database, source: string, hasLinks = false) {
    const short = (column: string): string =>
      `iif(typeof(${column}) = 'blob' AND length(${column}) <= ${JOINED_BYTES_MAX}, ${column}, NULL)`;
    const link = hasLinks ? ", link" : "";
    const links = hasLinks ? ", json_group_array(CAST(link AS INTEGER))" : "";
    this.#joined = database.prepare(
      `SELECT CAST(group_concat(k || v, '') AS BLOB), json_group_array(length(k)), json_group_array(length(v))${links}
       FROM (SELECT ${short("key")} AS k, ${short("value")} AS v${link} ${source})`,
    );
    this.#separate = database.prepare(`SELECT key, value${link} ${source}`);
    for (const statement of [this.#joined, this.#separate]) statement.raw();
  }

  all(...bounds: Bounds): Row[] {
    return split(this.#joined.get(...bounds)!) ?? this.#separate.all(...bounds);
  }
}

/** Undefined if a row is missing in the blob, because it is long, has the id of a large value, or is damaged. */
function split([bytes, keyLengths, valueLengths, links]: Joined): Row[] | undefined {
  if (keyLengths === "[]") return [];
  if (bytes === null || keyLengths.includes("null") || valueLengths.includes("null"))
    return undefined;
  const keys: number[] = JSON.parse(keyLengths);
  const values: number[] = JSON.parse(valueLengths);
  const { buffer, byteOffset } = bytes;
  const reader = new ByteReader(new Uint8Array(buffer, byteOffset, bytes.length));
  // SQLite joins blobs as text. It keeps their zero bytes, but does not promise that.
  if (keys.reduce((sum, length, i) => sum + length + values[i]!, 0) !== bytes.length)
    return undefined;
  if (links === undefined)
    return keys.map((length, i) => [reader.raw(length), reader.raw(values[i]!)]);
  const numbers: (number | null)[] = JSON.parse(links);
  return keys.map((length, i) => [reader.raw(length), reader.raw(values[i]!), numbers[i]!]);
}
