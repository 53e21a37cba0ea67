import { expect, test } from "vitest";
import { attemptsInWords, isSilence } from "./attempts-in-words.ts";

const refused = (address: string) => ({ address, reason: `connect ECONNREFUSED ${address}` });

test("nodes that are silent for the same reason stand together, with the reason once", () => {
  expect(attemptsInWords([refused("a:1")])).toBe("a:1 does not answer: connection refused");
  expect(attemptsInWords([refused("a:1"), refused("b:1")])).toBe(
    "none of a:1, b:1 answers: connection refused",
  );
  const late = ["a:1", "b:1"].map((address) => {
    return { address, reason: `no answer from ${address} within 5000 ms` };
  });
  expect(attemptsInWords(late)).toBe("none of a:1, b:1 answers within 5000 ms");
});

test("a node whose certificate is wrong has answered, so its address is not the problem", () => {
  const attempts = [{ address: "a:1", reason: "the certificate of node n1 has expired" }];
  expect(attemptsInWords(attempts)).toBe(
    "a:1 is not trusted: the certificate of node n1 has expired",
  );
  expect(attempts.some(isSilence)).toBe(false);
  expect([refused("a:1")].every(isSilence)).toBe(true);
});

test("if several nodes refuse with the same error, the first one is quoted", () => {
  const waiting = { reason: "run coterie init", refusal: "NOT_READY" };
  const attempts = [refused("a:1"), ...["b:1", "c:1"].map((address) => ({ ...waiting, address }))];
  expect(attemptsInWords(attempts)).toBe(
    "b:1 says: run coterie init; a:1 does not answer: connection refused",
  );
});

test("a connection that is reset before TLS begins says nothing about trust", () => {
  const reason = "the connection ended before TLS began: it does not speak TLS";
  expect(attemptsInWords([{ address: "a:1", reason }])).toBe(`a:1 does not answer: ${reason}`);
});

test.each(["no answer from a:1 within 1 ms", "no answer within 0.001 s"])(
  "a node that had no time to answer is not called absent: %s",
  (reason) => {
    const attempt = { address: "a:1", reason };
    expect(attemptsInWords([attempt])).toMatch(
      /^a:1 does not answer within .*raise the timeout\)$/,
    );
    expect(isSilence(attempt)).toBe(false);
    expect(isSilence({ address: "a:1", reason: "no answer within 1.250 s" })).toBe(true);
  },
);
