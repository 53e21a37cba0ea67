import { type Command, Option } from "@commander-js/extra-typings";
import { type DataType, map, type TypedBucket } from "@coterie/client";
import { encodeUtf8, isJsonScalar, whyRounded } from "@coterie/core";
import { CliError } from "../cli-error.ts";
import { bookmarkOption } from "../shared/connection/bookmark-file.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { addWriteOptions } from "../shared/connection/consistency-options.ts";
import { groupOption } from "../shared/connection/group-option.ts";
import { type OptionsOf, sharedOptions } from "../shared/input/option-types.ts";

/** The options of commands that change a value with a data type. */
export const addTypedOptions = sharedOptions((command: Command, kind: "set" | "counter") => {
  const own = addWriteOptions(command)
    .argument("<bucket>")
    .argument("<key>")
    .addOption(groupOption())
    .addOption(bookmarkOption())
    .option(
      "--field <name>",
      `the ${kind} is this field of a map; \`a.b\` is the field b of the field a`,
    );
  return addClusterOptions(own);
});

export const addSetOptions = sharedOptions((command: Command) =>
  addTypedOptions(command, "set")
    .argument("<item...>", "texts, numbers, true or false")
    .option("--json-value", "each item is a JSON value, such as 7 or '{\"id\":7}'")
    .addOption(
      new Option(
        "--text-value",
        "each item is text, although it is a number, true or false",
      ).conflicts("jsonValue"),
    ),
);

/** The items that a command names. Without a flag, a word is a number if it is one for `put`. */
export function itemsOf(
  texts: readonly string[],
  { jsonValue, textValue }: OptionsOf<typeof addSetOptions>,
): unknown[] {
  return texts.map((text): unknown => {
    if (!jsonValue && (textValue || !isJsonScalar(encodeUtf8(text)))) return text;
    let item: unknown;
    try {
      item = JSON.parse(text);
    } catch (error) {
      throw new CliError("usage", `--json-value: ${text} is not JSON: ${(error as Error).message}`);
    }
    const why = whyRounded(text);
    if (why !== undefined) throw new CliError("usage", `--json-value: in a set, ${why}`);
    return item;
  });
}

type AnyType = DataType<unknown, unknown, TypedBucket<unknown, unknown>>;
type AnyFields = Readonly<Record<string, unknown>>;

/** The value that a command changes: the whole key, or a field of it. */
export class ValueAt<Value, Changes> {
  /** The type of the whole key, as far as the command knows it. */
  readonly type: AnyType;
  readonly #names: readonly string[];

  constructor(
    type: DataType<Value, Changes, TypedBucket<Value, Changes>>,
    { field }: OptionsOf<typeof addTypedOptions>,
  ) {
    this.#names = field === undefined ? [] : field.split(".");
    if (this.#names.includes("")) {
      throw new CliError("usage", `--field ${field}: a name between the dots is missing`);
    }
    const within = (inner: AnyType, name: string): AnyType => map({ [name]: inner });
    this.type = this.#names.reduceRight(within, type);
  }

  /** The field's part of the value of a key. */
  valueIn(value: unknown): Value {
    return this.#in(value) as Value;
  }

  /** The field's part of the changes of a key. */
  changesOf(changes: unknown): Changes {
    return this.#in(changes) as Changes;
  }

  #in(value: unknown): unknown {
    return this.#names.reduce((at, name) => (at as AnyFields)[name], value);
  }
}
