import { existsSync } from "node:fs";
import type { Command } from "@commander-js/extra-typings";
import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import { addClusterOptions } from "../../shared/connection/cluster-options.ts";
import { print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { certificateId, readChain } from "./certificate-file.ts";
import { ownCertificateIds } from "./own-user.ts";
import { unheardInWords } from "./permissions-text.ts";

export function defineRevoke(command: Command, terminal: Terminal): void {
  const defined = command
    .command("revoke")
    .description(
      "make the cluster refuse one certificate; its owner keeps its name and permissions",
    )
    .argument(
      "<certificate>",
      "its file, user/NAME/SERIAL or node/ID/SERIAL; node/ID for all of that node",
    )
    .option("--undo", "accept the certificate again");
  addClusterOptions(defined).action(async (named, options) => {
    const { undo = false } = options;
    const isId = /^(node|user)\//.test(named) && !/\.(crt|pem)$/.test(named) && !existsSync(named);
    const id = isId ? named : certificateId(readChain(named)[0]!);
    if (id === undefined)
      throw new CliError("usage", `${named} is the certificate of no node or user`);
    const cluster = new ClusterAdmin(options);
    if (!undo && ownCertificateIds(options).includes(id)) {
      throw new CliError(
        "usage",
        `this command itself connects with ${named}: give --tls-cert another certificate`,
      );
    }
    const { certificate, unheard } = await cluster.command("revokeCertificate", {
      certificate: id,
      undo,
    });
    const said = `${certificate} is ${undo ? "not revoked any more" : "revoked"}`;
    if (options.json) printJson(terminal, { id: certificate, revoked: !undo, unheard });
    else print(terminal, said);
    if (unheard.length > 0) throw new CliError("in_doubt", unheardInWords(unheard));
  });
}
