import type { Command } from "@commander-js/extra-typings";
import { AmendRingChangeRequest_Order as Order } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { addClusterOptions } from "../../shared/connection/cluster-options.ts";
import { commandToPaste } from "../../shared/connection/command-to-paste.ts";
import { note, type Terminal } from "../../shared/output/terminal.ts";
import { refuseToGiveUpServing } from "../other-views.ts";
import { noteRisks } from "./advice.ts";
import { amendChange } from "./amend-change.ts";
import { nodesOrRegion } from "./regions.ts";

/** Long, because the node first asks the old register, and some owners may be slow. */
const TIMEOUT_MS = 60_000;

const WARNING = `this is the last resort. The owners that answer will decide about the ring alone, and decisions that the others have made without them become void. All cursors of feeds expire, so their readers must load their buckets again. If an owner that you name as gone, or leave out, still runs somewhere, acknowledged writes can be lost, a linearizable key can get two values, and a lock two holders. Make sure that it is switched off for ever, then add --yes`;

/**
 * Defines `ring force`, for a cluster in which a majority of the owners will never answer again or every directory was
 * restored.
 */
export function defineForce(command: Command, terminal: Terminal): void {
  addClusterOptions(
    command
      .command("force")
      .summary("allow ring changes again after a majority of the owners was lost for ever"),
    TIMEOUT_MS,
  )
    .argument("[gone...]", "owners that will never answer again; all others must answer")
    .option("--region <region>", "all owners of this region are gone")
    .option("--yes", "confirm that the named owners are lost for ever")
    .action(async (named, { yes, ...options }) => {
      if (!yes) throw new CliError("usage", WARNING);
      const gone = await nodesOrRegion(named, options);
      await refuseToGiveUpServing(options, gone);
      await noteRisks(terminal, options);
      await amendChange(terminal, options, { order: Order.FORCE, gone });
      note(
        terminal,
        `${commandToPaste(terminal, ["ring", "status"], options)} names the next step.`,
      );
    });
}
