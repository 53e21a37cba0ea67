import {
  decodeVersions,
  EMPTY_VERSIONS,
  encodeVersions,
  UndoDots,
  type VersionSet,
} from "@coterie/versions";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Replica, write } from "../test/replica.ts";
import { encodeEntry } from "./entry.ts";
import { withoutExpired } from "./expiry.ts";
import { jsonOf } from "./json-of.ts";
import { countText } from "./tally.ts";
import { undoEntries } from "./undo-entries.ts";

const ALL = { type: "all", path: [] } as const;
let runs = 0;

/** Reads the key, and returns a function that writes the opposite. */
function prepare(node: Replica, before: VersionSet, after: VersionSet, nowMs = 100) {
  const dots = new UndoDots(`${++runs}`.padStart(9, "0"));
  const { set, isChangedAgain } = undoEntries(
    { before, after, now: node.set },
    { nowMs, endMs: 50, dots },
  );
  const copy = new Replica(9);
  if (set !== undefined) copy.set = decodeVersions(encodeVersions(set));
  return () => {
    node.merge(copy);
    return { wrote: set !== undefined, isChangedAgain };
  };
}

const undo = (...what: Parameters<typeof prepare>) => prepare(...what)();

/** The states before and after these changes. */
function windowOf(node: Replica, change: () => void): [VersionSet, VersionSet] {
  const before = node.set;
  change();
  return [before, node.set];
}

describe("an undo of a counter", () => {
  it("takes back a removal whose note was collected since, once", () => {
    const node = new Replica(1);
    node.increment(100);
    const window = windowOf(node, () => node.remove(ALL));
    node.set = EMPTY_VERSIONS;
    undo(node, ...window);
    expect(node.value).toBe(100);
    expect(undo(node, ...window).wrote).toBe(false);
  });

  it("keeps later increments, and counts once when it is repeated or runs twice at a time", () => {
    const node = new Replica(1);
    node.increment(100);
    const window = windowOf(node, () => node.increment(30));
    node.increment(2);
    const [first, second] = [prepare(node, ...window), prepare(node, ...window)];
    first();
    node.increment(1);
    second();
    expect(node.value).toBe(103);
    expect(undo(node, ...window)).toEqual({ wrote: false, isChangedAgain: false });
  });

  it("takes only the rest when windows overlap", async () => {
    const steps = fc.array(fc.tuple(fc.nat(1), fc.integer({ min: 1, max: 99 })), { maxLength: 8 });
    const windows = fc.array(fc.tuple(fc.nat(8), fc.nat(8)), { maxLength: 5 });
    const property = fc.property(steps, windows, (increments, spans) => {
      const nodes = [new Replica(1), new Replica(2)] as const;
      const [node] = nodes;
      node.increment(1_000);
      const states = [node.set];
      for (const [at, by] of increments) {
        nodes[at as 0 | 1].increment(by);
        states.push(node.merge(nodes[1]).set);
      }
      const left = increments.map(([, by]) => by);
      for (const span of spans) {
        const [from, to] = span.map((at) => Math.min(at, left.length)).sort();
        undo(node, states[from!]!, states[to!]!);
        left.fill(0, from, to);
        expect(node.value).toBe(left.reduce((sum, by) => sum + by, 1_000));
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 60 });
  });

  it("changes nothing more if the window is widened to include the first undo", () => {
    const node = new Replica(1);
    node.increment(100);
    const [before, after] = windowOf(node, () => node.increment(30));
    undo(node, before, after);
    expect(undo(node, before, node.set).wrote).toBe(false);
    expect(node.value).toBe(100);
  });

  it("can be undone", () => {
    const node = new Replica(1);
    node.increment(100);
    const spoiled = windowOf(node, () => node.increment(30));
    const undone = windowOf(node, () => undo(node, ...spoiled));
    node.increment(1);
    undo(node, ...undone);
    expect(node.value).toBe(131);
  });

  it("brings back what a reset in the window has taken", () => {
    const node = new Replica(1);
    node.increment(100);
    const window = windowOf(node, () => {
      node.increment(7);
      node.remove(ALL);
      node.increment(20);
    });
    node.increment(3);
    undo(node, ...window);
    undo(node, ...window);
    expect(node.value).toBe(103);
  });

  it("leaves it alone after a later reset", () => {
    const node = new Replica(1);
    node.increment(100);
    const window = windowOf(node, () => node.increment(30));
    node.remove(ALL);
    node.increment(3);
    expect(undo(node, ...window)).toEqual({ wrote: false, isChangedAgain: true });
  });

  it("removes a counter that the window has made, but not an increment that races", () => {
    const node = new Replica(1);
    const window = windowOf(node, () => node.increment(30));
    const racing = new Replica(2).merge(node);
    racing.increment(4);
    const late = prepare(racing, ...window);
    undo(node, ...window);
    expect(node.value).toBeUndefined();
    late();
    expect(node.merge(racing).value).toBe(4);
  });

  it("expires with the increments that it takes", () => {
    const node = new Replica(1);
    const count = (series: string, number: number, total: number, expiresAtMs: number): void => {
      const text = countText({
        type: "tally",
        tally: { series: series.repeat(16), number, total },
      });
      const entry = encodeEntry({ kind: "counter", path: [], text });
      node.change([{ type: "write", entry, expiresAtMs }]);
    };
    const valueAt = (nowMs: number) => jsonOf(withoutExpired(node.set, nowMs));
    count("a", 1, 5, 60);
    count("b", 1, 2, 120);
    const window = windowOf(node, () => {
      count("a", 2, 50, 60);
      count("b", 2, 20, 120);
    });
    count("c", 1, 1, 180);
    undo(node, ...window, 100);
    expect([valueAt(100), valueAt(120)]).toEqual(["3", "1"]);
  });
});

describe("an undo of a set", () => {
  function spoiled() {
    const node = new Replica(1);
    for (const item of ["milk", "tea"]) node.add(item);
    const window = windowOf(node, () => {
      node.removeElement("milk");
      for (const item of ["junk", "rum"]) node.add(item);
    });
    return { node, window };
  }

  it("keeps what was added later, also an item that the window had added", () => {
    const { node, window } = spoiled();
    for (const item of ["egg", "rum"]) node.add(item);
    undo(node, ...window);
    expect(node.value).toEqual(["egg", "milk", "rum", "tea"]);
    expect(undo(node, ...window)).toEqual({ wrote: false, isChangedAgain: false });
  });

  it("does not add an item again that was removed after the first run", () => {
    const { node, window } = spoiled();
    undo(node, ...window);
    node.removeElement("milk");
    expect(undo(node, ...window)).toEqual({ wrote: false, isChangedAgain: true });
  });

  it("does not bring back a key that was deleted later", () => {
    const { node, window } = spoiled();
    node.remove(ALL);
    expect(undo(node, ...window)).toEqual({ wrote: false, isChangedAgain: true });
  });

  it("brings back a deleted key, of which the backup has no row, each time that it is deleted", () => {
    const node = new Replica(1);
    node.add("milk");
    const before = node.set;
    for (const _ of [1, 2]) {
      node.remove(ALL);
      undo(node, before, EMPTY_VERSIONS);
      expect(node.value).toEqual(["milk"]);
    }
  });
});

describe("an undo of a map", () => {
  function spoiled() {
    const node = new Replica(1);
    node.change([write("register", "Ada", ["name"]), write("register", 5, ["price"])]);
    node.change([write("flag", true, ["open"])]);
    const window = windowOf(node, () => {
      node.change([write("register", "", ["name"]), write("register", 0, ["price"])], {
        wallMs: 9,
      });
      node.remove({ type: "all", path: ["open"] });
    });
    return { node, window };
  }

  it("repairs the fields that nobody has set since, even to the same value", () => {
    const { node, window } = spoiled();
    node.change([write("register", 0, ["price"])], { wallMs: 60 });
    expect(undo(node, ...window)).toEqual({ wrote: true, isChangedAgain: true });
    expect(node.value).toEqual({ name: "Ada", open: true, price: 0 });
  });

  it("loses against a value that is set at the same time", () => {
    const { node, window } = spoiled();
    const finish = prepare(node, ...window);
    node.change([write("register", 7, ["price"])], { wallMs: 60 });
    finish();
    expect(node.value).toEqual({ name: "Ada", open: true, price: 7 });
  });

  it("does not hide a field that has another type by now", () => {
    const { node, window } = spoiled();
    node.add("monday", ["open", "days"]);
    expect(undo(node, ...window).isChangedAgain).toBe(true);
    expect(node.value).toEqual({ name: "Ada", open: { days: ["monday"] }, price: 5 });
  });
});
