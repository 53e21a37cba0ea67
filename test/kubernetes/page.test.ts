import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { temporaryDirectory } from "../support/real-cluster.ts";
import { commandsOf, page, pasteIn } from "./page.ts";

// People paste these commands into a cluster that they cannot lose. So the tests run them, with a `kubectl` that only
// notes how it was called.

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const paste = (commands: string, failing?: string): string[] =>
  pasteIn(directory.path, commands, failing);

test("the pods get neither the key of the authority nor that of the administrator", () => {
  const commands = commandsOf("Prepare").split("\n");
  paste(commands.filter((line) => !line.startsWith("docker ")).join("\n"));
  const pods = ["coterie-0", "coterie-1", "coterie-2"].flatMap((pod) => [
    `${pod}.crt`,
    `${pod}.key`,
  ]);
  expect(readdirSync(join(directory.path, "certs")).sort()).toEqual(["ca.crt", ...pods]);
  const admin = ["admin.crt", "admin.key", "ca.crt"];
  expect(readdirSync(join(directory.path, "admin")).sort()).toEqual(admin);
  // The page is followed in a clone, so git must not pick up any of them.
  const made = readdirSync(directory.path, { recursive: true, encoding: "utf8" });
  const files = made.filter((file) => /\.(key|crt)$/.test(file));
  const cwd = join(import.meta.dirname, "../..");
  const ignored = spawnSync("git", ["check-ignore", ...files], { cwd, encoding: "utf8" });
  expect(ignored.stdout.trim().split("\n")).toEqual(files);
});

test("volumes are deleted only when the data has moved away from them", () => {
  const commands = commandsOf("Fewer nodes");
  expect(paste(commands).at(-1)).toBe("delete pvc data-coterie-3 data-coterie-4 data-coterie-5");
  expect(paste(commands, "ring leave")).toEqual([
    "exec coterie-0 -- coterie ring leave coterie-3 coterie-4 coterie-5",
  ]);
});

test("a bad upgrade of a cluster that serves is corrected without waiting for the broken pod, and ends only that one", () => {
  expect(paste(commandsOf("A pod does not become ready"))).toEqual([
    "delete job/coterie-init --ignore-not-found",
    "apply -k packaging/kubernetes-tls",
    "delete pod coterie-2",
  ]);
});

test("no command switches TLS off", () => {
  const applied = page.match(/apply -k \S+/g)!.map((command) => command.replace(/\W+$/, ""));
  expect(new Set(applied)).toEqual(new Set(["apply -k packaging/kubernetes-tls"]));
});
