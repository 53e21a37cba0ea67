import {
  cutBytes,
  decodeUtf8,
  encodeUtf8,
  isRestored,
  isWellFormed,
  type JsonLoss,
  jsonLosses,
  pathToText,
  whyNotJson,
  whyRounded,
} from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";
import type { Basis, Read } from "../result.ts";
import { type CallLimits, type Waits, waitInTime } from "../time/call-time.ts";
import { type FullKey, showKey } from "./key.ts";
import { type EncodingName, lastExpiryOf, type RawRead, type RawValue } from "./raw-value.ts";
import { andThen } from "./shown.ts";
import { snapshot } from "./snapshot.ts";
import { describeIssues, type StandardSchema } from "./standard-schema.ts";
import { hasDroppedField, withUnknownFields } from "./unknown-fields.ts";

type Validated<T> = Awaited<ReturnType<StandardSchema<unknown, T>["~standard"]["validate"]>>;

/** The stored values that a write was made from. */
export type Replaced = readonly RawValue[] | Promise<readonly RawValue[]>;

const encoder = new TextEncoder();
const SHORT_TEXT_MAX = 1_024;

export const SCHEMA_TOO_SLOW =
  "the bucket's schema has not returned in time (nothing was done): make it faster, or raise timeoutMs";

/** Converts between the values of a bucket and the bytes of a version. Checks both directions with the schema. */
export class ValueCodec<T> {
  readonly #bucket: string;
  readonly #encoding: EncodingName;
  readonly #schema: StandardSchema<unknown, T> | undefined;
  readonly #waits: Waits | undefined;
  #isSchemaAsync = false;
  #dropsFields = false;
  /** The values of the reads that may become a basis, by their contexts. Empty unless the schema drops fields. */
  readonly #reads = new WeakMap<Uint8Array, readonly RawValue[]>();

  constructor(
    bucket: string,
    encoding: EncodingName,
    schema?: StandardSchema<unknown, T>,
    waits?: Waits,
  ) {
    this.#waits = waits;
    this.#bucket = bucket;
    this.#encoding = encoding;
    this.#schema = schema;
  }

  /** Whether values can have dates. Only a schema restores them from JSON. */
  get mayHaveDates(): boolean {
    return this.#schema !== undefined;
  }

  /** Throws if a node cannot make the values of this bucket, as it does for an increment. */
  requirePlainJson(): void {
    if (this.#encoding !== "json")
      throw this.#invalid(`is opened as ${this.#encoding}, and an increment writes JSON`);
    if (this.#schema !== undefined)
      throw this.#invalid(
        "is opened with a schema, which a node cannot check: open it without one for increments, and pass min and max",
      );
  }

  /** Whether the schema has ever dropped a field of a value that was read. */
  get dropsFields(): boolean {
    return this.#dropsFields;
  }

  /** What a put with this basis replaces, if the basis is a read through this codec and the schema drops fields. */
  replacedBy(basis: Basis | undefined): readonly RawValue[] | undefined {
    return this.#dropsFields && typeof basis === "object"
      ? this.#reads.get(basis?.context)
      : undefined;
  }

  /** Waits for a result that the schema has to check, within the limits of its call. A schema may hang. */
  inTime<R>(result: R | Promise<R>, left: () => CallLimits): R | Promise<R> {
    if (this.#schema === undefined || this.#waits === undefined || !isPromise(result))
      return result;
    return waitInTime(result, left(), this.#waits, SCHEMA_TOO_SLOW);
  }

  /**
   * Like `encode`, for a put that may wait in a queue before it looks at the result. Only a failure or a schema needs
   * a promise. The bytes may be a part of a larger array, so copy them to keep them.
   */
  encodePut(
    value: T,
    key: FullKey,
    limits: CallLimits,
    replaced?: Replaced,
  ): RawValue | Promise<RawValue> {
    let encoded: RawValue | Promise<RawValue>;
    try {
      encoded = this.#schema
        ? this.inTime(this.encode(value, key, replaced), () => limits)
        : this.#bytesOf(value, shortLivedUtf8);
    } catch (error) {
      encoded = Promise.reject(error);
    }
    if (encoded instanceof Promise) encoded.catch(() => {});
    return encoded;
  }

  /**
   * Encodes what the value is now. The caller may change it before the promise resolves. The fields of `replaced` that
   * the schema does not know are kept.
   */
  async encode(value: T, key?: FullKey, replaced: Replaced = []): Promise<RawValue> {
    if (this.#schema === undefined) return this.#bytesOf(value);
    const result = this.#validateNow(this.#schema, value);
    const checked = this.#valueOf(isPromise(result) ? await result : result, "to be written", key);
    const encoded = await this.#bytesOf(checked);
    if (!this.#dropsFields || encoded.encoding !== "json") return encoded;
    let text = decodeUtf8(encoded.bytes);
    for (const { bytes, encoding } of await replaced) {
      if (encoding !== "json") continue;
      text = await withUnknownFields(text, decodeUtf8(bytes), (each) => this.#readAgain(each));
    }
    return { bytes: encodeUtf8(text), encoding: "json" };
  }

  #bytesOf(value: T, utf8 = encodeUtf8): RawValue | Promise<RawValue> {
    switch (this.#encoding) {
      case "bytes":
        if (value instanceof Uint8Array) return { bytes: snapshot(value), encoding: "bytes" };
        throw this.#invalid("takes a Uint8Array");
      case "utf8":
        if (typeof value !== "string") throw this.#invalid("takes a string");
        if (isWellFormed(value)) return { bytes: utf8(value), encoding: "utf8" };
        throw this.#invalid("takes whole characters, and this text was cut within one");
      case "json":
        return andThen(
          this.#json(value),
          (text): RawValue => ({ bytes: utf8(text), encoding: "json" }),
        );
    }
  }

  /** Encodes the result of an update's function as soon as it is there. Undefined stands for a delete. */
  async encodeChange(
    result: T | undefined | Promise<T | undefined>,
    key: FullKey,
    replaced: Replaced,
  ): Promise<RawValue | undefined> {
    const value = isPromise(result) ? await result : result;
    return value === undefined ? undefined : this.encode(value, key, replaced);
  }

  /** An asynchronous schema may look at the value later, so it gets a copy. Only a result shows that it is one. */
  #validateNow(schema: StandardSchema<unknown, T>, value: T): Validated<T> | Promise<Validated<T>> {
    if (!this.#isSchemaAsync) {
      const result = schema["~standard"].validate(value);
      if (!isPromise(result)) return result;
      result.then(undefined, () => {});
      this.#isSchemaAsync = true;
    }
    return schema["~standard"].validate(this.#attempt(() => snapshot(value)));
  }

  /** Decodes a value as its writer has encoded it: as text, bytes or JSON. */
  async decode({ bytes, encoding }: RawValue): Promise<T> {
    const read = this.#read(bytes, encoding);
    if (this.#schema === undefined) return read as T;
    const value = this.#valueOf(await this.#schema["~standard"].validate(read), "that was read");
    if (this.#encoding === "json") {
      // Some schemas change their input, and return it.
      this.#dropsFields ||= hasDroppedField(
        value === read ? this.#read(bytes, encoding) : read,
        value,
      );
    }
    return value;
  }

  /** Decodes the values of a read. The usual one, with one value and no schema, needs no promise. */
  decodeRead(raw: RawRead): Read<T> | Promise<Read<T>> {
    let decoded = this.#decodeSiblings(raw);
    if (this.#schema !== undefined) {
      decoded = andThen(decoded, (read): Read<T> => {
        if (this.#dropsFields) this.#reads.set(raw.context, raw.siblings);
        return read;
      });
    }
    return raw.behind ? andThen(decoded, (read): Read<T> => ({ behind: true, ...read })) : decoded;
  }

  #decodeSiblings({ siblings, context, receipt }: RawRead): Read<T> | Promise<Read<T>> {
    const [first] = siblings;
    if (first === undefined) return { kind: "absent", context, receipt };
    if (siblings.length === 1) {
      const { bytes, encoding, expiresAtMs } = first;
      const decoded = this.#schema ? this.decode(first) : (this.#read(bytes, encoding) as T);
      return andThen(
        decoded,
        (value): Read<T> =>
          expiresAtMs === undefined
            ? { kind: "value", value, context, receipt }
            : { kind: "value", value, context, receipt, expiresAtMs },
      );
    }
    const expiresAtMs = lastExpiryOf(siblings);
    const siblingsExpireAtMs = siblings.map((each) => each.expiresAtMs);
    return Promise.all(siblings.map((each) => this.decode(each))).then((values) => ({
      kind: "siblings",
      siblings: values,
      context,
      receipt,
      ...(expiresAtMs !== undefined && { expiresAtMs }),
      ...(siblingsExpireAtMs.some(Boolean) && { siblingsExpireAtMs }),
    }));
  }

  #read(bytes: Uint8Array, encoding: EncodingName): unknown {
    if (this.#encoding === "bytes") return bytes;
    if (encoding === "bytes") {
      throw this.#unreadable("bytes of no known meaning", `open it with { encoding: "bytes" }`);
    }
    let text: string;
    let value: unknown;
    try {
      text = decodeUtf8(bytes);
      if (this.#encoding !== "json" || encoding !== "json") return text;
      value = JSON.parse(text);
    } catch (cause) {
      const fault = encoding === "json" ? ` (${whyNotJson(bytes)})` : "";
      throw this.#unreadable(
        `damaged text${fault}`,
        `open it with { encoding: "bytes" } to see it`,
        cause,
      );
    }
    refuseRounded(text);
    return value;
  }

  #valueOf(result: Validated<T>, which: string, key?: FullKey): T {
    if (result.issues === undefined) return result.value;
    const where = key === undefined ? "" : ` to key ${showKey(key)}`;
    throw new CoterieError(
      "SCHEMA",
      `the value ${which}${where} is not what the schema of bucket "${this.#bucket}" asks for: ${describeIssues(result.issues)}`,
      { cause: result.issues },
    );
  }

  /**
   * Encodes a value as JSON. Refuses a value that a read would return changed, unless the schema restores it, for
   * example a `Date` from its text.
   */
  #json(value: unknown): string | Promise<string> {
    const losses = this.#attempt(() => jsonLosses(value));
    const hopeless = losses.find(({ isHopeless }) => isHopeless || this.#schema === undefined);
    if (hopeless !== undefined) throw this.#lossy(hopeless);
    const text = this.#attempt(() => JSON.stringify(value) as string | undefined);
    if (text === undefined) throw this.#invalid("takes what JSON can say, and this is nothing");
    if (losses.length === 0) return text;
    const asGiven = snapshot(losses);
    return this.#readAgain(text).then((read) => {
      const lost = asGiven.find((loss) => !isRestored(loss, read));
      if (lost === undefined) return text;
      throw this.#lossy(lost);
    });
  }

  /** Turns errors of the caller's code into refusals: the getters and the `toJSON` of a value may throw. */
  #attempt<R>(work: () => R): R {
    try {
      return work();
    } catch (cause) {
      throw this.#invalid(`takes what JSON can say (${(cause as Error).message})`);
    }
  }

  /** Returns what the schema makes of the JSON text. Undefined if it refuses it. */
  async #readAgain(text: string): Promise<unknown> {
    const result = await this.#schema?.["~standard"].validate(JSON.parse(text));
    return result?.issues === undefined ? result?.value : undefined;
  }

  #lossy({ path, part, what }: JsonLoss): CoterieError {
    const isBinary = ArrayBuffer.isView(part) || part instanceof ArrayBuffer;
    const alone = isBinary ? ', or alone in a bucket with { encoding: "bytes" }' : "";
    const advice =
      this.#schema === undefined
        ? ""
        : " (the bucket's schema does not restore it from what JSON makes of it)";
    return this.#invalid(`cannot store this value: ${pathToText(path)} ${what}${alone}${advice}`);
  }

  #invalid(what: string): CoterieError {
    return new CoterieError("INVALID", `bucket "${this.#bucket}" ${what}`);
  }

  #unreadable(what: string, advice: string, cause?: unknown): CoterieError {
    return new CoterieError(
      "UNREADABLE",
      `bucket "${this.#bucket}" is opened as ${this.#encoding}, and the value is ${what}: ${advice}`,
      { cause },
    );
  }
}

/** Throws if `JSON.parse` changes a number of this text, such as the 64-bit id of another program. */
export function refuseRounded(json: string): void {
  const why = whyRounded(json);
  if (why !== undefined) throw new CoterieError("UNREADABLE", `in JavaScript, ${why}`);
}

/** Most values are short ASCII. An array of their own would take a tenth of the SDK's time for a put. */
function shortLivedUtf8(text: string): Uint8Array {
  if (text.length > SHORT_TEXT_MAX) return encodeUtf8(text);
  const bytes = cutBytes(text.length);
  return encoder.encodeInto(text, bytes).read === text.length ? bytes : encodeUtf8(text);
}

/** Also true for the promises of other realms and libraries. */
function isPromise<T>(value: T | Promise<T>): value is Promise<T> {
  return typeof (value as Promise<T> | undefined)?.then === "function";
}
