import { expect, test } from "vitest";
import {
  isRecoveryStuck,
  isUndecided,
  lacksCall,
  lacksExpiryOfTypes,
  lacksGroups,
  lacksIndexes,
  RELEASED_WORDS,
  waitsForOlderNode,
  waitsForRingChange,
} from "./released-sentences.ts";

test("the words are those that releases up to 0.6.0 look for", () => {
  expect(RELEASED_WORDS).toEqual({
    ringChanging: "a ring change is in progress",
    olderNode: "older release",
    emptyKey: "a key has 1 to 4096 bytes; this one is empty",
    nothingToChange: "nothing to change",
    unknownChange: "the client may be newer",
    unknownCall: "does not implement the method",
    undecided: "ask again",
    recoveryStuck: "--accept-loss",
  });
});

test.each([
  [
    'bucket "b" was not created: a ring change is in progress: wait for its end',
    [waitsForRingChange],
  ],
  ["an older release cannot revoke certificates: upgrade n2 first", [waitsForOlderNode]],
  ["The server does not implement the method /coterie.v1.AdminService/GetTop", [lacksCall]],
  ["a key has 1 to 4096 bytes; this one is empty", [lacksGroups]],
  ["this node does not know what a change is to do: the client may be newer", [lacksExpiryOfTypes]],
  ["nothing to change: name r, w or a time to live", [lacksIndexes]],
  ["no ring change is in progress", []],
  ['bucket "b" is linearizable, and has nothing to change but its indexes', []],
])("a released node is understood without a reason: %s", (message, meanings) => {
  const all = [
    waitsForRingChange,
    waitsForOlderNode,
    lacksCall,
    lacksGroups,
    lacksExpiryOfTypes,
    lacksIndexes,
  ];
  expect(all.filter((means) => means({ message }))).toEqual(meanings);
});

test("a reason counts, whatever the message says", () => {
  expect(waitsForRingChange({ reason: "RING_CHANGING", message: "later" })).toBe(true);
  const error = { reason: "OLDER_NODE", message: RELEASED_WORDS.ringChanging };
  expect([waitsForOlderNode(error), waitsForRingChange(error)]).toEqual([true, false]);
});

test.each([
  [undefined, "Ask again, or use --accept-loss", true],
  [undefined, "wait", false],
  [false, "Ask again, or use --accept-loss", false],
  [true, "wait", true],
])("advice and status are read only if their field is absent: %s, %s", (field, text, isSo) => {
  expect(isUndecided({ undecided: field, command: [], text })).toBe(isSo);
  const status = { recoveryStuck: field, recoveryWaitsFor: text };
  expect(isRecoveryStuck(status)).toBe(isSo);
});
