import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CoterieProcess, command, coterie } from "../../support/coterie-process.ts";
import { eventually } from "../../support/eventually.ts";
import { temporaryDirectory } from "../../support/real-cluster.ts";

const directory = temporaryDirectory();
afterAll(() => directory.remove());

/** Runs the command with a part of its output redirected, as a shell does it. */
const redirected = (where: string) => ({ via: ["sh", "-c", `exec "$@" ${where}`, "sh"] });

describe.runIf(existsSync("/dev/full"))("where nothing can be written,", () => {
  let node: CoterieProcess;
  let cluster: readonly string[];

  beforeAll(async () => {
    const [port] = await freePorts(1);
    cluster = ["--cluster", `127.0.0.1:${port}`];
    const where = ["--listen", `127.0.0.1:${port}`, "--data", join(directory.path, "n1")];
    const args = ["node", "--json", "--id", "n1", ...where, "--init", "--init-wait-ms=0"];
    node = new CoterieProcess(args, redirected("2>/dev/full"));
    await node.firstLine();
  });

  test("a node serves without its log, and an export says that it has no room", async () => {
    const created = await command(["bucket", "create", "carts", "--n", "1", ...cluster]);
    expect(created.code).toBe(0);
    const lines = Array.from({ length: 100 }, (_, id) => JSON.stringify({ id: String(id) }));
    const load = ["import", "carts", "-", "--key", "id", ...cluster];
    expect((await command(load, "", lines.join("\n"))).code).toBe(0);

    const file = join(directory.path, "carts.jsonl");
    symlinkSync("/dev/full", file);
    const exported = await command(["export", "carts", file, ...cluster]);
    expect(exported.stderr).toMatch(/^coterie: cannot write .*carts.jsonl: ENOSPC.*\n$/);
    expect(exported.code).toBe(2);

    node.signal("SIGTERM");
    expect((await node.finished).code).toBe(0);
  });

  test("dev keeps its cluster up, whatever it wants to say", async () => {
    const data = join(directory.path, "dev");
    const args = ["dev", "--base-port", "0", "--nodes", "1", "--data", data];
    const dev = new CoterieProcess(args, redirected(">/dev/full 2>&1"));
    const { address } = await eventually(() => {
      const log = readFileSync(join(data, "n1.log"), "utf8").split("\n");
      return JSON.parse(log.find((line) => line.includes('"msg":"serving"')) ?? "");
    });
    expect((await command(["status", "--cluster", address])).code).toBe(0);
    dev.signal("SIGTERM");
    expect((await dev.finished).code).toBe(0);
  });

  test("another command ends and says so, for its result is lost", async () => {
    const { code, stderr } = await coterie(["put", "--help"], redirected(">/dev/full"));
    expect(stderr).toMatch(/^coterie: the result could not be written: ENOSPC.*\n$/);
    expect(code).toBe(5);
  });
});

test("a command whose reader has left ends quietly", async () => {
  const pipe = { via: ["sh", "-c", '"$@" | true', "sh"] };
  expect(await coterie(["simulate", "--help"], pipe)).toMatchObject({ code: 0, stderr: "" });
});
