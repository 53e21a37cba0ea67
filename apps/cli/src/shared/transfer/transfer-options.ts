import type { Command } from "@commander-js/extra-typings";
import type { CallOptions } from "@coterie/client";
import {
  addClusterOptions,
  type ClusterOptions,
  wholeNumber,
} from "../connection/cluster-options.ts";
import { type ConsistencyOptions, levelOf } from "../connection/consistency-options.ts";
import { sharedOptions } from "../input/option-types.ts";

/**
 * Limit for each record. In these commands `--timeout-ms` is for one record, because a whole file may take any time.
 */
const RECORD_TIMEOUT_MS = 30_000;

export const addTransferOptions = sharedOptions((command: Command) =>
  addClusterOptions(command, RECORD_TIMEOUT_MS, "deadline of each record in milliseconds").option(
    "--concurrency <n>",
    "most records that are processed at the same time; fewer if they would fill the link",
    wholeNumber(1, 4_096),
    256,
  ),
);

export function callOptionsOf(options: ClusterOptions & ConsistencyOptions): CallOptions {
  return { ...levelOf(options), timeoutMs: options.timeoutMs };
}
