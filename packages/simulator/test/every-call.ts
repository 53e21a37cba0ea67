// Finds the calls of the SDK by reflection, so that a test of all calls fails when it lacks a new one.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { Store } from "@coterie/client/core";

/** These send nothing. */
export const LOCAL_CALLS: readonly string[] = [
  ...["bucket", "rawBucket", "election", "lease", "bookmark", "callQueue"].map(
    (name) => `Store.${name}`,
  ),
  ...["SiblingBucket", "MergedBucket", "RawBucket", "TypedBucket", "LinearizableBucket"].map(
    (name) => `${name}.group`,
  ),
  "ReadableBucket.index",
  // They only throw an error that says what to use instead.
  ...["SiblingBucket", "LinearizableBucket", "TypedBucket"].map((name) => `${name}.touch`),
  ...["atomic", "transact"].map((name) => `ReadableBucket.${name}`),
];

// They are loaded first, because virtual time would not wait for the files.
const BUCKET_CLASSES = await bucketClasses();

/** The methods of a store and of what it hands out, each with the class that defines it: "Store.lock". */
export async function everyCall(store: Store): Promise<string[]> {
  await using lock = await store.lock("listed");
  await using lead = await store.election("listed").campaign("test");
  return [
    ...functionsOf(lock).map((name) => `Lock.${name}`),
    ...functionsOf(lead).map((name) => `Leadership.${name}`),
    ...[
      store.constructor,
      store.election("listed").constructor,
      store.lease("listed").constructor,
      store.rawBucket("listed").index("listed").constructor,
      ...BUCKET_CLASSES,
    ].flatMap(({ name, prototype }) => functionsOf(prototype).map((method) => `${name}.${method}`)),
  ];
}

export function functionsOf(object: object): string[] {
  return Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([name, { value }]) => name !== "constructor" && typeof value === "function")
    .map(([name]) => name);
}

/** `ReadableBucket`, and every class in the SDK's sources that extends it. */
async function bucketClasses(): Promise<{ name: string; prototype: object }[]> {
  const core = join(import.meta.dirname, "../../client/src");
  const files = readdirSync(core, { recursive: true, encoding: "utf8" }).filter((file) =>
    /(?<!\.test)\.ts$/.test(file),
  );
  const modules: object[] = await Promise.all(files.map((file) => import(join(core, file))));
  const exported = [...new Set(modules.flatMap((module) => Object.values(module)))];
  const base = exported.find((each) => each?.name === "ReadableBucket");
  return exported.filter((each) => each === base || each?.prototype instanceof base);
}
