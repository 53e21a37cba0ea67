import type { Command } from "@commander-js/extra-typings";
import { nodesInWords, toHex } from "@coterie/core";
import {
  BucketMode,
  type ExplainKeyResponse,
  type ReplicaView,
  type VersionView,
} from "@coterie/wire";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { groupOption } from "../shared/connection/group-option.ts";
import { bucketToJson, encodingToText } from "../shared/output/bucket-text.ts";
import { keyFields, keyToJson } from "../shared/output/key-value-text.ts";
import { bytesToText } from "../shared/output/table.ts";
import { colors, print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { visible } from "../shared/output/visible.ts";
import { transactionsInWords } from "./transaction-text.ts";

export function define(command: Command, terminal: Terminal): void {
  const own = command.argument("<bucket>").argument("<key>").addOption(groupOption());
  addClusterOptions(own).action(async (bucket, key, options) => {
    const { group } = options;
    const request = { bucket, ...keyFields(key, group) };
    const response = await new ClusterAdmin(options).ask("explainKey", request);
    if (options.json) printJson(terminal, { group, key, ...explainToJson(response) });
    else
      printExplained(terminal, bucket, group === undefined ? key : `${group} / ${key}`, response);
  });
}

export const help = (program: string): string => `
Examples:
  ${program} explain carts alice
  ${program} explain carts alice --json`;

function explainToJson(response: ExplainKeyResponse) {
  return {
    token: toHex(response.token),
    partition: response.partition,
    epoch: response.epoch,
    bucket: bucketToJson(response.bucket!),
    preferenceList: response.preferenceList,
    replicas: response.replicas.map(replicaToJson),
  };
}

function replicaToJson(view: ReplicaView) {
  const { nodeId, error, recovering, versions, clock, rowBytes, keptBecause } = view;
  if (error !== undefined) return { id: nodeId, error: error.message };
  return {
    id: nodeId,
    recovering,
    rowBytes,
    clock,
    versions: versions.map(versionToJson),
    ...(keptBecause === "" ? {} : { keptBecause }),
    intent: view.intent && intentToJson(view.intent),
    listedCommits: view.listedCommits,
    ...(view.indexes.length > 0 && {
      indexes: view.indexes.map(({ index, terms, whyNone }) => ({
        index,
        terms,
        whyNone: whyNone || undefined,
      })),
    }),
  };
}

function intentToJson(intent: NonNullable<ReplicaView["intent"]>) {
  const { action, begunAtMs, firstKey, firstGroup, fate } = intent;
  return {
    action,
    begunAtMs,
    firstKey: firstKey && keyToJson(firstKey),
    firstGroup: firstGroup && keyToJson(firstGroup),
    fate,
  };
}

function versionToJson(version: VersionView) {
  const { dot, writtenAtMs, tombstone, encoding, valueBytes, operationId, expiresAtMs } = version;
  const isLinearizable = version.version !== undefined;
  return {
    ...(isLinearizable ? { ballot: dot, version: version.version } : { dot }),
    writtenAtMs,
    tombstone,
    encoding: encodingToText(encoding),
    valueBytes,
    ...(isLinearizable ? {} : { operationId: toHex(operationId) }),
    ...(expiresAtMs > 0 ? { expiresAtMs } : {}),
  };
}

function printExplained(
  terminal: Terminal,
  bucket: string,
  key: string,
  response: ExplainKeyResponse,
): void {
  const { bold, dim } = colors(terminal);
  const { n = 0, r = 0, w = 0 } = response.bucket ?? {};
  const primaries = response.preferenceList.slice(0, response.primaryCount ?? n);
  const fallbacks = response.preferenceList.slice(response.primaryCount ?? n);
  print(
    terminal,
    `${bold("key")}          ${bucket} / ${visible(key)}  ${dim(`N=${n} R=${r} W=${w}`)}`,
  );
  print(terminal, `${bold("token")}        ${toHex(response.token)}`);
  print(
    terminal,
    `${bold("partition")}    ${response.partition}  ${dim(`epoch ${response.epoch}`)}`,
  );
  print(terminal, `${bold("primaries")}    ${primaries.join(", ")}`);
  print(terminal, `${bold("fallbacks")}    ${nodesInWords(fallbacks) || "none"}`);
  const isLinearizable = response.bucket?.mode === BucketMode.LINEARIZABLE;
  for (const replica of response.replicas) printReplica(terminal, replica, isLinearizable);
}

function printReplica(terminal: Terminal, view: ReplicaView, isLinearizable: boolean): void {
  const { bold, dim, red, yellow } = colors(terminal);
  const recovering = view.recovering ? yellow("  recovering: does not count for reads") : "";
  if (view.error !== undefined) {
    print(terminal, `\n${bold(view.nodeId)}  ${red(view.error.message)}`);
    return;
  }
  // A recovering replica does not tell what it has of a linearizable key.
  const nothing = isLinearizable && view.recovering ? "unknown" : "no row";
  const size = view.rowBytes === 0 ? nothing : `row of ${bytesToText(view.rowBytes)}`;
  print(terminal, `\n${bold(view.nodeId)}  ${size}${recovering}`);
  if (view.clock !== "") print(terminal, dim(`  seen ${view.clock}`));
  for (const version of view.versions) print(terminal, `  ${describe(version)}`);
  for (const { index, terms, whyNone } of view.indexes) {
    const none = whyNone === "" ? "no entry" : `no entry, because ${whyNone}`;
    print(terminal, `  index ${index}: ${visible(terms.join(" ") || none)}`);
  }
  for (const sentence of transactionsInWords(view)) print(terminal, yellow(`  ${sentence}`));
  if (view.keptBecause !== "") print(terminal, dim(`  ${view.keptBecause}`));
}

function describe(version: VersionView): string {
  const { dot, writtenAtMs, tombstone, encoding, valueBytes, expiresAtMs } = version;
  if (version.version !== undefined && tombstone) {
    return `version ${version.version}  absent, accepted with ballot ${dot}`;
  }
  const what = tombstone ? "deleted" : `${bytesToText(valueBytes)} of ${encodingToText(encoding)}`;
  const expiry = expiresAtMs > 0 ? `, expires ${timeToText(expiresAtMs)}` : "";
  const written = `${what}, written ${timeToText(writtenAtMs)}${expiry}`;
  return version.version === undefined
    ? `${dot}  ${written}`
    : `version ${version.version}  ${written}, accepted with ballot ${dot}`;
}

/** Nodes accept times that are later than any date. */
function timeToText(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? `${ms} ms after 1970` : date.toISOString();
}
