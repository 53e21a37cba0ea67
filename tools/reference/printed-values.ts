// Finds what a command prints as JSON. The search begins at the command's action, and follows every function of the
// command line that the action names, directly or not.
import ts from "typescript";
import type { DefinedCommand } from "./defined-commands.ts";

/** The last argument of these functions becomes a line of JSON on stdout. */
const PRINTS_JSON = /^(printJson|jsonLine)$/;
/** So does that of a `JSON.stringify` within the arguments of these. */
const PRINTS_TEXT = /^print$|\bstdout\.write$/;

/** The expressions whose values the command can print as lines of JSON on stdout. */
export function printedValues(program: ts.Program, command: DefinedCommand): ts.Expression[] {
  const checker = program.getTypeChecker();
  const printed = new Set<ts.Expression>();
  const reached = new Set<ts.Node>(actionOf(program, command).arguments);
  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node)) return;
    if (printsJson(node)) printed.add((node as ts.CallExpression).arguments.at(-1)!);
    else if (!ts.isMemberName(node)) ts.forEachChild(node, visit);
    else for (const each of functionsNamed(node, checker)) reached.add(each);
  };
  // The loop also visits what is added meanwhile.
  for (const node of reached) visit(node);
  return [...printed];
}

function actionOf(program: ts.Program, { actionAt, fullName }: DefinedCommand): ts.CallExpression {
  const file = program.getSourceFile(actionAt!.file)!;
  const find = (node: ts.Node): ts.CallExpression | undefined =>
    calls(node, /\.action$/) &&
    file.getLineAndCharacterOfPosition(node.expression.end).line + 1 === actionAt!.line
      ? node
      : ts.forEachChild(node, find);
  const action = find(file);
  if (action === undefined) throw new Error(`the action of ${fullName} is not in ${file.fileName}`);
  return action;
}

function calls(node: ts.Node, callee: RegExp): node is ts.CallExpression {
  return ts.isCallExpression(node) && callee.test(node.expression.getText());
}

function printsJson(node: ts.Node): boolean {
  if (!calls(node, /^JSON\.stringify$/)) return calls(node, PRINTS_JSON);
  return ts.findAncestor(node, (outer) => calls(outer, PRINTS_TEXT)) !== undefined;
}

/** The functions and methods that a name stands for. Other packages are only declared, and print nothing. */
function functionsNamed(name: ts.MemberName, checker: ts.TypeChecker): ts.Node[] {
  let symbol = ts.isShorthandPropertyAssignment(name.parent)
    ? checker.getShorthandAssignmentValueSymbol(name.parent)
    : checker.getSymbolAtLocation(name);
  if (symbol !== undefined && symbol.flags & ts.SymbolFlags.Alias)
    symbol = checker.getAliasedSymbol(symbol);
  return (symbol?.declarations ?? [])
    .filter((each) => !each.getSourceFile().isDeclarationFile)
    .flatMap((each): readonly ts.Node[] => {
      // This is a function from `await import(…)`.
      if (ts.isBindingElement(each))
        return checker.getTypeAtLocation(each).getSymbol()?.declarations ?? [];
      return [ts.hasOnlyExpressionInitializer(each) ? (each.initializer ?? each) : each];
    })
    .filter(ts.isFunctionLike);
}
