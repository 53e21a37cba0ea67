import type { NodeProcess } from "@coterie/local-cluster";
import { expect, test } from "vitest";
import type { Terminal } from "../../shared/output/terminal.ts";
import { DevReporter } from "./dev-reporter.ts";

function nextSteps(env: Terminal["env"]): string {
  let text = "";
  const stdout = { write: (written: string) => (text += written) };
  const terminal = { env, stdout, stderr: stdout } as unknown as Terminal;
  const node = { spec: { address: "127.0.0.1:7400" } } as NodeProcess;
  new DevReporter(terminal, false).next([node], false, undefined);
  return text;
}

test("npm start says how to call the program without the slow way through npx", () => {
  const shown = nextSteps({ npm_lifecycle_event: "start", npm_command: "run" });
  expect(shown).toMatch(/export PATH=\S*\/node_modules\/\.bin:\$PATH\n/);
  expect(shown).toContain("  coterie put carts alice milk");
});

test("whoever has called the program through npx, or by its name, goes on like that", () => {
  const throughNpx = nextSteps({ npm_lifecycle_event: "npx", npm_command: "exec" });
  expect(throughNpx).toContain("  npx coterie put carts alice milk");
  expect(nextSteps({})).toContain("  coterie put carts alice milk");
  expect(throughNpx + nextSteps({})).not.toContain("PATH");
});
