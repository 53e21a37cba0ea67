import { create } from "@bufbuild/protobuf";
import { encodeUtf8 } from "@coterie/core";
import { Error_Code, GetResponseSchema, ReadFeedResponseSchema, Regions } from "@coterie/wire";
import { expect, test } from "vitest";
import { refuse, type Script, ScriptedCluster } from "./scripted-cluster.ts";

const key = encodeUtf8("k");
const group = encodeUtf8("g");

/** Each answer of the feed has this entry. */
async function following(entry: object, get: Script) {
  const cluster = new ScriptedCluster();
  const value = create(ReadFeedResponseSchema, {
    entries: [{ group, r: 3, regions: Regions.EACH, entry: { key, ...entry } }],
    cursor: Buffer.from("next", "base64url"),
    caughtUp: true,
  });
  const script: Script = (call, nth) =>
    call.body.case === "get" ? get(call, nth) : { case: "readFeed", value };
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, script);
  await cluster.open();
  const pages = cluster.store.rawBucket("notes").feed({ cursor: "from", timeoutMs: 200 });
  const next = async () => (await cluster.outcome(pages.next().then((page) => page.value))).result;
  return { cluster, next };
}

test("the cursor stays before a key that is too large for a page, until a get has brought it", async () => {
  let answer = refuse(Error_Code.UNAVAILABLE);
  const { cluster, next } = await following({ tooLarge: true }, () => answer);
  expect(await next()).toEqual({ entries: [], cursor: "from", caughtUp: false });
  const bytes = encodeUtf8("large");
  answer = {
    case: "get",
    value: create(GetResponseSchema, { siblings: [{ value: bytes }], receipt: {} }),
  };
  const entries = [{ group: "g", key: "k", read: { siblings: [{ bytes }] } }];
  expect(await next()).toMatchObject({ entries, cursor: "from", caughtUp: false });
  expect(await next()).toEqual({ entries: [], cursor: "next", caughtUp: true });
  expect(cluster.asked.at(-1)!.call.body.value).toMatchObject({
    groupedKey: { group, key },
    strict: true,
    monotonic: true,
    r: 3,
    regions: Regions.EACH,
  });
});

test("a collected key never counts as a repeat, because it may have lived in between", async () => {
  const { next } = await following({}, () => undefined);
  for (const _ of [1, 2]) expect(await next()).toMatchObject({ entries: [{ key: "k" }] });
});
