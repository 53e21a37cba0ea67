import { readFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, expect, test } from "vitest";
import { CoterieProcess, coterie } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const directory = temporaryDirectory();
afterAll(() => directory.remove());

/** The commands of a text, up to the one that creates the cluster. */
function commandsOf(text: string): string[] {
  const lines = text.split("\n").flatMap((line) => /^ *coterie (.+)$/.exec(line)?.[1] ?? []);
  return lines.slice(0, lines.findIndex((line) => line.startsWith("init")) + 1);
}

async function textOf(source: string): Promise<string> {
  if (source.startsWith("coterie")) return (await coterie(source.split(" ").slice(1))).stdout;
  return readFileSync(join(import.meta.dirname, "../../..", source), "utf8");
}

const PAGE = "docs/run-your-own-cluster.md";

test.each(["coterie node --help", "coterie init --help"])(
  `the first commands of \`%s\` are those of ${PAGE}`,
  async (source) => {
    expect(commandsOf(await textOf(source))).toEqual(commandsOf(await textOf(PAGE)));
  },
);

test(`the first commands of ${PAGE}, as they stand there, give three nodes that take default writes`, async () => {
  const ports = await freePorts(3);
  const moved = (address: string) => `127.0.0.1:${ports[Number(address.at(-1))]}`;
  const commands = commandsOf(await textOf(PAGE)).map((line) =>
    line.replaceAll(/127\.0\.0\.1:740\d/g, moved).split(" "),
  );
  expect(commands.map(([name]) => name)).toEqual(["node", "node", "node", "init"]);
  const nodes = commands
    .slice(0, 3)
    .map((words) => new CoterieProcess(words, { cwd: directory.path }));
  await eventually(async () => expect(await coterie(commands[3]!)).toMatchObject({ code: 0 }));
  for (const node of nodes) await node.firstLine();
  const put = await coterie([
    "put",
    "carts",
    "alice",
    "milk",
    "--cluster",
    moved("127.0.0.1:7400"),
  ]);
  expect(put).toMatchObject({ code: 0, stdout: expect.stringMatching(/on disk at .*\(w=2\)/) });
  for (const node of nodes) node.signal("SIGTERM");
  for (const node of nodes) expect((await node.finished).code).toBe(0);
});
