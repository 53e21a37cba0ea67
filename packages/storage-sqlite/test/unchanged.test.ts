// What only reads, and what is refused, leaves every file with the bytes that it had.

import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { promisedWrite } from "@coterie/shard-engine";
import { checkNodeBackup, compact, openShards, quarantine, restore } from "@coterie/storage-sqlite";
import { beforeAll, describe, expect, test } from "vitest";
import { checkForStart } from "../src/files/check-store.ts";
import { SqliteStore } from "../src/sqlite-store.ts";
import { fingerprint } from "./fingerprint.ts";
import { installRing } from "./rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { mountTmpfs } from "./tmpfs.ts";

const root = temporaryDirectory();
const [FIRST, SECOND] = ["shard-0-of-2.sqlite", "shard-1-of-2.sqlite"];
const FACTS = 40;
let copies = 0;

/** A copy of the node's directory: while it ran (`early`, `killed`), after it had `stopped`, or its `backup`. */
function copyOf(...states: ("early" | "killed" | "stopped" | "backup")[]): string {
  const copy = join(root, `copy #${copies++}?`);
  const filter = (name: string): boolean => !/\/lock(\.pid)?$/.test(name);
  for (const state of states) cpSync(join(root, state), copy, { recursive: true, filter });
  return copy;
}

beforeAll(async () => {
  const directory = join(root, "stopped");
  const { mailboxes, backUp, close } = await openShards({ directory, shards: 2 });
  await installRing(mailboxes);
  for (let i = 0; i < FACTS; i++) {
    const fact = { type: "putMeta", key: `fact/${i}`, value: new Uint8Array(5_000) } as const;
    await Promise.all(mailboxes.map((mailbox) => promisedWrite(mailbox, fact).committed));
    if (i === 5) cpSync(directory, join(root, "early"), { recursive: true });
  }
  cpSync(directory, join(root, "killed"), { recursive: true });
  await backUp(join(root, "backup"));
  await close();
});

async function expectWhole(directory: string): Promise<void> {
  const { mailboxes, damagedLogs, close } = await openShards({ directory });
  const stats = await Promise.all(mailboxes.map((mailbox) => mailbox.stats()));
  const facts = await mailboxes[1]!.ask("meta", "fact/");
  await close();
  expect(damagedLogs).toEqual([]);
  expect(stats.flatMap((each) => each.recoveringPartitions)).toEqual([]);
  expect(facts).toMatchObject({ entries: { length: FACTS } });
}

describe.each(["killed", "stopped"] as const)(
  "the files of a %s node keep their bytes",
  (state) => {
    const swap = (directory: string): void => {
      for (const name of readdirSync(join(root, state))) {
        const other = name.replace(/shard-(\d)/, (_, shard) => `shard-${1 - shard}`);
        if (other !== name) cpSync(join(root, state, name), join(directory, other));
      }
    };
    const garbage = "no database ".repeat(1_000);

    test.each<[string, (directory: string) => void, RegExp]>([
      ["is missing", (at) => rmSync(join(at, SECOND)), /incomplete/],
      ["is empty", (at) => writeFileSync(join(at, SECOND), ""), /incomplete/],
      ["is overwritten", (at) => writeFileSync(join(at, SECOND), garbage), /damaged/],
      ["is that of another shard", swap, /is shard 1 of 2/],
      ["is of another set", (at) => writeFileSync(join(at, "shard-0-of-3.sqlite"), ""), /one set/],
    ])("if a start is refused because a file %s", async (_, spoil, sentence) => {
      const directory = copyOf(state);
      spoil(directory);
      const before = fingerprint(directory);
      await expect(openShards({ directory })).rejects.toThrow(sentence);
      expect(fingerprint(directory)).toEqual(before);
    });

    test("if a quarantine finds nothing", async () => {
      const directory = copyOf(state);
      const before = fingerprint(directory);
      expect(await quarantine(directory)).toMatchObject({ shards: [], damagedLogs: [] });
      expect(fingerprint(directory)).toEqual(before);
    });

    test("if a quarantine moves them aside", async () => {
      const directory = copyOf(state);
      writeFileSync(join(directory, SECOND), garbage);
      const before = fingerprint(directory);
      const { movedTo } = await quarantine(directory);
      const second = Object.entries(before).filter(([name]) => name.startsWith(SECOND));
      expect(fingerprint(movedTo!)).toEqual(Object.fromEntries(second));
    });
  },
);

test("a whole file beside the log of an earlier copy is left alone, and starts when the log is deleted", async () => {
  const directory = copyOf("early", "stopped");
  const before = fingerprint(directory);
  for (const use of [() => openShards({ directory }), quarantine, compact]) {
    await expect(use(directory)).rejects.toThrow(/-wal is older than its file.*delete this log/);
    expect(fingerprint(directory)).toEqual(before);
  }
  for (const name of [FIRST, SECOND]) rmSync(join(directory, `${name}-wal`));
  await expectWhole(directory);
});

test("a killed store has no further file while it is read, so Ctrl-C can leave none", () => {
  const directory = copyOf("killed");
  const before = fingerprint(directory);
  expect(SqliteStore.inspect(join(directory, SECOND), () => fingerprint(directory))).toEqual(
    before,
  );
});

const full = join(root, "full");
test.runIf(mountTmpfs(full, 8))(
  "a killed store is read on a disk that has no room for the index of its log",
  () => {
    cpSync(copyOf("killed"), full, { recursive: true });
    expect(() => writeFileSync(join(full, "ballast"), new Uint8Array(8 << 20))).toThrow("ENOSPC");
    expect(checkForStart(join(full, SECOND), 1, 2)).toHaveLength(FACTS);
    expect(readdirSync(full).join()).not.toContain("-shm");
  },
);

// A suite whose tests are all filtered out runs no hook, and so would not unmount it.
const mounted = join(root, "read-only");
const isMounted = mountTmpfs(mounted, 8);

describe("the check of a backup", () => {
  test.each(["backup", "stopped"] as const)("has created nothing at any moment: %s", (state) => {
    const backup = copyOf(state);
    const before = fingerprint(backup);
    const seen: unknown[] = [];
    checkNodeBackup(backup, { onProgress: () => seen.push(fingerprint(backup)) });
    expect(seen.length).toBeGreaterThan(1);
    for (const each of [...seen, fingerprint(backup)]) expect(each).toEqual(before);
  });

  test("leaves the index that an earlier release has left, and creates no log for it", () => {
    const backup = copyOf("stopped");
    writeFileSync(join(backup, `${FIRST}-shm`), new Uint8Array(32_768));
    const before = fingerprint(backup);
    checkNodeBackup(backup, { onProgress: () => expect(fingerprint(backup)).toEqual(before) });
    expect(fingerprint(backup)).toEqual(before);
  });

  test("says that a file is missing, and advises no quarantine", () => {
    const backup = copyOf("backup");
    rmSync(join(backup, SECOND));
    expect(() => checkNodeBackup(backup, {})).toThrow(`${SECOND} is missing: use another backup`);
  });

  // Mounting a file system needs root and Linux. Elsewhere this test is reported as skipped.
  test.runIf(isMounted)("works on a read-only mount", () => {
    cpSync(join(root, "backup"), mounted, { recursive: true });
    execFileSync("mount", ["-o", "remount,ro", mounted]);
    expect(() => checkNodeBackup(mounted, {})).not.toThrow();
  });
});

describe("a restore", () => {
  test("takes a backup that an earlier release has checked, or begun to check, and calls no write lost", async () => {
    const backup = copyOf("stopped");
    writeFileSync(join(backup, `${FIRST}-wal`), "");
    const before = fingerprint(backup);
    await restore(backup, `${backup} restored`);
    expect(fingerprint(backup)).toEqual(before);
    expect(readdirSync(`${backup} restored`).join()).not.toContain("damaged");
  });

  test("names a way to use the files of a killed node", async () => {
    const backup = copyOf("killed");
    await expect(restore(backup, `${backup} restored`)).rejects.toThrow("coterie compact");
    await compact(backup);
    await restore(backup, `${backup} restored`);
  });
});

describe.each([
  ["stays", ["", "-wal"], []],
  ["moves with it", ["", "-wal", "-witness"], ["long"]],
])(
  "a file that is a link to another disk, whose last-commit file %s,",
  (_, ends, tags: string[]) => {
    function linked(state: "killed" | "stopped"): { directory: string; target: string } {
      const directory = copyOf(state);
      const [link, target] = [join(directory, SECOND), join(`${directory} disk`, "moved")];
      mkdirSync(`${directory} disk`);
      for (const end of ends) if (existsSync(link + end)) renameSync(link + end, target + end);
      symlinkSync(target, link);
      return { directory, target };
    }

    test("is whole after a crash", () => expectWhole(linked("killed").directory));

    test("is whole after `compact`, and still a link", { tags }, async () => {
      const { directory } = linked("stopped");
      await compact(directory);
      expect(lstatSync(join(directory, SECOND)).isSymbolicLink()).toBe(true);
      await expectWhole(directory);
    });

    test("notices that its log is gone", () => {
      const { directory, target } = linked("killed");
      rmSync(`${target}-wal`);
      SqliteStore.open(join(directory, SECOND)).close();
      expect(readdirSync(`${directory} disk`).join()).toContain("moved-wal.damaged-");
    });

    test("is replaced by a quarantine, which leaves the target alone", { tags }, async () => {
      const { directory, target } = linked("killed");
      writeFileSync(target, "no database ".repeat(1_000));
      const before = fingerprint(`${directory} disk`);
      expect((await quarantine(directory)).shards).toHaveLength(1);
      expect(fingerprint(`${directory} disk`)).toEqual(before);
      await (await openShards({ directory })).close();
    });
  },
);
