import { basename } from "node:path";
import ts from "typescript";
import type { DefinedCommand } from "./defined-commands.ts";
import { code, namesByText, paragraphs, prose, table } from "./markdown.ts";
import { printedValues } from "./printed-values.ts";
import { commentOf, compile } from "./sources.ts";

const { TypeFlags } = ts;
/** More fixed strings than these are not listed. */
const CHOICES_MAX = 12;

/** The fields that each command prints with `--json`, from the types and doc comments of the printed values. */
export function jsonPage(all: readonly DefinedCommand[]): string {
  const commands = all.filter(
    ({ actionAt, options }) => actionAt && options.some(({ long }) => long === "--json"),
  );
  const program = compile(commands.map(({ actionAt }) => actionAt!.file));
  const sections = commands.map((command): [string, string] => {
    const tables = printedValues(program, command).map((value): [string, string] => [
      captionOf(value),
      table(
        ["field", "type", "meaning"],
        new PrintedFields(program.getTypeChecker(), value).rows(),
      ),
    ]);
    // The usual form has no caption, and comes first.
    const forms = paragraphs(
      namesByText(tables.sort(([a], [b]) => a.localeCompare(b, "en"))).flatMap(
        ([text, [caption]], i, { length }) => [
          length === 1 ? "" : caption || (i === 0 ? "" : "Or:"),
          text,
        ],
      ),
    );
    return [command.fullName, forms || "The command prints no JSON of its own on stdout."];
  });
  return paragraphs(
    namesByText(sections).flatMap(([text, names]) => [`## ${names.join(", ")}`, text]),
  );
}

/** The members of unions, without those that JSON leaves out. */
function variantsOf(types: readonly ts.Type[]): ts.Type[] {
  return types
    .flatMap((type) => (type.isUnion() ? type.types : type))
    .filter(({ flags }) => !(flags & (TypeFlags.Undefined | TypeFlags.Never)));
}

function canBeUndefined(type: ts.Type): boolean {
  return type.isUnion()
    ? type.types.some(canBeUndefined)
    : (type.flags & TypeFlags.Undefined) !== 0;
}

/** Methods and private fields are not printed, and `$unknown` belongs to the library of protobuf. */
function isData({ flags, name }: ts.Symbol): boolean {
  return (
    !(flags & (ts.SymbolFlags.Method | ts.SymbolFlags.Accessor)) && !/^(#|\$unknown)/.test(name)
  );
}

/** Orders fields as the source has them. The compiler's own order begins with the last spread. */
function bySource(a: ts.Symbol, b: ts.Symbol): number {
  const placeOf = ({ declarations: [node] = [] }: ts.Symbol): string =>
    node === undefined ? "" : `${basename(node.getSourceFile().fileName)} ${node.pos}`;
  return placeOf(a).localeCompare(placeOf(b), "en", { numeric: true });
}

/** If a command prints several forms of line, a comment `// JSON: …` above each statement says when. */
function captionOf(value: ts.Expression): string {
  const caption = (node: ts.Node): string | undefined =>
    /\/\/ JSON: (.*)/.exec(node.getFullText().slice(0, node.getLeadingTriviaWidth()))?.[1];
  const commented = ts.findAncestor(value, (node) => caption(node) !== undefined);
  return commented === undefined ? "" : prose(caption(commented)!);
}

/** Describes one printed value. */
class PrintedFields {
  readonly #checker: ts.TypeChecker;
  readonly #value: ts.Expression;
  /** For each type with nested fields, the first path that has it. Later paths refer to that one. */
  readonly #firstPaths = new Map<ts.Type, string>();

  constructor(checker: ts.TypeChecker, value: ts.Expression) {
    this.#checker = checker;
    this.#value = value;
  }

  /** The path, type and meaning of each field, with nested fields after their parent. */
  rows(): string[][] {
    const value = this.#value;
    // The compiler drops a spread of unknown fields without a trace.
    const spreads = ts.isObjectLiteralExpression(value)
      ? value.properties.filter(ts.isSpreadAssignment)
      : [];
    for (const { expression } of spreads) this.#nameOf(this.#checker.getTypeAtLocation(expression));
    const rows = this.#rowsBelow("", [this.#checker.getTypeAtLocation(value)]);
    if (rows.length === 0) throw this.#unknownFields();
    return rows;
  }

  #rowsBelow(path: string, types: readonly ts.Type[]): string[][] {
    const checker = this.#checker;
    const variants = variantsOf(types);
    const items = variants.flatMap((type) => this.#itemOf(type) ?? []);
    const objects = variants.filter((type) => this.#nameOf(type) === "object");
    const prefix = path === "" ? "" : `${path}.`;
    const properties = objects.flatMap((type) => type.getProperties()).filter(isData);
    const names = new Set(properties.sort(bySource).map(({ name }) => name));
    const rows = [...names].flatMap((name) => {
      const fields = objects.flatMap((type) => type.getProperty(name) ?? []);
      const own = fields.map((field) => checker.getTypeOfSymbol(field));
      const isOptional = fields.length < objects.length || own.some(canBeUndefined);
      const comment = fields.map((field) => commentOf(field, checker)).find(Boolean);
      return this.#rowsOf(prefix + name, own, isOptional, comment);
    });
    return [
      ...rows,
      ...this.#rowsOf(
        `${prefix}NAME`,
        objects.flatMap((type) => type.getStringIndexType() ?? []),
      ),
      ...(items.length === 0 ? [] : this.#rowsBelow(`${path}[]`, items)),
    ];
  }

  #rowsOf(path: string, types: readonly ts.Type[], isOptional = false, comment = ""): string[][] {
    const [type, other] = new Set(variantsOf(types));
    if (type === undefined) return [];
    const field = code(path) + (isOptional ? "?" : "");
    const first = other === undefined ? this.#firstPaths.get(type) : undefined;
    if (first !== undefined) return [[field, `as ${code(first)}`, prose(comment)]];
    const nested = this.#rowsBelow(path, types);
    if (other === undefined && nested.length > 1) this.#firstPaths.set(type, path);
    return [[field, this.#namesOf(types), prose(comment)], ...nested];
  }

  #itemOf(type: ts.Type): ts.Type | undefined {
    return this.#checker.isArrayLikeType(type) ? type.getNumberIndexType() : undefined;
  }

  /** The names are sorted, because the order of a union depends on what the compiler has seen before. */
  #namesOf(types: readonly ts.Type[]): string {
    const names = new Set(variantsOf(types).map((type) => this.#nameOf(type)));
    return names.size > CHOICES_MAX ? "string" : [...names].sort().join(" or ");
  }

  #nameOf(type: ts.Type): string {
    if (type.isStringLiteral()) return code(JSON.stringify(type.value));
    const has = (flags: ts.TypeFlags): boolean =>
      (type.isIntersection() ? type.types : [type]).some((part) => part.flags & flags);
    if (has(TypeFlags.NonPrimitive | TypeFlags.Any)) throw this.#unknownFields();
    if (has(TypeFlags.StringLike) || type.getSymbol()?.name === "Date") return "string";
    if (has(TypeFlags.NumberLike)) return "number";
    if (has(TypeFlags.BooleanLike)) return "boolean";
    if (has(TypeFlags.Null)) return "null";
    if (has(TypeFlags.Unknown) || type.getSymbol()?.name === "JsonText") return "JSON";
    if (type.getProperty("base64") !== undefined) return "bytes";
    const item = this.#itemOf(type);
    return item === undefined ? "object" : `list of ${this.#namesOf([item])}`;
  }

  #unknownFields(): Error {
    const where = `${this.#value.getSourceFile().fileName} prints ${this.#value.getText()}`;
    return new Error(`${where}. Give each part a type that names its fields, not object or any`);
  }
}
