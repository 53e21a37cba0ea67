import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { program } from "../support/coterie-process.ts";

export const page = readFileSync(join(import.meta.dirname, "../../docs/kubernetes.md"), "utf8");

/** The commands of a section, as they stand on the page. */
export function commandsOf(section: string): string {
  const text = page.split(`\n## ${section}\n`)[1]!.split("\n## ")[0]!;
  return [...text.matchAll(/^```sh\n(.*?)^```/gms)].map(([, commands]) => commands).join("");
}

/** Runs the commands one after the other, as a shell does that they are pasted into. Returns the calls of `kubectl`. */
export function pasteIn(directory: string, commands: string, failing = "nothing"): string[] {
  const [bin, calls] = [join(directory, "bin"), join(directory, "calls")];
  mkdirSync(bin, { recursive: true });
  writeFileSync(calls, "");
  const kubectl = `#!/bin/sh\necho "$*" >> "${calls}"\ncase "$*" in *"${failing}"*) exit 4 ;; esac\n`;
  writeFileSync(join(bin, "kubectl"), kubectl);
  chmodSync(join(bin, "kubectl"), 0o755);
  const path = [bin, dirname(program), process.env["PATH"]].join(delimiter);
  const env = { ...process.env, PATH: path };
  spawnSync("bash", { input: commands, cwd: directory, env });
  return readFileSync(calls, "utf8").trim().split("\n");
}
