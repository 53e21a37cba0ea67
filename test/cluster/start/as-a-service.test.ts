// What a node tells its supervisor. The proof `machines` runs the same under a real systemd.
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { afterEach, beforeEach, expect, test } from "vitest";
import {
  CoterieProcess,
  cleanEnvironment,
  coterie,
  program,
} from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

let directory: ReturnType<typeof temporaryDirectory>;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => directory.remove());

const inside = (name: string): string => join(directory.path, name);
const node = (...more: string[]) => [
  "node",
  "--listen=127.0.0.1:0",
  `--data=${inside("n1")}`,
  ...more,
];

/** Puts a program of this name first on the path. */
function withProgram(name: string, script: string): { PATH: string } {
  writeFileSync(inside(name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { PATH: `${directory.path}:${process.env["PATH"]}` };
}

test("a node that waits for its cluster reports its start, and one with wrong settings does not", async () => {
  const told = inside("told");
  const notify = `echo "$@" >${told}`;
  const env = { NOTIFY_SOCKET: inside("notify"), ...withProgram("systemd-notify", notify) };
  expect([(await coterie(node(), { env })).code, existsSync(told)]).toEqual([2, false]);
  const [port] = await freePorts(1);
  const waiting = new CoterieProcess(node("--join", `127.0.0.1:${port}`), { env });
  await eventually(async () => expect(readFileSync(told, "utf8")).toBe("--ready\n"));
  waiting.signal("SIGTERM");
  expect((await waiting.finished).code).toBe(0);
});

test("lines have their priority only if they go to the journal", () => {
  const linesOf = (isJournal: boolean): string[] => {
    const stream = openSync(inside("journal"), "w");
    const { dev, ino } = fstatSync(stream, { bigint: true });
    const env = { ...cleanEnvironment(), JOURNAL_STREAM: isJournal ? `${dev}:${ino}` : "1:1" };
    writeFileSync(inside("limit.cjs"), "process.constrainedMemory = () => 2 ** 29;");
    Object.assign(env, { NODE_OPTIONS: `--require ${inside("limit.cjs")}` });
    spawnSync(program, node("--cache-bytes", `${2 ** 30}`), {
      stdio: ["ignore", "ignore", stream],
      env,
    });
    closeSync(stream);
    return readFileSync(inside("journal"), "utf8").trim().split("\n");
  };
  expect(linesOf(true)).toEqual([
    expect.stringMatching(/^<4>\{.*killed for lack of memory/),
    expect.stringMatching(/^<3>coterie: /),
  ]);
  expect(linesOf(false).map((line) => line[0])).toEqual(["{", "c"]);
});

test("a certificate that is not there yet ends the node with a code that allows a restart", async () => {
  const { code, stderr } = await coterie(node("--init", "--tls-cert", inside("n1.crt")));
  expect([code, stderr]).toEqual([4, expect.stringContaining("cannot be read")]);
});

test("files that the node may not read are not taken for a failed disk", async () => {
  const first = new CoterieProcess(node("--init", "--init-wait-ms", "0"));
  await first.firstLine();
  first.signal("SIGKILL");
  await first.finished;
  chmodSync(inside("n1/lock"), 0);
  const via =
    process.getuid?.() === 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [];
  const { stderr } = await coterie(node(), { via });
  expect(stderr).toMatch(/no permission to read and write .*lock, because its permissions are 0/);
});

test.each([
  ["v18.19.0", 2],
  ["v25.9.0", 2],
  ["v26.0.0", 0],
  ["v100.0.0", 0],
])("with Node.js %s, the command ends with %i", async (version, expected) => {
  const { code, stderr } = await coterie(["status"], {
    env: withProgram("node", `echo ${version}`),
  });
  expect([code, stderr.includes("needs Node.js 26")]).toEqual([expected, expected === 2]);
});
