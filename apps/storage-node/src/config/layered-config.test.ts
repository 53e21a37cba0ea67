import { describe, expect, test } from "vitest";
import { type ConfigLayers, resolveConfig, whyUsersNeedTls } from "./layered-config.ts";

const nothing: ConfigLayers = { flags: {}, environment: {} };

function resolve(layers: Partial<ConfigLayers>) {
  const resolved = resolveConfig({ ...nothing, ...layers });
  if (resolved.type === "invalid") throw new Error(resolved.problems.join("; "));
  return resolved;
}

function problems(layers: Partial<ConfigLayers>): readonly string[] {
  const resolved = resolveConfig({ ...nothing, ...layers });
  return resolved.type === "invalid" ? resolved.problems : [];
}

const file = (content: unknown) => ({ path: "node.yaml", content });

test("a flag has priority over the environment, then the file, then the default", () => {
  const environment = { COTERIE_SHARDS: "3" };
  const low = file({ shards: 2, durability: "normal" });
  const all = resolve({ flags: { shards: "4" }, environment, file: low });
  expect(all.config.shards).toBe(4);
  expect(all.origins.shards).toBe("flag");
  const two = resolve({ environment, file: low });
  expect([two.config.shards, two.origins.shards]).toEqual([3, "environment"]);
  const one = resolve({ file: low });
  expect([one.config.shards, one.origins.shards]).toEqual([2, "file"]);
  expect([one.config.durability, one.origins.durability]).toEqual(["normal", "file"]);
  expect([one.config.partitions, one.origins.partitions]).toEqual([1024, "default"]);
});

test("a cluster with users needs TLS where other machines reach it, unless that is said to be meant", () => {
  const why = (flags: Record<string, string>) => whyUsersNeedTls(resolve({ flags }).config);
  const open = { listen: "10.0.0.1:7400", insecure: "true" };
  expect(why(open)).toMatch(/everybody who reaches 10\.0\.0\.1:7400 .* --tls-cert/);
  expect(why({ ...open, "ignore-users": "true" })).toBeUndefined();
  expect(why({ ...open, "tls-cert": "n1.crt" })).toBeUndefined();
  expect(why({ listen: "127.0.0.1:7400" })).toBeUndefined();
});

test("an empty variable counts as not set", () => {
  expect(resolve({ environment: { COTERIE_ID: "" } }).config.id).toBeUndefined();
});

test("lists are read the same from a flag, a variable and a file", () => {
  const addresses = ["127.0.0.1:1", "[::1]:2", "node_1:3"];
  const text = "127.0.0.1:1, [::1]:2, node_1:3";
  expect(resolve({ flags: { join: text } }).config.join).toEqual(addresses);
  expect(resolve({ environment: { COTERIE_JOIN: text } }).config.join).toEqual(addresses);
  expect(resolve({ file: file({ join: text }) }).config.join).toEqual(addresses);
  expect(resolve({ file: file({ join: addresses }) }).config.join).toEqual(addresses);
});

test("a file may list owners as a flag does", () => {
  const owners = ["a:3", "b", { id: "c", weight: "2" }];
  expect(resolve({ file: file({ init: true, owners }) }).config.owners).toEqual([
    { id: "a", weight: 3, zone: "" },
    { id: "b", weight: 1, zone: "" },
    { id: "c", weight: 2, zone: "" },
  ]);
});

test("owners have a weight and a zone when they are given", () => {
  const flags = { init: "true", owners: "a,b:3,c:2:rack:7" };
  expect(resolve({ flags }).config.owners).toEqual([
    { id: "a", weight: 1, zone: "" },
    { id: "b", weight: 3, zone: "" },
    { id: "c", weight: 2, zone: "rack:7" },
  ]);
});

describe("a wrong setting is reported with its source:", () => {
  const cases: readonly (readonly [string, Partial<ConfigLayers>, RegExp])[] = [
    ["a flag", { flags: { shards: "two" } }, /^--shards two is not a whole number from 1 to 64$/],
    ["a number out of range", { flags: { shards: "65" } }, /^--shards 65 is above 64$/],
    [
      "a variable",
      { environment: { COTERIE_LISTEN: "here" } },
      /^COTERIE_LISTEN=here is not HOST:PORT/,
    ],
    ["a boolean", { environment: { COTERIE_INIT: "perhaps" } }, /^COTERIE_INIT=perhaps /],
    ["the file", { file: file({ partitions: 1000 }) }, /^node.yaml: partitions is not a power/],
    ["an unknown setting", { file: file({ lisen: "x" }) }, /unknown setting "lisen".*listen/],
    ["a file of something else", { file: file(["listen"]) }, /^node.yaml has no settings/],
    ["one of a list", { flags: { join: "127.0.0.1:1,x" } }, /,x: "x" is not HOST:PORT/],
    [
      "a setting that owners do not have",
      { flags: { init: "1" }, file: file({ owners: [{ id: "a", wieght: 3 }] }) },
      /^node.yaml: owners \(0\) has no setting "wieght"; it has id, weight, zone, region and cell$/,
    ],
    [
      "an owner without a name",
      { file: file({ init: true, owners: [{ weight: 3 }] }) },
      /\(0 id\) is missing$/,
    ],
    ["a list for a text", { file: file({ listen: ["a:1"] }) }, /^node.yaml: listen is not text$/],
    ["an owner's weight", { flags: { init: "1", owners: "a:0" } }, /\(0 weight\) is below 1/],
  ];
  for (const [title, layers, sentence] of cases) {
    test(title, () => {
      expect(problems(layers)).toEqual([expect.stringMatching(sentence)]);
    });
  }

  test("all of it at once", () => {
    expect(problems({ flags: { shards: "0", durability: "fair" } })).toHaveLength(2);
  });
});

describe("settings that contradict one another are refused:", () => {
  const cases: readonly (readonly [string, Readonly<Record<string, string>>, RegExp])[] = [
    ["owners without founding", { owners: "a" }, /needs --init/],
    ["an address for all without --insecure", { listen: "10.0.0.1:7400" }, /--insecure/],
    [
      "an address for all while TLS is optional",
      { listen: "10.0.0.1:7400", "tls-cert": "n1.crt", "tls-optional": "true" },
      /leave out --tls-optional, or add --insecure/,
    ],
    ["a key without a certificate", { "tls-key": "n1.key" }, /--tls-key needs --tls-cert/],
    ["metrics for all without --insecure", { "status-listen": "0.0.0.0:9400" }, /--insecure/],
    [
      "every address without one to tell",
      { listen: "0.0.0.0:7400", insecure: "true" },
      /--advertise/,
    ],
  ];
  for (const [title, flags, sentence] of cases) {
    test(title, () => {
      expect(problems({ flags })).toEqual([expect.stringMatching(sentence)]);
    });
  }

  test("with TLS a node may listen to others", () => {
    const addresses = { listen: "10.0.0.1:7400", "status-listen": "10.0.0.1:9400" };
    expect(problems({ flags: { ...addresses, "tls-cert": "n1.crt" } })).toEqual([]);
  });

  test("the addresses of this machine need no TLS", () => {
    for (const listen of ["127.0.0.1:0", "127.8.8.8:1", "localhost:1", "[::1]:1"]) {
      expect(problems({ flags: { listen } })).toEqual([]);
      expect(problems({ flags: { "status-listen": listen } })).toEqual([]);
    }
  });
});

test("a region follows the id of an owner, and all owners have one or none", () => {
  const resolved = (owners: string) =>
    resolveConfig({ flags: { init: "true", owners }, environment: {} });
  expect(resolved("n1@eu:2:a@b:c")).toMatchObject({
    config: { owners: [{ id: "n1", region: "eu", weight: 2, zone: "a@b:c" }] },
  });
  for (const wrong of ["n1@eu,n2", "n1@all", "n1@"]) {
    expect(resolved(wrong)).toMatchObject({ problems: [expect.stringContaining("region")] });
  }
});
