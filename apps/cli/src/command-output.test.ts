import { PassThrough, Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CommandOutput } from "./command-output.ts";
import type { CommandEntry } from "./commands.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout"] }));
afterEach(() => void vi.useRealTimers());

const turn = () => new Promise<void>((resolve) => setImmediate(resolve));

/** A command whose stdout is `stdout`. `ended` has the exit codes with which it would end its process. */
function begin(stdout: Writable, command: Pick<CommandEntry, "serves" | "endsWithReader"> = {}) {
  const ended: unknown[] = [];
  const exit = (code?: unknown): never => ended.push(code) as never;
  const process = { exitCode: undefined as number | undefined, exit };
  const stderr = new PassThrough();
  const terminal = { stdin: Readable.from([]), stdout, stderr, env: {} };
  const output = new CommandOutput(process, terminal, command, false);
  return { output, process, ended, stderr };
}

/** Fails each write, as a pipe without a reader or a full disk does. */
function failing(code: string): Writable {
  const write: Writable["_write"] = (_chunk, _encoding, done) =>
    done(Object.assign(new Error(code), { code }));
  return new Writable({ write, autoDestroy: false });
}

test("a command that is done waits for a slow reader, however long it takes", async () => {
  let read: () => void = () => {};
  const slow = new Writable({
    write: (_chunk, _encoding, done) => {
      read = done;
    },
  });
  const { output, process, ended } = begin(slow);
  slow.write("the first part");
  const end = output.end(0);
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(ended).toEqual([]);
  read();
  await turn();
  read();
  await end;
  expect(process.exitCode).toBe(0);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(ended).toEqual([0]);
});

test("a node that was stopped ends, even if nobody takes its output", async () => {
  const stuck = new Writable({ write: () => {} });
  stuck.write("a line");
  const { output, ended } = begin(stuck, { serves: true });
  await output.end(0);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(ended).toEqual([0]);
});

test("a command that only reads ends with its reader, and one that writes goes on to its end", async () => {
  const [listing, importing] = [failing("EPIPE"), failing("EPIPE")];
  const list = begin(listing, { endsWithReader: true });
  listing.write("a key");
  await turn();
  expect(list.ended).toEqual([0]);
  const load = begin(importing);
  importing.write("a line");
  await turn();
  expect(load.ended).toEqual([]);
  await load.output.end(2);
  expect(load.process.exitCode).toBe(2);
});

test("nobody has to read stderr", async () => {
  const { output, process, stderr, ended } = begin(new PassThrough(), { endsWithReader: true });
  stderr.destroy(Object.assign(new Error("closed"), { code: "EPIPE" }));
  await turn();
  expect(ended).toEqual([]);
  await output.end(0);
  expect(process.exitCode).toBe(0);
});

test("a result that a full disk does not take is in doubt, and an error stays what it is", async () => {
  for (const [exitCode, expected] of [
    [0, 5],
    [3, 3],
  ] as const) {
    const full = failing("ENOSPC");
    const { output, process, stderr } = begin(full);
    full.write("done");
    await output.end(exitCode);
    stderr.end();
    expect(process.exitCode).toBe(expected);
    const said = exitCode === 0 ? "coterie: the result could not be written: ENOSPC\n" : "";
    expect(await text(stderr)).toBe(said);
  }
});
