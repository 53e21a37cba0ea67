import type { Command } from "@commander-js/extra-typings";
import { identityInWords } from "@coterie/core";
import {
  CertificateFault,
  checkCertificate,
  endMsOf,
  nameInWords,
} from "@coterie/transport-grpc/client";
import { CliError } from "../../cli-error.ts";
import { notEmpty } from "../../shared/input/not-empty.ts";
import { table } from "../../shared/output/table.ts";
import { print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";
import { certificateId } from "./certificate-file.ts";

export function defineCheck(command: Command, terminal: Terminal): void {
  command
    .command("check")
    .description("check a certificate, its key and its whole chain before you install them")
    .argument("<file>", "the certificate, followed by its intermediate authorities")
    .option("--tls-key <file>", "its private key (default: the .key file beside it)", notEmpty)
    .option("--tls-ca <file>", "the root authority (default: ca.crt beside it)", notEmpty)
    .option("--json", "print one line of JSON, errors too")
    .action(async (cert, options) => {
      const files = { cert, key: options.tlsKey, ca: options.tlsCa };
      const {
        identity,
        expires,
        chain = [],
      } = await checkCertificate(files).catch((error: unknown) => {
        throw error instanceof CertificateFault ? new CliError("usage", error.message) : error;
      });
      const members = chain.map((each) => ({
        subject: each.subject,
        expires: new Date(endMsOf(each)).toISOString(),
      }));
      if (options.json) {
        return printJson(terminal, {
          id: certificateId(chain[0]!),
          identity,
          expires,
          chain: members,
        });
      }
      const who = `${identityInWords(identity)}${identity.isAdmin ? " (administrator)" : ""}`;
      print(
        terminal,
        `${visible(cert)} works for ${who} of cluster ${identity.cluster} until ${expires.toISOString()}`,
      );
      const rows = members.map((each) => [
        visible(nameInWords(each.subject)),
        each.expires.slice(0, 10),
      ]);
      print(terminal, table(terminal, ["chain", "valid until"], rows));
    });
}
