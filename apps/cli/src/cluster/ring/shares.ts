import type { Command } from "@commander-js/extra-typings";
import type { GetRingResponse } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import { addClusterOptions, wholeNumber } from "../../shared/connection/cluster-options.ts";
import { countToText, table } from "../../shared/output/table.ts";
import { colors, print, printJson, type Terminal } from "../../shared/output/terminal.ts";

export function defineShares(command: Command, terminal: Terminal): void {
  const own = command.option(
    "--n <n>",
    "show the placement for buckets with this N",
    wholeNumber(1, 255),
    3,
  );
  // As the default of `ring`, this command also gets the names of commands that do not exist.
  addClusterOptions(own.allowExcessArguments()).action(async (options) => {
    const { n } = options;
    const [word] = command.args;
    if (word !== undefined) {
      const names = command.parent!.commands.map((each) => each.name()).join(", ");
      throw new CliError("usage", `ring has no command ${JSON.stringify(word)}: it has ${names}`);
    }
    const response = await new ClusterAdmin(options).ask("getRing", { n });
    if (options.json) printJson(terminal, ringToJson(response));
    else printRing(terminal, response);
  });
}

function ringToJson({ epoch, partitions, n, owners }: GetRingResponse) {
  return {
    epoch,
    partitions,
    n,
    owners: owners.map(({ id, region, cell, zone, weight, replicas, share, fair }) => ({
      id,
      region,
      cell,
      zone,
      weight,
      replicas,
      share,
      fair,
    })),
  };
}

function printRing(terminal: Terminal, { epoch, partitions, n, owners }: GetRingResponse): void {
  const { dim } = colors(terminal);
  const zones = owners.some(({ zone }) => zone !== "");
  const regions = owners.some(({ region }) => region !== undefined);
  const cells = owners.some(({ cell }) => cell !== undefined);
  const byRegion = owners.toSorted(({ region: a = "" }, { region: b = "" }) => a.localeCompare(b));
  const head = [
    "node",
    ...(regions ? ["region"] : []),
    ...(cells ? ["cell"] : []),
    "weight",
    ...(zones ? ["zone"] : []),
    "replicas of",
    "share",
    "fair",
  ];
  const rows = byRegion.map((owner) => [
    owner.id,
    ...(regions ? [owner.region!] : []),
    ...(cells ? [owner.cell ?? "-"] : []),
    String(owner.weight),
    ...(zones ? [owner.zone] : []),
    `${countToText(owner.replicas)} partitions`,
    percent(owner.share),
    percent(owner.fair),
  ]);
  print(terminal, table(terminal, head, rows));
  print(
    terminal,
    dim(
      `${countToText(partitions)} partitions, N=${n}${regions ? " in each region" : ""}, ring epoch ${epoch}`,
    ),
  );
}

function percent(share: number): string {
  return `${(share * 100).toFixed(1)} %`;
}
