import { isIPv4 } from "node:net";
import { parseAddress } from "@coterie/core";
import type { z } from "zod";
import { type NodeSetting, type NodeSettings, nodeSettingsSchema } from "./node-settings.ts";
import { parseOwner, parseSetting, type Setting, type SettingKind, settings } from "./setting.ts";

/** Where a value came from. Earlier ones in this list have priority. */
export type Origin = "flag" | "environment" | "file" | "default";

export interface ConfigLayers {
  /** Values by setting, as texts from the command line. */
  readonly flags: Readonly<Partial<Record<string, string>>>;
  readonly environment: Readonly<Partial<Record<string, string>>>;
  /** The content of the YAML file, and its name for messages. */
  readonly file?: { readonly path: string; readonly content: unknown };
}

export type ResolvedConfig =
  | {
      readonly type: "config";
      readonly config: NodeSettings;
      readonly origins: Readonly<Record<NodeSetting, Origin>>;
    }
  /** One sentence for each thing that is wrong. */
  | { readonly type: "invalid"; readonly problems: readonly string[] };

interface Given {
  readonly origin: Origin;
  /** The name of the value in messages. */
  readonly source: string;
  readonly value: unknown;
}

/** Combines the layers. A flag has priority over the environment, then come the file and the default. Pure. */
export function resolveConfig(layers: ConfigLayers): ResolvedConfig {
  const content = fileContent(layers.file);
  if (typeof content === "string") return { type: "invalid", problems: [content] };
  const problems = unknownSettings(content, layers.file?.path ?? "");
  const values: Record<string, unknown> = {};
  const origins: Partial<Record<NodeSetting, Origin>> = {};
  for (const setting of settings) {
    const given = find(setting, layers, content);
    origins[setting.name] = given?.origin ?? "default";
    const parsed = nodeSettingsSchema.shape[setting.name].safeParse(given?.value, {
      error: whyWrongType,
    });
    if (parsed.success) values[setting.name] = parsed.data;
    else problems.push(...parsed.error.issues.map((issue) => problem(given, setting, issue)));
  }
  if (problems.length > 0) return { type: "invalid", problems };
  const config = values as NodeSettings;
  const fault = contradiction(config);
  if (fault !== undefined) return { type: "invalid", problems: [fault] };
  return { type: "config", config, origins: origins as Record<NodeSetting, Origin> };
}

function find(
  { name, kind, variable }: Setting,
  { flags, environment, file }: ConfigLayers,
  content: Readonly<Record<string, unknown>>,
): Given | undefined {
  const flag = flags[name];
  if (flag !== undefined) {
    return { origin: "flag", source: `--${name} ${flag}`, value: parseSetting(kind, flag) };
  }
  const text = environment[variable];
  if (text !== undefined && text !== "") {
    const value = parseSetting(kind, text);
    return { origin: "environment", source: `${variable}=${text}`, value };
  }
  const value = content[name];
  if (value === undefined || value === null) return undefined;
  return { origin: "file", source: `${file?.path}: ${name}`, value: fromFile(kind, value) };
}

/** In a file, a value may also be written like a flag, even within a list. */
function fromFile(kind: SettingKind, value: unknown): unknown {
  if (kind === "owners" && Array.isArray(value)) {
    return value.map((owner) => {
      if (typeof owner === "string") return parseOwner(owner);
      const { weight } = (owner ?? {}) as { readonly weight?: unknown };
      return typeof weight === "string"
        ? { ...owner, weight: parseSetting("number", weight) }
        : owner;
    });
  }
  return typeof value === "string" && kind !== "text" ? parseSetting(kind, value) : value;
}

function fileContent(file: ConfigLayers["file"]): Readonly<Record<string, unknown>> | string {
  const content = file?.content ?? {};
  if (typeof content !== "object" || Array.isArray(content)) {
    return `${file?.path} has no settings: write one on each line, such as "listen: 127.0.0.1:7400"`;
  }
  return content as Record<string, unknown>;
}

function unknownSettings(content: Readonly<Record<string, unknown>>, path: string): string[] {
  const known = new Set<string>(settings.map(({ name }) => name));
  return Object.keys(content)
    .filter((name) => !known.has(name))
    .map((name) => `${path}: unknown setting "${name}"; known settings: ${[...known].join(", ")}`);
}

function problem(given: Given | undefined, { name }: Setting, issue: z.core.$ZodIssue): string {
  const [index] = issue.path;
  const item =
    Array.isArray(given?.value) && typeof index === "number" ? given.value[index] : undefined;
  if (typeof item === "string") return `${given?.source}: "${item}" ${sentence(issue)}`;
  const where = issue.path.length === 0 ? "" : ` (${issue.path.join(" ")})`;
  return `${given?.source ?? name}${where} ${sentence(issue)}`;
}

const EXPECTED: Readonly<Record<string, string>> = {
  string: "text",
  array: "a list",
  object: "a group of settings",
  boolean: "true or false",
};

function sentence(issue: z.core.$ZodIssue): string {
  if (issue.code === "unrecognized_keys") {
    const unknown = issue.keys.map((key) => `"${key}"`).join(" and ");
    return `has no setting ${unknown}; it has id, weight, zone, region and cell`;
  }
  return issue.message;
}

/** zod asks this only where the schema has no sentence of its own. */
function whyWrongType(issue: z.core.$ZodRawIssue): string | undefined {
  if (issue.code !== "invalid_type") return undefined;
  if (issue.input === undefined) return "is missing";
  return `is not ${EXPECTED[issue.expected] ?? issue.expected}`;
}

/** Finds settings that are valid one by one but do not fit together. */
function contradiction(config: NodeSettings): string | undefined {
  const { init, owners, listen, advertise, insecure } = config;
  if (owners.length > 0 && !init) {
    return "--owners needs --init: an existing cluster already has its owners";
  }
  const without = owners.find(({ region }) => region === undefined);
  if (without !== undefined && owners.some(({ region }) => region !== undefined)) {
    return `--owners: ${without.id} has no region, but others have: write ${without.id}@REGION`;
  }
  const host = parseAddress(listen)?.host ?? "";
  const hasTls = config["tls-cert"] !== undefined;
  const dependent = (["tls-key", "tls-ca", "tls-optional"] as const).find((name) => config[name]);
  if (dependent !== undefined && !hasTls) {
    return `--${dependent} needs --tls-cert, the certificate of this node`;
  }
  if (!insecure && !isLoopback(host) && (!hasTls || config["tls-optional"])) {
    const cure = hasTls ? "leave out --tls-optional" : "add --tls-cert (see `coterie certs`)";
    return `--listen ${listen} accepts remote connections, without TLS or authentication: listen on 127.0.0.1, ${cure}, or add --insecure if you trust the network`;
  }
  // Metrics name no buckets and keys. With TLS, `insecure` is not asked for: the line would open all data if the one
  // with the certificate were ever lost.
  const status = config["status-listen"];
  const isStatusOpen = status !== undefined && !isLoopback(parseAddress(status)?.host ?? "");
  if (isStatusOpen && !insecure && !hasTls) {
    return `--status-listen ${status} answers remote connections, without TLS or authentication: listen on 127.0.0.1, or add --insecure if you trust the network`;
  }
  if (advertise === undefined && (host === "0.0.0.0" || host === "::")) {
    return `--listen ${listen} listens on every address of this machine: add --advertise with the address at which other nodes reach it`;
  }
  return undefined;
}

/** Whether everybody who can reach the machine may read and write everything. */
export function isOpenToAll({ listen, "tls-cert": certificate }: NodeSettings): boolean {
  return certificate === undefined && !isLoopback(parseAddress(listen)?.host ?? "");
}

/**
 * Why a node must not run with these settings in a cluster that has users. Whoever gives permissions to users relies on
 * TLS, and one line of a file or a manifest is enough to lose it. Undefined if the settings are safe or were meant.
 */
export function whyUsersNeedTls(config: NodeSettings): string | undefined {
  if (!isOpenToAll(config) || config["ignore-users"]) return undefined;
  return `the cluster has users with permissions, which do not count without TLS: everybody who reaches ${config.listen} could do everything. Add --tls-cert, the certificate of this node, or --ignore-users if you mean that`;
}

/** Whether only this machine can reach the host. */
function isLoopback(host: string): boolean {
  if (host.toLowerCase() === "localhost" || host === "::1") return true;
  return isIPv4(host) && host.startsWith("127.");
}
