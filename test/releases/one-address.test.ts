// Nodes before release 0.5.0 neither relay calls nor answer relayed ones.
// @module-tag long
import { connect } from "@coterie/client";
import { expect, onTestFinished, test } from "vitest";
import { command, program } from "../support/coterie-process.ts";
import { PATIENCE_MS } from "../support/eventually.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { releasedBuild, withoutRelease } from "./released-build.ts";

test.skipIf(withoutRelease !== undefined)(
  "through one address, a call that needs a relay works among new nodes, and names the release of old ones",
  async () => {
    const old = await releasedBuild("ca76d36");
    const cluster = await RealCluster.start(3, [], 3, (id) =>
      id === "n1" ? old.program : program,
    );
    onTestFinished(() => cluster.stop());
    const options = {
      discover: false,
      failFast: true,
      timeoutMs: PATIENCE_MS,
      connectTimeoutMs: PATIENCE_MS,
    };
    await using atOld = await connect(cluster.node("n1").address, options);
    await using atNew = await connect(cluster.node("n2").address, options);
    const [viaOld, viaNew] = [atOld, atNew].map((store) => store.bucket("carts", { merge: "lww" }));
    await viaOld!.put("alice", "milk", { level: "all" });

    expect((await viaOld!.keys({ level: "one" }).next()).value).toMatchObject({ key: "alice" });
    await expect(viaOld!.keys().next()).rejects.toThrow(
      /discover: false.*Node n1 cannot relay the call, because its release is before 0.5.0/,
    );
    expect((await viaNew!.keys().next()).value).toMatchObject({ key: "alice" });
    await expect(viaNew!.keys({ level: "all" }).next()).rejects.toThrow(
      "node n1 runs a release before 0.5.0",
    );

    const drain = (node: string, at: string) =>
      command(["hints", "drain", "--node", node, "--cluster", cluster.node(at).address]);
    expect(await drain("n1", "n1")).toMatchObject({ code: 0 });
    for (const [node, at] of [
      ["n2", "n1"],
      ["n1", "n2"],
    ] as const)
      expect(await drain(node, at)).toMatchObject({
        code: 4,
        stderr: expect.stringContaining("before 0.5.0"),
      });
  },
);
