import { create } from "@bufbuild/protobuf";
import type { Identity } from "@coterie/core";
import { Error_Code, GetStatusResponseSchema, type User, UserSchema } from "@coterie/wire";
import { describe, expect, test } from "vitest";
import {
  type Call,
  isAudited,
  needOf,
  type ServingNode,
  serveOperation,
} from "../../api/dispatch/operations.ts";
import type { NodeEvent } from "../../node-event.ts";
import { Access, type TlsMode } from "./access.ts";

const shop: User = create(UserSchema, { name: "shop", read: ["carts"], write: ["carts"] });
const boss: User = create(UserSchema, { name: "boss", admin: ["*"] });
const gone: User = create(UserSchema, { name: "gone" });

const user = (name: string, isAdmin = false): Identity => ({
  ...{ cluster: "c", kind: "user", name, isAdmin },
});

function accessWith(tls: TlsMode, isInformed = true) {
  const events: NodeEvent[] = [];
  const known = new Map([shop, boss, gone].map((each) => [each.name, each]));
  const users = { get: (name: string) => known.get(name), isInformed };
  const access = new Access({
    tls,
    users,
    isRemoved: (id) => id === "n9",
    onEvent: (event) => void events.push(event),
  });
  /** The code and the sentence with which a unary request is refused. */
  const refusal = (identity: Identity | undefined, method: string, request: object = {}) => {
    const refused = access.refusal({ identity, from: "10.0.0.9:1" }, needOf(method, request));
    return refused && `${Error_Code[refused.code]}: ${refused.message}`;
  };
  return { access, events, refusal };
}

describe("with TLS", () => {
  test("a user has its permissions and no more", () => {
    const { refusal } = accessWith("required");
    const ofShop = (method: string, request?: object) => refusal(user("shop"), method, request);
    expect(ofShop("put", { bucket: "carts" })).toBeUndefined();
    expect(ofShop("getStatus")).toBeUndefined();
    expect(ofShop("createBucket", { bucket: { name: "carts" } })).toBeUndefined();
    expect(ofShop("get", { bucket: "salaries" })).toBe(
      'FORBIDDEN: user shop has no permission to read bucket "salaries"',
    );
    expect(ofShop("createBucket", { bucket: { name: "x" } })).toMatch(/no permission to create/);
    for (const method of ["backUp", "setUser", "listHints", "aMethodOfTomorrow"]) {
      expect(ofShop(method)).toBe("FORBIDDEN: user shop is no administrator of the cluster");
    }
    expect(refusal(user("boss"), "setUser")).toBeUndefined();
  });

  test("a user that nobody knows has no permissions, unless its certificate makes it the first administrator", () => {
    const { refusal } = accessWith("required");
    expect(refusal(user("eve"), "getStatus")).toMatch(/^FORBIDDEN: the cluster does not know/);
    expect(refusal(user("root", true), "setUser")).toBeUndefined();
    expect(refusal(user("gone", true), "getStatus")).toMatch(/^FORBIDDEN.*no permissions any more/);
  });

  test("a node that may have missed a user sends it to another node", () => {
    const { refusal } = accessWith("required", false);
    expect(refusal(user("eve"), "getStatus")).toMatch(/^NOT_READY/);
    expect(refusal(user("shop"), "put", { bucket: "carts" })).toBeUndefined();
  });

  test("a caller whose identity is not known is refused, and nodes may do everything until they are removed", () => {
    const { access, refusal } = accessWith("required");
    expect(access.bucketRefusal({ identity: undefined, from: "" }, "read", "carts")).toBeDefined();
    expect(refusal({ ...user("n1"), kind: "node" }, "backUp")).toBeUndefined();
    expect(refusal({ ...user("n9"), kind: "node" }, "getStatus")).toMatch(/was removed/);
  });

  test("users see only the buckets that they have a permission to", () => {
    const { access } = accessWith("required");
    const buckets = [{ name: "carts" }, { name: "salaries" }];
    const seenBy = (name: string) => access.visible({ identity: user(name), from: "" }, buckets);
    expect(seenBy("shop")).toEqual([{ name: "carts" }]);
    expect(seenBy("boss")).toEqual(buckets);
  });

  test("the status names the busiest bucket of a node only to users who may see it", async () => {
    const nodes = ["carts", "salaries"].map((busiestBucket) => ({ atCapacity: { busiestBucket } }));
    const operators = { status: async () => create(GetStatusResponseSchema, { nodes }) };
    const node = { access: accessWith("required").access, operators } as ServingNode;
    const call = { caller: { identity: user("shop"), from: "" } } as Call;
    expect(await serveOperation(node, "getStatus", {}, call)).toMatchObject({
      nodes: [{ atCapacity: { busiestBucket: "carts" } }, { atCapacity: { busiestBucket: "" } }],
    });
  });
});

test("each refusal is an event that says who asked for what from where", () => {
  const { events, refusal } = accessWith("required");
  refusal(user("shop"), "get", { bucket: "salaries" });
  expect(events).toEqual([
    {
      type: "accessDenied",
      who: "user shop",
      from: "10.0.0.9:1",
      reason: 'user shop has no permission to read bucket "salaries"',
      isEnforced: true,
    },
  ]);
});

test("while TLS is optional nobody is refused, but the events say who would be", () => {
  const { events, refusal } = accessWith("optional");
  expect(refusal(user("eve"), "setUser")).toBeUndefined();
  expect(refusal(undefined, "setUser")).toBeUndefined();
  expect(events).toMatchObject([{ type: "accessDenied", who: "user eve", isEnforced: false }]);
});

test("without TLS everybody may do everything", () => {
  const { events, refusal } = accessWith("off");
  expect(refusal(undefined, "setUser")).toBeUndefined();
  expect(events).toEqual([]);
});

test("who asks what a removal would take needs the permission to read", () => {
  expect(needOf("update", { bucket: "carts", lookUp: true })).toMatchObject({ permission: "read" });
  expect(needOf("update", { bucket: "carts", lookUp: false })).toMatchObject({
    permission: "write",
  });
});

test("requests for changes of the cluster are recorded, and those that only look are not", () => {
  expect(["backUp", "setUser", "beginRingChange", "createBucket"].every(isAudited)).toBe(true);
  expect(["put", "getStatus", "listHints", "explainKey"].some(isAudited)).toBe(false);
});
