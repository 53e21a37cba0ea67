import { Option } from "@commander-js/extra-typings";
import type { Key } from "@coterie/client";
import { notEmpty } from "../input/not-empty.ts";

export function groupOption(
  description = "group of the key",
): Option<"--group <name>", undefined, undefined, string> {
  return new Option("--group <name>", description).argParser(notEmpty);
}

/** That group of a bucket, or without a group the bucket itself. */
export function inGroup<Bucket extends { group(name: Key): Bucket }>(
  bucket: Bucket,
  group: Key | undefined,
): Bucket {
  return group === undefined ? bucket : bucket.group(group);
}
