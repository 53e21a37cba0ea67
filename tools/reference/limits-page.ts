import type ts from "typescript";
import { code, paragraphs, prose, table } from "./markdown.ts";
import { commentOf, compile, fileExporting } from "./sources.ts";

const MIB = 1024 * 1024;

/** The limits of the traffic control from their doc comments, and the relations that the code asserts. */
export async function limitsPage(): Promise<string> {
  const file = fileExporting("packages/core/src", "TRAFFIC");
  const { TRAFFIC, trafficRelations } = await import(file);
  const program = compile([file]);
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
  const fieldsOf = (symbol: ts.Symbol): ts.Symbol[] =>
    checker.getTypeOfSymbol(symbol).getProperties();
  const sections = fieldsOf(checker.tryGetMemberInModuleExports("TRAFFIC", module)!).flatMap(
    (place) => [
      `### ${commentOf(place, checker)}`,
      table(
        ["limit", "value", "meaning"],
        fieldsOf(place).map((limit) => [
          code(`${place.name}.${limit.name}`),
          shown(limit.name, TRAFFIC[place.name][limit.name]),
          prose(commentOf(limit, checker)),
        ]),
      ),
    ],
  );
  const relations = Object.keys(trafficRelations(TRAFFIC)).map((sentence) => `- ${sentence}`);
  return paragraphs([...sections, "### Relations", relations.join("\n")]);
}

function shown(name: string, value: number): string {
  if (/bytes/i.test(name)) return `${value / MIB} MiB`;
  const text = value.toLocaleString("en-US", { maximumSignificantDigits: 5 });
  return name.includes("Ms") ? `${text} ms` : text;
}
