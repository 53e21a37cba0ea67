import { describe, expect, test } from "vitest";
import { commonProtocol, protocolsInHello, whyNoCommonProtocol } from "./protocol-version.ts";

const range = (lowest: number, highest: number) => ({ lowest, highest });
const helloOf = (lowest: number, highest: number) => protocolsInHello(range(lowest, highest));
const FIRST_RELEASE = { protocolVersion: 1, highestProtocol: 0 };

describe("two sides of a session", () => {
  test.each([
    ["speak the highest version that both know", helloOf(1, 5), range(2, 3), 3],
    ["speak version 1 if one side is of release 0.1.0", FIRST_RELEASE, range(1, 4), 1],
    ["have none in common if one is too old", FIRST_RELEASE, range(2, 4), undefined],
    ["have none in common if one is too new", helloOf(5, 6), range(2, 4), undefined],
  ])("%s", (_, theirs, ours, version) => {
    expect(commonProtocol(theirs, ours)).toBe(version);
  });

  test("say which of them to upgrade if they have no version in common", () => {
    expect(whyNoCommonProtocol("the client", FIRST_RELEASE, "node n1", range(2, 4))).toBe(
      "the client speaks protocol 1, and node n1 speaks 2 to 4: upgrade the client",
    );
    expect(whyNoCommonProtocol("the client", helloOf(5, 5), "node n1", range(2, 4))).toBe(
      "the client speaks protocol 5, and node n1 speaks 2 to 4: upgrade node n1",
    );
  });
});
