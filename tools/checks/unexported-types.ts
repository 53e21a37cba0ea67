import ts from "typescript";

/**
 * The types of ours that public signatures name, and that none of the `entries` exports. A program that emits
 * declarations fails when it infers such a type. Constructors do not count, because stores make the buckets.
 */
export function unexportedTypes(entries: readonly string[]): string[] {
  const program = ts.createProgram(entries, {
    module: ts.ModuleKind.NodeNext,
    types: [],
    noLib: true,
  });
  const checker = program.getTypeChecker();
  const original = (symbol: ts.Symbol): ts.Symbol =>
    symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  const exportsOf = (file: ts.SourceFile): ts.Symbol[] =>
    checker.getExportsOfModule(checker.getSymbolAtLocation(file)!).map(original);
  const exported = new Set(entries.flatMap((entry) => exportsOf(program.getSourceFile(entry)!)));
  const reached = new Set(exported);
  const missing = new Set<string>();

  const visit = (node: ts.Node): void => {
    const flags = ts.getCombinedModifierFlags(node as ts.Declaration);
    if (
      ts.isConstructorDeclaration(node) ||
      flags & ts.ModifierFlags.NonPublicAccessibilityModifier
    )
      return;
    if (ts.getJSDocTags(node).some(({ tagName }) => tagName.text === "internal")) return;
    ts.forEachChild(node, visit);
    if (!ts.isIdentifier(node)) return;
    // A program needs no name for a base, but gets its members.
    const isBase = ts.isExpressionWithTypeArguments(node.parent);
    const found =
      (isBase || ts.isTypeReferenceNode(node.parent)) && checker.getSymbolAtLocation(node);
    if (!found) return;
    const symbol = original(found);
    const file = symbol.declarations?.[0]?.getSourceFile();
    if (file === undefined || file.fileName.includes("/node_modules/")) return;
    // The compiler writes out an alias that its own file keeps private.
    const needsName = symbol.flags & ts.SymbolFlags.Interface || exportsOf(file).includes(symbol);
    if (!isBase && needsName && !exported.has(symbol)) missing.add(symbol.name);
    else reached.add(symbol);
  };
  for (const symbol of reached) symbol.declarations?.forEach(visit);
  return [...missing];
}
