import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Recording } from "@coterie/simulator";
import { expect, test } from "vitest";
import { MUTATIONS } from "../../../packages/simulator/test/mutations/mutations.ts";
import { coterie } from "../../support/coterie-process.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const packages = join(import.meta.dirname, "../../../packages");

/** Plants a bug in the modules that a process loads. The bundled program has none, so the built files are run. */
function planted(name: string): string {
  const { edits } = MUTATIONS.find((mutation) => mutation.name === name)!;
  const register = pathToFileURL(join(packages, "simulator/test/mutations/register.ts")).href;
  const script = `process.env.PLANTED_EDITS = ${JSON.stringify(JSON.stringify(edits))};
    await import(${JSON.stringify(register)});`;
  return `data:text/javascript,${encodeURIComponent(script)}`;
}

test("a seed that breaks a promise leaves a file that shows the bug, and names the command that opens it", async () => {
  const { path: cwd, remove } = temporaryDirectory();
  try {
    const main = join(import.meta.dirname, "../../../apps/cli/dist/main.js");
    const bug = planted("failure-model, a replica confirms a write only when it is on disk");
    const { code, stdout } = await coterie(
      ["--import", bug, main, "simulate", "--seed", "1", "--ops", "20", "--no-minimise"],
      { cwd, program: process.execPath },
    );
    expect(code).toBe(1);
    const [, file = ""] = /to see it: coterie lab (\S+)/.exec(stdout) ?? [];
    const recording: Recording = JSON.parse(readFileSync(join(cwd, file), "utf8"));
    const [violation] = recording.violations;
    expect(violation?.detail).toMatch(
      /^put [0-9a-f]{32} .* needs 2 copies; [01] nodes had it durable$/,
    );

    const operation = violation!.detail.split(" ")[1]!;
    const call = recording.calls.find(({ operations }) => operations.includes(operation))!;
    const hadIt = recording.places.filter(({ rows }) =>
      rows.some(
        ({ atMs, versions }) =>
          atMs <= call.endMs! && versions.some((version) => version.operation === operation),
      ),
    );
    expect(call.outcome).toBe("ok");
    expect(hadIt.length).toBeLessThan(2);
  } finally {
    remove();
  }
});
