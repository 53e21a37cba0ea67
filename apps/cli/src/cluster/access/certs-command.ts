import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import type { Command } from "@commander-js/extra-typings";
import { type Identity, identityInWords, isNodeId } from "@coterie/core";
import {
  endMsOf,
  firstToExpire,
  hostsInNames,
  identityInNames,
} from "@coterie/transport-grpc/client";
import { CliError } from "../../cli-error.ts";
import { wholeNumber } from "../../shared/connection/cluster-options.ts";
import { commandToPaste, quote } from "../../shared/connection/command-to-paste.ts";
import { warnIfRepeated } from "../../shared/input/idle-flags.ts";
import { notEmpty } from "../../shared/input/not-empty.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { durationToText, table } from "../../shared/output/table.ts";
import {
  note,
  print,
  printJson,
  programName,
  type Terminal,
} from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";
import { clusterOf, createAuthority, issue } from "./authority.ts";
import { certificateId, readChain } from "./certificate-file.ts";
import { AUTHORITY, CertificateFolder } from "./certificate-folder.ts";
import { defineCheck } from "./check-command.ts";
import { defineRevoke } from "./revoke-command.ts";

const DAYS_MAX = 36_500;
const NAME_FORM = "1 to 64 characters of A-Z a-z 0-9 . _ -";
/** A node always has these, so that tools on its own machine can check its certificate. */
const OWN_HOSTS = ["localhost", "127.0.0.1", "::1"];

export function define(command: Command, terminal: Terminal): void {
  defineCa(command, terminal);
  defineNode(command, terminal);
  defineClient(command, terminal);
  defineShow(command, terminal);
  defineCheck(command, terminal);
  defineRevoke(command, terminal);
}

export const help = (program: string): string => `
Certificates encrypt all connections of a cluster, and tell nodes and users apart. Each is a file NAME.crt with its
private key NAME.key. Nodes read renewed files by themselves.

Examples:
  ${program} certs ca
  ${program} certs node n1 n2 n3
  ${program} certs client admin --admin
  ${program} node --id n1 --tls-cert certs/n1.crt
  ${program} status --tls-cert certs/admin.crt`;

const CA_HELP = `
Keep ca.key where only administrators can read it, not on the nodes: whoever has it can read and write everything.
With --renew, ca.crt keeps the old authority beside the new one, so that old certificates stay valid until they are renewed.`;

function add(command: Command, name: string, description: string, days: number) {
  return command
    .command(name)
    .description(description)
    .option("--dir <dir>", "directory for the files", "certs")
    .option("--days <n>", "days until it expires", wholeNumber(1, DAYS_MAX), days)
    .option("--renew", "replace existing files")
    .option("--json", "print one line of JSON, errors too");
}

type Options = OptionsOf<typeof add>;

function defineCa(command: Command, terminal: Terminal): void {
  const ca = add(
    command,
    "ca",
    "create the authority of a cluster, which signs all other certificates",
    3_650,
  ).option(
    "--cluster-name <name>",
    "name of the cluster in its certificates (default: coterie, or the name so far)",
  );
  ca.addHelpText("after", CA_HELP);
  ca.action(async (options) => {
    const folder = new CertificateFolder(options.dir);
    const { renew, days } = options;
    refuseExisting(folder, AUTHORITY, renew);
    const old = renew && folder.has(AUTHORITY) ? folder.authorities() : "";
    const nameSoFar = old === "" ? undefined : clusterOf(old);
    const clusterName = options.clusterName ?? nameSoFar ?? "coterie";
    checkName("--cluster-name", clusterName);
    const { certificate, key } = await createAuthority(clusterName, days);
    folder.write(AUTHORITY, { certificate: `${certificate}\n${old}`, key });
    report(terminal, folder, [AUTHORITY], options);
    if (options.json) return;
    const flags = options.dir === "certs" ? [] : ["--dir", options.dir];
    const next = commandToPaste(terminal, ["certs", "node", "n1"], undefined, flags);
    if (old === "") {
      note(terminal, `now create certificates for the nodes: ${next}`);
    } else {
      const shared = folder.file(AUTHORITY, "crt");
      const first = `first copy ${visible(shared)} to all machines, and wait until each node has logged "uses a new certificate"`;
      note(terminal, `${first}. Then renew all certificates: ${next} --renew`);
    }
  });
}

function defineNode(command: Command, terminal: Terminal): void {
  const node = add(command, "node", "create certificates for nodes", 365)
    .argument("<id...>", "ids of the nodes (`coterie node --id`)")
    .option(
      "--host <host,…>",
      "names and IP addresses of the node, for clients that check them",
      notEmpty,
    );
  warnIfRepeated(terminal, node, ["host"]);
  node.action(async (ids, options) => {
    const folder = new CertificateFolder(options.dir);
    const named = (options.host ?? "").split(",").map((host) => host.trim());
    const hosts = [...new Set([...OWN_HOSTS, ...named.filter((host) => host !== "")])];
    const hostsOf = (id: string): readonly string[] =>
      options.host === undefined ? (renewed(folder, id)?.hosts ?? hosts) : hosts;
    if (named.some((host) => host !== "" && !isHost(host))) {
      throw new CliError(
        "usage",
        `--host ${options.host}: give names and IP addresses without ports`,
      );
    }
    for (const id of ids) {
      checkName("the id", id);
      refuseExisting(folder, id, options.renew, "node");
    }
    for (const id of ids)
      await create(
        terminal,
        folder,
        { kind: "node", name: id, isAdmin: false },
        hostsOf(id),
        options,
      );
    report(terminal, folder, ids, options);
    if (options.json || options.renew) return;
    const [id] = ids;
    const files = `${AUTHORITY}.crt, ${id}.crt and ${id}.key`;
    note(terminal, `copy ${files} to the machine of ${id}, and start it with --tls-cert ${id}.crt`);
  });
}

/** An IP address without a zone, or a name. A name may begin with `*.`, and does not end in a number. */
function isHost(text: string): boolean {
  if (isIP(text) !== 0) return !text.includes("%");
  return /^([\w*-]+)(\.[\w-]+)*\.?$/.test(text) && !/\.\d+$/.test(text);
}

function defineClient(command: Command, terminal: Terminal): void {
  const client = add(
    command,
    "client",
    "create a certificate for a user: a person or a program",
    365,
  )
    .argument("<name>", `name of the user, ${NAME_FORM}`)
    .option(
      "--admin",
      "make the user an administrator, until `coterie user` defines its permissions",
    );
  client.action(async (name, options) => {
    const folder = new CertificateFolder(options.dir);
    checkName("the name", name);
    refuseExisting(folder, name, options.renew, "user");
    const earlier = renewed(folder, name);
    const isAdmin = options.admin ?? earlier?.isAdmin ?? false;
    await create(terminal, folder, { kind: "user", name, isAdmin }, [], options);
    report(terminal, folder, [name], options);
    if (options.json) return;
    note(terminal, `use it: export COTERIE_TLS_CERT=${quote(folder.file(name, "crt"))}`);
    // After a renewal, the command below would replace the permissions that the user has.
    if (isAdmin || earlier !== undefined) return;
    const flags = ["--read", "BUCKET", "--write", "BUCKET"];
    const permissions = commandToPaste(terminal, ["user", "set", name], undefined, flags);
    note(terminal, `let the user read and write a bucket: ${permissions}`);
  });
}

interface Renewed {
  readonly id: string | undefined;
  /** Undefined if the certificate names neither a node nor a user of a cluster. */
  readonly kind: Identity["kind"] | undefined;
  readonly isAdmin: boolean;
  readonly hosts: readonly string[];
}

/** What the present certificate says, so that a renewed one says the same. Undefined if there is none. */
function renewed(folder: CertificateFolder, name: string): Renewed | undefined {
  try {
    const present = new X509Certificate(readFileSync(folder.file(name, "crt")));
    const { subjectAltName } = present;
    const { kind, isAdmin = false } = identityInNames(subjectAltName) ?? {};
    return { id: certificateId(present), kind, isAdmin, hosts: hostsInNames(subjectAltName) };
  } catch {
    return undefined; // it is missing or broken, and is replaced as a whole
  }
}

async function create(
  terminal: Terminal,
  folder: CertificateFolder,
  identity: Omit<Identity, "cluster">,
  hosts: readonly string[],
  { days, json }: Options,
): Promise<void> {
  const authority = folder.authority();
  const cluster = clusterOf(authority.certificate);
  if (cluster === undefined || !isNodeId(cluster)) {
    throw new CliError(
      "usage",
      `${folder.file(AUTHORITY, "crt")} was not made by \`coterie certs ca\`, and names no cluster`,
    );
  }
  const earlier = renewed(folder, identity.name)?.id;
  const issued = await issue(authority, { cluster, ...identity }, hosts, days).catch(
    (error: Error) => {
      const cure = "if `coterie certs ca` has not made it, sign with your authority's own tools";
      throw new CliError(
        "usage",
        `${folder.file(AUTHORITY, "key")} cannot sign (${error.message}): ${cure}`,
      );
    },
  );
  folder.write(identity.name, issued);
  if (earlier === undefined || json) return;
  note(
    terminal,
    `the earlier certificate stays valid. If it was stolen: ${programName(terminal)} certs revoke ${earlier}`,
  );
}

function checkName(what: string, name: string): void {
  if (!isNodeId(name)) throw new CliError("usage", `${what} "${name}" is not ${NAME_FORM}`);
  if (name === AUTHORITY && what !== "--cluster-name") {
    throw new CliError(
      "usage",
      `"${AUTHORITY}" is the name of the authority's files: choose another`,
    );
  }
}

function refuseExisting(
  folder: CertificateFolder,
  name: string,
  renew: true | undefined,
  kind?: Identity["kind"],
): void {
  if (!folder.has(name)) return;
  const existing = renewed(folder, name)?.kind;
  if (kind !== undefined && existing !== undefined && existing !== kind) {
    throw new CliError(
      "usage",
      `${folder.file(name, "crt")} belongs to the ${existing} "${name}": choose another name, or another directory with --dir`,
    );
  }
  if (renew) return;
  throw new CliError("usage", `${folder.file(name, "crt")} exists: add --renew to replace it`);
}

/** What a certificate says. */
interface Shown {
  readonly name: string;
  readonly certificate: string;
  /** `authority` or the identity, such as `node n1`. */
  readonly owner: string;
  /** The first end in its chain. */
  readonly expires: string;
}

function describe(folder: CertificateFolder, name: string): Shown {
  const certificate = folder.file(name, "crt");
  const chain = readChain(certificate);
  const read = chain[0]!;
  const identity = identityInNames(read.subjectAltName);
  const admin = identity?.isAdmin ? " (administrator)" : "";
  const owner = identity === undefined ? "unknown" : `${identityInWords(identity)}${admin}`;
  const expires = new Date(endMsOf(firstToExpire(chain))).toISOString();
  return { name, certificate, owner: read.ca ? "authority" : owner, expires };
}

function report(
  terminal: Terminal,
  folder: CertificateFolder,
  names: readonly string[],
  { json }: Options,
): void {
  const shown = names.map((name) => ({ ...describe(folder, name), key: folder.file(name, "key") }));
  if (json) {
    printJson(terminal, { certificates: shown });
    return;
  }
  for (const { certificate, key, owner, expires } of shown) {
    print(
      terminal,
      `created ${visible(certificate)} and ${visible(key)} for ${owner}, valid until ${expires.slice(0, 10)}`,
    );
  }
}

function defineShow(command: Command, terminal: Terminal): void {
  const show = command
    .command("show")
    .description("show the certificates of a directory and when they expire")
    .option("--dir <dir>", "directory with the certificates", "certs")
    .option("--json", "print one line of JSON, errors too");
  show.action(async ({ dir, json }) => {
    const folder = new CertificateFolder(dir);
    const shown = folder.names().map((name) => describe(folder, name));
    if (json) return printJson(terminal, { certificates: shown });
    const rows = shown.map(({ certificate, owner, expires }) => {
      const leftMs = Date.parse(expires) - Date.now();
      const left = leftMs > 0 ? `in ${durationToText(leftMs)}` : "expired";
      return [visible(certificate), visible(owner), expires.slice(0, 10), left];
    });
    print(terminal, table(terminal, ["certificate", "for", "valid until", ""], rows));
  });
}
