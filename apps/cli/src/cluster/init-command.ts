import type { Command } from "@commander-js/extra-typings";
import { nodesInWords, toHex } from "@coterie/core";
import { resolveConfig } from "@coterie/storage-node/config";
import { CliError } from "../cli-error.ts";
import { clusterAddresses } from "../shared/connection/cluster-address.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import { note, print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { partitionsFor, whyTooFewPartitions } from "./ring/partition-count.ts";

/** Long, because nodes in distant regions connect to one another several times. */
const TIMEOUT_MS = 45_000;
const OWNER_FORM = "ID[/CELL][@REGION][:WEIGHT[:ZONE]]";

export function define(command: Command, terminal: Terminal): void {
  addClusterOptions(command, TIMEOUT_MS)
    .option(
      "--owners <owner,…>",
      `the nodes that store data at first, ${OWNER_FORM},… (default: all of --cluster)`,
      notEmpty,
    )
    .option(
      "--partitions <n>",
      "number of partitions, a power of two that can never change (default: 1024, and more for over 30 owners)",
      notEmpty,
    )
    .action(async (options) => {
      const { owners, partitions } = options;
      const members = clusterAddresses(options.cluster);
      // These are the settings of `node --init`, so the same checks are used.
      const resolved = resolveConfig({
        flags: { init: "true", ...(owners && { owners }), ...(partitions && { partitions }) },
        environment: {},
      });
      if (resolved.type === "invalid") {
        const [first] = resolved.problems;
        const form = `. Write each owner as ${OWNER_FORM}, such as n1:1:north`;
        throw new CliError("usage", `${first}${first!.startsWith("--owners") ? form : ""}`);
      }
      const { config } = resolved;
      const firstOwners = config.owners.length > 0 ? config.owners : members.map(() => ({}));
      const count = partitions === undefined ? partitionsFor(firstOwners) : config.partitions;
      // One address may be that of a tunnel, which means nothing to the node. It knows the others from its --join.
      const request = {
        members: members.length > 1 ? members : [],
        owners: [...config.owners],
        partitions: count,
      };
      // Always asks the first node only. Two nodes that were asked at the same time would not know of each other.
      const [first] = members;
      const cluster = new ClusterAdmin({ ...options, cluster: first! });
      await cluster.untilAnswered(() => {
        if (!options.json) note(terminal, `waiting for ${first}, which does not answer yet`);
      });
      const founded = await cluster.ask("foundCluster", request);
      const clusterId = toHex(founded.clusterId);
      const { existed } = founded;
      const few = existed ? undefined : whyTooFewPartitions(count, firstOwners);
      const cure =
        "Before you store data, you can stop all nodes, empty their data directories, and begin again";
      if (few !== undefined) note(terminal, `warning: ${few}. ${cure}.`);
      if (options.json) return printJson(terminal, { clusterId, owners: founded.owners, existed });
      const what = existed ? "already belongs to a cluster" : "has created a cluster";
      print(terminal, `${first} ${what}: ${clusterId}, owned by ${nodesInWords(founded.owners)}`);
    });
}

export const help = (program: string): string => `
Start all nodes, each with --join and the addresses of the others. They wait. Run this command once, with the addresses of
all. It waits for nodes that are still starting, and until the owners have joined, up to --timeout-ms. To run it again does no
harm: an existing cluster is not changed. With only one address, such as that of a tunnel, the nodes are those in that
node's --join.

With N=3, six or more owners form cells of three or a few more, which share their data only with each other. To choose
the cells yourself, write each owner as ID/CELL. If all have the same cell, each shares data with all others.

If the cluster will grow, choose --partitions for its later size: 1024 suit 30 owners in a region, and 4096 suit 120.

Examples:
Each node needs a terminal of its own:
  ${program} node --id n1 --listen 127.0.0.1:7400 --data ./n1 --join 127.0.0.1:7401,127.0.0.1:7402
  ${program} node --id n2 --listen 127.0.0.1:7401 --data ./n2 --join 127.0.0.1:7400,127.0.0.1:7402
  ${program} node --id n3 --listen 127.0.0.1:7402 --data ./n3 --join 127.0.0.1:7400,127.0.0.1:7401
  ${program} init --cluster 127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402`;
