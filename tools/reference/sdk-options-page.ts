import { code, namesByText, paragraphs, prose, table } from "./markdown.ts";
import { commentOf, compile, fileExporting } from "./sources.ts";

/** The names of the options of each call. */
type Calls = Readonly<Record<string, readonly string[]>>;

const SDK = "packages/client/src";

/** The options of `connect` from their doc comments, and those of each call from the table that the SDK checks. */
export async function sdkOptionsPage(): Promise<string> {
  const { OPTION_TABLE } = await import(fileExporting(SDK, "OPTION_TABLE"));
  const { store, ...kinds }: Record<string, Calls> = OPTION_TABLE;
  const ofStore = Object.entries(store!)
    .filter(([call]) => call !== "connect")
    .map(([call, options]) => [code(call), listOf(options)]);
  return paragraphs([
    "## Options of connect",
    table(["option", "meaning", "default"], rowsOfConnect()),
    "## Calls of a bucket",
    table(["call", "kind of bucket", "options"], rowsOfBuckets(kinds)),
    "## Calls of the store, of locks and of elections",
    table(["call", "options"], ofStore),
  ]);
}

function listOf(options: readonly string[]): string {
  return [...new Set(options)].sort().map(code).join(", ");
}

function rowsOfConnect(): string[][] {
  const file = fileExporting(SDK, "ConnectTarget");
  const program = compile([file]);
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
  const target = checker.tryGetMemberInModuleExports("ConnectTarget", module)!;
  return checker
    .getDeclaredTypeOfSymbol(target)
    .getProperties()
    .map((option) => {
      const comment = prose(commentOf(option, checker));
      const [before, byDefault = "", after = ""] = comment.split(/\sDefault:?\s(.*?)\.(?=\s|$)/s);
      return [code(option.name), before + after, byDefault];
    });
}

function rowsOfBuckets(kinds: Readonly<Record<string, Calls>>): string[][] {
  const calls = new Set(Object.values(kinds).flatMap(Object.keys));
  return [...calls].sort().flatMap((call) =>
    namesByText(
      Object.entries(kinds)
        .filter(([, each]) => call in each)
        .map(([kind, each]) => [kind, listOf(each[call]!)]),
    ).map(([options, names]) => [code(call), names.join(", "), options]),
  );
}
