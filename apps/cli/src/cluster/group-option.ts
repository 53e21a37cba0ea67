import type { Key } from "@coterie/client";
import { Option } from "commander";
import { notEmpty } from "../input/not-empty.ts";

export interface GroupOption {
  readonly group?: string | undefined;
}

export function groupOption(description = "group of the key"): Option {
  return new Option("--group <name>", description).argParser(notEmpty);
}

/** That group of a bucket, or without a group the bucket itself. */
export function inGroup<Bucket extends { group(name: Key): Bucket }>(
  bucket: Bucket,
  group: Key | undefined,
): Bucket {
  return group === undefined ? bucket : bucket.group(group);
}

/** The option, for a command to paste. */
export function groupWords(group: string | undefined): string[] {
  return group === undefined ? [] : ["--group", group];
}
