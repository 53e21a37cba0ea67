import { Readable, Writable } from "node:stream";
import { run } from "../src/run.ts";

/** Runs a command line in this process. Its output is no terminal. Its input is one if somebody has `typed`. */
export async function runHere(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
  typed?: string,
) {
  const written = { stdout: "", stderr: "" };
  const into = (name: "stdout" | "stderr") =>
    new Writable({
      write(chunk, _encoding, done) {
        written[name] += String(chunk);
        done();
      },
    });
  const terminal = {
    stdin: Object.assign(Readable.from(typed ?? []), { isTTY: typed !== undefined }),
    stdout: into("stdout"),
    stderr: into("stderr"),
    env,
  };
  const code = await run(args, terminal);
  return { code, ...written };
}
