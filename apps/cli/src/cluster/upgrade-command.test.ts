import type { MessageInitShape } from "@bufbuild/protobuf";
import type { GetStatusResponseSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { askScriptedNode } from "../../test/ask-scripted-node.ts";

type Status = MessageInitShape<typeof GetStatusResponseSchema>;

const alive = { state: "alive", owner: true, uptimeMs: 60_000 };
const n1 = { id: "n1", ...alive, version: "0.11.0", featureLevel: 11 };
const n2 = { id: "n2", ...alive, version: "0.10.0", featureLevel: 10 };
const releases = { oldestRelease: "0.10.0", nextOldestRelease: "0.11.0" };
const blockers = [{ node: "n2", reason: "it runs release 0.10.0: install 0.11.0 or newer on it" }];

/** One node has the new release. */
const begun: Status = {
  ...{ answeredBy: "n1", nodes: [n1, n2], featureLevel: 10, nextFeatureLevel: 11, ...releases },
  upgradeBlockers: blockers,
};
/** Both have it. */
const ready: Status = {
  ...{ answeredBy: "n1", nodes: [n1, { ...n1, id: "n2" }], featureLevel: 10, nextFeatureLevel: 11 },
  ...releases,
};
const over: Status = { ...ready, featureLevel: 11, oldestRelease: "0.11.0" };

const ask = (words: string[], status: Status) =>
  askScriptedNode(words, { getStatus: async () => status });

test("during an upgrade, `upgrade` shows the release of each node, what it waits for, and that one can go back", async () => {
  const { stdout, code } = await ask(["upgrade"], begun);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^n2 +0\.10\.0 +alive$/m);
  expect(stdout).toMatch(/^n2 +it runs release 0\.10\.0: install 0\.11\.0 or newer on it$/m);
  expect(stdout).toContain("each node can go back to release 0.10.0");
  expect(stdout).not.toContain("coterie upgrade finalize");
});

test("when every node is ready, it names the command that ends the upgrade", async () => {
  const { stdout } = await ask(["upgrade"], ready);
  expect(stdout).toContain("To finalize it: coterie upgrade finalize\n");
});

test("`status` has a line about an upgrade that is not finalized, and none otherwise", async () => {
  const shown = async (status: Status) => (await ask(["status"], status)).stdout;
  expect(await shown(begun)).toContain(
    "Upgrade in progress: 0.10.0 on n2, 0.11.0 on n1. See coterie upgrade status\n",
  );
  expect(await shown(ready)).toContain(
    "Every node is upgraded. To end the upgrade, so that new formats are written: coterie upgrade finalize\n",
  );
  expect(await shown(over)).not.toMatch(/upgrade/i);
});

test("a refusal to finalize names the nodes, changes nothing and can be read by programs", async () => {
  const node = {
    getStatus: async () => begun,
    finalizeUpgrade: async () => ({ featureLevel: 10, blockers }),
  };
  const { code, stderr, stdout } = await askScriptedNode(["upgrade", "finalize", "--json"], node);
  expect({ code, stdout }).toEqual({ code: 4, stdout: "" });
  expect(JSON.parse(stderr).error).toEqual({
    code: "unavailable",
    message:
      "the upgrade cannot be finalized yet, and nothing was changed. n2: it runs release 0.10.0: install 0.11.0 or newer on it",
    blockers,
  });
});
