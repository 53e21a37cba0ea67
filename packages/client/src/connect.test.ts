import { expect, test } from "vitest";
import { connect } from "./connect.ts";

test.each([["db1"], ["http://db1:7400"], ["10.0.0.1:7400;10.0.0.2:7400"], [["db1:7400", "7400"]]])(
  "%s names no node, and is refused before anybody is asked",
  async (addresses) => {
    await expect(connect(addresses)).rejects.toMatchObject({
      code: "INVALID",
      message: expect.stringMatching(/^".+" is not HOST:PORT, such as 127\.0\.0\.1:7400/),
    });
  },
);

test("a list without an address is refused", async () => {
  await expect(connect([])).rejects.toMatchObject({ code: "INVALID" });
});

test.each([{}, false, "secret", { cert: "client.pem" }])(
  "%j is refused as credentials",
  async (credentials) => {
    await expect(
      connect("127.0.0.1:0", { credentials: credentials as never }),
    ).rejects.toMatchObject({
      code: "INVALID",
      message: expect.stringContaining("@grpc/grpc-js 1.13 or newer"),
    });
  },
);

test.each([
  ["yes", "tls must be true, false"],
  [{ key: "client.key" }, "a key and no cert"],
  [{ ca: ["ca.crt"] }, "tls.ca must be the path"],
  [{ ca: "no-such.crt" }, "the authority cannot be read"],
  [{ ca: "-----BEGIN nothing" }, "the ca is no certificate"],
])("%j is refused as tls, with its cause", async (tls, cause) => {
  await expect(connect("127.0.0.1:0", { tls: tls as never })).rejects.toMatchObject({
    code: "INVALID",
    message: expect.stringContaining(cause),
  });
});

test.each<[object, string]>([
  [{ tls: { certificate: "a.crt" } }, 'tls has no option "certificate"'],
  [{ tls: true, credentials: {} }, "either credentials or tls"],
  [{ timeout: 500 }, 'connect has no option "timeout"'],
])("connect refuses %j", async (options, words) => {
  await expect(connect("127.0.0.1:0", options)).rejects.toThrow(words);
});
