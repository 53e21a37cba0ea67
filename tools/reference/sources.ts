// Finds definitions by their names, so that their files can move.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { root } from "../workspace.ts";

/** The source file below a folder of the repository that exports this constant or interface. */
export function fileExporting(folder: string, name: string): string {
  const declaration = new RegExp(`^export (const|interface) ${name}\\b`, "m");
  const found = readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
    .map((file) => join(root, folder, file))
    .find((file) => file.endsWith(".ts") && declaration.test(readFileSync(file, "utf8")));
  if (found === undefined) throw new Error(`no file in ${folder} exports ${name}`);
  return found;
}

/** The compiler's view of these files and of what they import. Other packages must have been built. */
export function compile(files: readonly string[]): ts.Program {
  const { config } = ts.readConfigFile(join(root, "tsconfig.base.json"), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root);
  return ts.createProgram(files, { ...options, types: ["node"] });
}

/** The doc comment of a property. */
export function commentOf(symbol: ts.Symbol, checker: ts.TypeChecker): string {
  return ts.displayPartsToString(symbol.getDocumentationComment(checker));
}
