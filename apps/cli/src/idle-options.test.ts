import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { askScriptedNode } from "../test/ask-scripted-node.ts";

const whole = mkdtempSync(join(tmpdir(), "whole-"));
// This file tells the backup of a whole cluster from that of a node.
writeFileSync(join(whole, "backup.json"), "{}");
afterAll(() => rmSync(whole, { recursive: true }));

test.each([
  [["restore", whole, "--new-cluster"], /--new-cluster needs the backup of one node.*--cluster/],
  [["restore", whole, "./staging", "--new-cluster", "--id", "x"], /--new-cluster needs/],
  [["restore", whole, "--id", "x"], /--id needs the backup of one node/],
  [["restore", whole, "--no-undelete"], /--no-undelete needs --merge/],
  [["backup", "./n1", "--one-node", "--keep", "3"], /--keep does not fit --one-node/],
  [["backup", "./n1", "--one-node", "--once"], /--once does not fit --one-node/],
  [["backup", "./n1", "--one-node", "--follow"], /--follow does not fit --one-node/],
  [["backup", "--whole-cluster", whole, "--keep-for", "7d"], /--keep-for needs --follow/],
  [["backup", "--whole-cluster", whole, "--follow", "--keep", "7"], /use --keep-for/],
  [["backup", "--whole-cluster", whole, "--follow", "--once"], /--once does not fit --follow/],
  [["backup", "--whole-cluster", whole, "--follow", "--unfollow"], /--unfollow does not fit/],
  [["range", "carts", "g", "--group-prefix", "g"], /for a whole bucket/],
  [["range", "carts", "--follow"], /--follow needs a group/],
  [["range", "carts", "--after-group", "g"], /give both/],
  [["count", "carts", "--group", "g", "--group-prefix", "g"], /cannot be used with/],
  [["query", "carts", "byName", "--count", "--limit", "1"], /cannot be used with/],
  [["log-level", "--for", "10m"], /--for needs a level/],
  [["status", "--tls-ca", "ca.crt"], /--tls-ca needs --tls-cert/],
  [["get", "carts", "alice", "--tls-key", "me.key"], /--tls-key needs --tls-cert/],
])("an option that would have no effect is refused: %j", async (args, sentence) => {
  const { code, stdout, stderr } = await askScriptedNode(args, {});
  expect(stderr).toMatch(sentence);
  expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
});

const REFUSED_BENCH = ["bench", "--mode", "linearizable", "--strict"];
const LOCK = ["lock", "z", "--timeout-ms", "100", "--conflict-exit-code", "9"];

test.each([
  [["restore", whole, "--check", "--undelete"], ["--undelete"]],
  [["restore", join(whole, "none"), join(whole, "new")], ["--cluster"]],
  [[...REFUSED_BENCH, "--rate", "5"], []],
  [[...REFUSED_BENCH, "--rate", "5", "--concurrency", "2"], ["--concurrency"]],
  [
    [...REFUSED_BENCH, "--distribution", "uniform", "--skew", "0.5", "--calls-max", "1"],
    ["--skew", "--calls-max"],
  ],
  [["bench", "compare", whole, whole], ["--cluster"]],
  [["user", "set", "ann", "--read", "a", "--read", "b", "--write", "a"], ["--read"]],
  [[...LOCK, "--", "true"], ["--conflict-exit-code"]],
  [[...LOCK, "--no-wait", "--", "true"], []],
])("%j warns of the harmless options %j", async (args, flags) => {
  const { stderr } = await askScriptedNode(args, {});
  expect(stderr.match(/\S+(?= has no effect)/g) ?? []).toEqual(flags);
});
