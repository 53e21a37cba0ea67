// Follows docs/tutorial.md in an empty folder: saves its `ts` blocks, types the commands of its `console` blocks, and
// expects the lines that stand below each command. Only ports and process ids differ from the page.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { KeyLook } from "@coterie/lab/console";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, expect, test } from "vitest";
import { CoterieProcess, program } from "../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../support/eventually.ts";

const root = join(import.meta.dirname, "../..");
const page = readFileSync(join(root, "docs/tutorial.md"), "utf8");
const folder = mkdtempSync(join(process.env["TEST_DATA_PARENT"] ?? tmpdir(), "coterie-tutorial-"));

/** These change the cluster. All other commands, and the programs, may be repeated until their output is right. */
const RUNS_ONCE = /^(kill|coterie (put|ring join)) /;

/** For each port and process id of the page, the one of this run. */
const numbers = new Map<string, string>();
const started: CoterieProcess[] = [];

afterAll(async () => {
  for (const child of started) child.signal("SIGTERM");
  await Promise.all(started.map(({ finished }) => finished));
  rmSync(folder, { recursive: true });
});

test("the commands and programs of the tutorial print what the page shows", async () => {
  savePrograms();
  const [dev, ...steps] = stepsOfPage();
  const browse = steps.pop()!;
  await startCluster(dev!);
  for (const step of steps) await follow(step);

  const server = await serve({ ...browse, command: `${browse.command} --no-open --port 7481` });
  const address = new URL(await server.firstLine());
  const headers = { Authorization: `Bearer ${address.hash.slice(1)}` };
  await eventually(async () => {
    const cart = await fetch(new URL("key.json?bucket=carts&key=alice", address), { headers });
    const { value } = (await cart.json()) as KeyLook;
    expect(JSON.stringify(value)).toMatch(/bread.*eggs.*milk/);
  });
});

interface Step {
  readonly command: string;
  readonly shown: readonly string[];
}

function blocksOf(language: string): string[] {
  return [...page.matchAll(/^```(\w+)\n(.*?)^```/gms)]
    .filter(([, name]) => name === language)
    .map(([, , text]) => text!);
}

function stepsOfPage(): Step[] {
  return blocksOf("console")
    .flatMap((block) => block.split(/^\$ /m).slice(1))
    .map((step) => step.trimEnd().split("\n"))
    .map(([command, ...shown]) => ({ command: command!, shown }));
}

function savePrograms(): void {
  mkdirSync(join(folder, "examples"));
  for (const name of ["examples/node_modules", "examples/package.json"]) {
    symlinkSync(join(root, name), join(folder, name));
  }
  for (const text of blocksOf("ts"))
    writeFileSync(join(folder, /^\/\/ (.*)/.exec(text)![1]!), text);
}

async function startCluster({ command, shown }: Step): Promise<void> {
  const dev = type(`${command} --base-port 0`);
  await eventually(() => expect(dev.stdout, dev.stderr).toContain("Ctrl-C"));
  const portsAndIds = (text: string) =>
    [...text.matchAll(/:(\d+) +process (\d+)/g)].flatMap((match) => match.slice(1));
  const onPage = [...portsAndIds(shown.join("\n")), "7403", "7481"];
  const here = [...portsAndIds(dev.stdout), ...(await freePorts(2))];
  expect(here).toHaveLength(onPage.length);
  for (const [index, number] of onPage.entries()) numbers.set(number, String(here[index]));
  expectLines(dev, { command, shown });
}

async function follow(step: Step): Promise<void> {
  if (step.command.endsWith("&")) await serve({ ...step, command: step.command.slice(0, -1) });
  else if (RUNS_ONCE.test(step.command)) await run(step);
  else await eventually(() => run(step));
}

async function serve(step: Step): Promise<CoterieProcess> {
  const server = type(step.command);
  await eventually(() => expectLines(server, step));
  return server;
}

async function run(step: Step): Promise<void> {
  const child = type(step.command);
  const { code, stderr } = await child.finished;
  expectLines(child, step);
  const showsError = step.shown.some((line) => line.startsWith("coterie: "));
  expect(code, stderr).toBe(showsError ? 4 : 0);
}

/** Gives a line to a shell. With `exec`, signals reach the command. `kill` is a part of the shell. */
function type(command: string): CoterieProcess {
  const line = withNumbersOfRun(command);
  const child = new CoterieProcess(["-c", line.startsWith("kill ") ? line : `exec ${line}`], {
    program: "sh",
    cwd: folder,
    env: {
      PATH: [dirname(program), join(root, "node_modules/.bin"), process.env["PATH"]].join(":"),
      COTERIE_CLUSTER: numbers.size === 0 ? "" : withNumbersOfRun("127.0.0.1:7400"),
      COTERIE_TIMEOUT_MS: String(PATIENCE_MS),
    },
  });
  started.push(child);
  return child;
}

/** Throws for an unknown port or process id, which could belong to something else on this machine. */
function withNumbersOfRun(text: string): string {
  return text.replace(/(?<=127\.0\.0\.1:|--port |process |^kill .* )\d+/g, (number) => {
    const here = numbers.get(number);
    if (here === undefined) throw new Error(`${number} is not of this cluster: ${text}`);
    return here;
  });
}

/** Each shown line is a whole line of the output. `…` matches any text, and columns may have any width. */
function expectLines({ stdout, stderr }: CoterieProcess, { command, shown }: Step): void {
  for (const line of shown) {
    const pattern = withNumbersOfRun(line)
      .replace(/[.*+?^${}()|[\]\\]/g, "\\$&")
      .replaceAll("…", ".*")
      .replace(/ +/g, " +");
    expect(`${stdout}\n${stderr}`, command).toMatch(new RegExp(`^${pattern} *$`, "m"));
  }
}
