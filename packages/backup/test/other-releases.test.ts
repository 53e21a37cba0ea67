import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { BucketSchema, create, IndexSchema, type User, UserSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { MANIFEST, readManifest, SUMS, writeManifest } from "../src/files/manifest-file.ts";
import { definitionsOf, EMPTY_CATALOG, withBuckets, withUsers } from "../src/log/catalog.ts";
import { catalogAfter, changeBetween } from "../src/log/compact-step.ts";
import { Directory } from "../src/ports/directory.ts";
import { beginBackup } from "../src/save/backup-directory.ts";
import { MemoryMachine } from "./memory-machine.ts";

const nightly = create(UserSchema, { name: "nightly", backup: true, revision: 1 });
const carts = create(BucketSchema, { name: "carts", n: 3 });
const listed = (users: User[]) => ({ users, revoked: [] });

/** A complete backup whose manifest was edited. With `isSealed`, it has the right checksum again. */
async function edited(from: string, to: string, isSealed: boolean): Promise<Directory> {
  const directory = new Directory(new MemoryMachine(), "/backups/monday");
  await directory.make();
  const begun = await beginBackup(directory, { clusterId: "ab", partitions: 1 });
  await writeManifest(directory, { ...begun, ...listed([nightly]), buckets: [carts], endedAt: "" });
  const bytes = encodeUtf8(decodeUtf8(await directory.read(MANIFEST)).replace(from, to));
  await directory.replace(MANIFEST, bytes);
  const sum = directory.machine.codecs.sha256().update(bytes).digest("hex");
  if (isSealed) await directory.replace(SUMS, encodeUtf8(`${sum}  ${MANIFEST}\n`));
  return directory;
}

test.each([
  ['"n": 3', '"quota": 3'],
  ['"n": 3', '"mode": "BUCKET_MODE_QUEUE"'],
  ['"revision": 1', '"audit": true'],
])(
  "a manifest in which %s has become %s is of a newer release, unless its checksum is wrong",
  async (from, to) => {
    await expect(readManifest(await edited(from, to, true))).rejects.toThrow("newerField");
    await expect(readManifest(await edited(from, to, false))).rejects.toThrow("damaged");
  },
);

test("a log whose catalog has an unknown field is of a newer release", () => {
  const catalog = { ...EMPTY_CATALOG, users: [{ name: "auditor", audit: true }] };
  expect(() => definitionsOf(catalog, "live")).toThrow("newerField");
});

test("a permission that was taken away does not return, whichever release has continued the log", () => {
  // So a cluster below feature level 8 has stored a user with the permission for backups.
  const before = {
    ...EMPTY_CATALOG,
    users: [{ name: "nightly", revision: 1 }],
    wholeUsers: [{ name: "nightly", revision: 1, backup: true }],
  };
  expect(definitionsOf(before, "live").users).toEqual([nightly]);
  const revoked = create(UserSchema, { name: "nightly", revision: 2 });
  const change = changeBetween(before, withUsers(before, listed([revoked])));
  const ours = catalogAfter([
    [1, before],
    [2, JSON.parse(JSON.stringify(change))],
  ]);
  const theirs = { ...before, users: [{ name: "nightly", revision: 2 }] };
  for (const catalog of [ours, theirs])
    expect(definitionsOf(catalog, "live").users).toEqual([revoked]);
});

test("a log tells which buckets an operator has changed or created anew", () => {
  const buckets = [
    carts,
    { ...carts, name: "d", revision: 4 },
    { ...carts, name: "e", generation: 1 },
  ];
  const saved = definitionsOf(withBuckets(EMPTY_CATALOG, buckets, 1), "live").buckets;
  expect(saved.map(({ revision }) => revision)).toEqual([0, 1, 1]);
});

// Earlier releases refuse a backup with a new field. Store it beside the message until the feature level allows it.
test("the messages that a backup stores as JSON have no field that nobody has considered", () => {
  const names = [UserSchema, BucketSchema, IndexSchema].map(({ fields }) =>
    fields.map(({ name }) => name).join(" "),
  );
  expect(names).toEqual([
    "name read write admin revision backup",
    "name n r w r_min w_min mode ttl_ms unchosen generation dropped revision r_lowest w_lowest feed_keep_ms home indexes dropped_indexes",
    "name fields revision",
  ]);
});
