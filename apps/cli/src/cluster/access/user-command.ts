import { type Command, InvalidArgumentError } from "@commander-js/extra-typings";
import type { User } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import {
  addClusterOptions,
  type ClusterOptions,
  certificateOf,
} from "../../shared/connection/cluster-options.ts";
import { warnIfRepeated } from "../../shared/input/idle-flags.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { table } from "../../shared/output/table.ts";
import {
  note,
  print,
  printJson,
  programName,
  type Terminal,
} from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";
import { ownUser } from "./own-user.ts";
import { PERMISSIONS_NEED_TLS, unheardInWords } from "./permissions-text.ts";

function declareSet(command: Command) {
  const set = command
    .command("set")
    .description("give a user exactly these permissions; earlier ones are replaced")
    .argument("<name>", "name of the user, as in its certificate")
    .option("--read <bucket,…>", "buckets that the user may read", bucketList)
    .option("--write <bucket,…>", "buckets that the user may write and create", bucketList)
    .option(
      "--admin <bucket,…>",
      "buckets that the user may also repair, change and restore; '*': the whole cluster",
      bucketList,
    )
    .option("--backup", "the user may save and follow the whole cluster, and change nothing");
  return addClusterOptions(set);
}

type SetOptions = OptionsOf<typeof declareSet>;

export function define(command: Command, terminal: Terminal): void {
  const set = declareSet(command).action((name, options) => {
    if ((options.read ?? options.write ?? options.admin ?? options.backup) === undefined) {
      const cure = "give --read, --write, --admin or --backup, or use `user revoke`";
      throw new CliError("usage", `no permission is named: ${cure}`);
    }
    return setOne(terminal, name, options);
  });
  warnIfRepeated(terminal, set, ["read", "write", "admin"]);
  set.addHelpText("after", setHelp(programName(terminal)));
  const revoke = command
    .command("revoke")
    .description("take all permissions from a user, also those that its certificate gives")
    .argument("<name>");
  addClusterOptions(revoke).action((name, options) => setOne(terminal, name, options));
  const list = command.command("list").description("list all users and their permissions");
  addClusterOptions(list).action((options) => listAll(terminal, options));
}

export const help = (program: string): string => `
Permissions count in a cluster with TLS, where each user has a certificate (\`${program} certs client\`). There a user that the
cluster does not know may do nothing. Without TLS everybody may do everything.

Examples:
  ${program} user set till --read 'carts,price-*' --write carts
  ${program} user list
  ${program} user revoke till`;

const setHelp = (program: string): string => `
A bucket is a name, the beginning of a name followed by *, or '*' for all. Quote the *, because shells replace it.
Single locks and elections are named as in 'locks/shop-*' or elections/scheduler.

Examples:
  ${program} user set shop --read 'carts,session-*' --write carts
  ${program} user set nightly --backup
  ${program} user set ann --admin '*'`;

/** Throws `CliError` if a node still goes by the earlier permissions. Whoever has taken some away must know that. */
async function setOne(terminal: Terminal, name: string, options: SetOptions): Promise<void> {
  const { read = [], write = [], admin = [], backup } = options;
  const asked = { name, read, write, admin, ...(backup && { backup }) };
  const { user, unheard } = await new ClusterAdmin(options).command("setUser", { user: asked });
  if (options.json) {
    printJson(terminal, { user: toJson(user!), unheard });
  } else {
    print(terminal, `user ${name} ${permissionsInWords(user!)}`);
    if (ownUser(options) === name && !user!.admin.includes("*")) {
      const cure = `make one with ${programName(terminal)} certs client NEW_NAME --admin`;
      note(terminal, `you are no administrator any more. If nobody else is one, ${cure}`);
    }
    if (certificateOf(options) === undefined) note(terminal, PERMISSIONS_NEED_TLS);
  }
  if (unheard.length > 0) throw new CliError("in_doubt", unheardInWords(unheard));
}

async function listAll(terminal: Terminal, options: ClusterOptions): Promise<void> {
  const { users, revokedCertificates } = await new ClusterAdmin(options).ask("listUsers", {});
  if (options.json) {
    return printJson(terminal, {
      users: users.map(toJson),
      ...(revokedCertificates.length > 0 && { revokedCertificates }),
    });
  }
  for (const id of revokedCertificates) note(terminal, `revoked certificate: ${id}`);
  if (users.length === 0) {
    note(terminal, "no user is defined; `coterie user set` defines one");
    return;
  }
  const rows = users.map(({ name, read, write, admin, backup }) => {
    const administered = backup ? [...admin, "(backups)"] : admin;
    return [name, ...[read, write, administered].map((buckets) => buckets.join(", "))].map(visible);
  });
  print(terminal, table(terminal, ["user", "reads", "writes", "administers"], rows));
}

/** A parser for commander. */
function bucketList(text: string): string[] {
  const buckets = text.split(",").map((part) => part.trim());
  const named = buckets.filter((part) => part !== "");
  if (named.length > 0) return named;
  // A shell passes an empty text for a variable that is not set, and the user would lose this permission.
  throw new InvalidArgumentError(
    "It names no bucket: leave out the option to take this permission away, or use `user revoke` for all permissions.",
  );
}

function toJson({ name, read, write, admin, backup }: User) {
  return { name, read, write, admin, ...(backup && { backup }) };
}

function permissionsInWords({ read, write, admin, backup }: User): string {
  const permissions = [
    { verb: "read", buckets: read },
    { verb: "write", buckets: write },
    { verb: "administer", buckets: admin },
    { verb: "back up", buckets: backup ? ["the cluster"] : [] },
  ].filter(({ buckets }) => buckets.length > 0);
  if (permissions.length === 0) return "has no permissions";
  return `may ${permissions.map(({ verb, buckets }) => `${verb} ${buckets.join(", ")}`).join("; ")}`;
}
