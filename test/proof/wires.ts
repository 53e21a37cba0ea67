// The proof `wires`: real nodes and programs over real TCP, on links that are thin, long or lossy.
// tsx test/proof/wires.ts [--only NAME,NAME]
import { parseArgs } from "node:util";
import { enterOwnNetwork, Wires, whyNoWires } from "../support/wires.ts";
import { textTable } from "./report/text-table.ts";
import { CASES as CLIENT_CASES, HOSTS, NODES, type Result } from "./wires/cases.ts";
import { OPERATOR_CASES } from "./wires/operator-cases.ts";

const CASES = { ...CLIENT_CASES, ...OPERATOR_CASES };

/** The runner of proofs records no result for this exit code. */
const NO_RESULT = 2;

const { values: flags } = parseArgs({ options: { only: { type: "string" } } });
const names = flags.only?.split(",") ?? Object.keys(CASES);
if (!names.every((name) => Object.hasOwn(CASES, name))) {
  console.error(`--only takes some of ${Object.keys(CASES).join(",")}`);
  process.exit(NO_RESULT);
}
const whyNot = whyNoWires();
if (whyNot !== undefined) {
  console.error(`skipped: this proof ${whyNot}`);
  process.exit(NO_RESULT);
}
await enterOwnNetwork();

async function measure(name: string): Promise<Result> {
  const wires = await Wires.start(HOSTS);
  try {
    await CASES[name]!.layOut?.(wires);
    const cluster = await wires.startCluster(NODES, CASES[name]!.founding);
    return await CASES[name]!.measure({ wires, cluster });
  } catch (error) {
    console.error(error);
    return { figure: "none", goal: "", isMet: false, details: "it has ended with an error" };
  } finally {
    await wires.stop();
  }
}

const rows: string[][] = [];
const notes: string[] = [];
for (const name of names) {
  console.error(name);
  const { figure, goal, isMet, details } = await measure(name);
  rows.push([name, CASES[name]!.title, figure, goal, isMet ? "met" : "missed"]);
  notes.push(`${name}: ${details}`);
  if (!isMet) process.exitCode = 1;
}
console.log(textTable(["case", "what is measured", "figure", "goal", ""], rows));
console.log(`\n${notes.join("\n")}`);
