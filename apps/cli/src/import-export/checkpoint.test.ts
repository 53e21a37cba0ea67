import { appendFileSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { BEGINNING, Checkpoint } from "./checkpoint.ts";

let directory: string;
let file: string;
const job = { clusterId: "c1", bucket: "b", generation: 0, key: "id" };
const progress = { offset: 6, lines: 2, records: 1, malformed: 1 };

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "coterie-checkpoint-"));
  file = join(directory, "data.ndjson");
  writeFileSync(file, "{}\n{}\n{}\n");
  await new Checkpoint([file], job).save(progress);
});
afterEach(() => rmSync(directory, { recursive: true }));

test("the same import of the same file continues at its place, even if lines were added", async () => {
  expect(await new Checkpoint([file], job).load()).toMatchObject({ offset: 6, lines: 2 });
  appendFileSync(file, "{}\n");
  expect(await new Checkpoint([file], job).load()).toMatchObject({ offset: 6, lines: 2 });
});

test("an import into another cluster or bucket, or with another key field, starts from the beginning", async () => {
  for (const other of [{ clusterId: "c2" }, { bucket: "x" }, { key: undefined }]) {
    expect(await new Checkpoint([file], { ...job, ...other }).load()).toEqual(BEGINNING);
  }
});

test("an import that has created its bucket continues, unless the bucket was dropped since", async () => {
  await new Checkpoint([file], { ...job, generation: undefined }).save(progress);
  expect(await new Checkpoint([file], job).load()).toMatchObject(progress);
  for (const generation of [1, undefined]) {
    expect(await new Checkpoint([file], { ...job, generation }).load()).toEqual(BEGINNING);
  }
});

test("an import with other settings starts from the beginning, unless the checkpoint is of a release that stored none", async () => {
  const expiring = { ...job, settings: "1h" };
  expect(await new Checkpoint([file], expiring).load()).toMatchObject(progress);
  await new Checkpoint([file], expiring).save(progress);
  expect(await new Checkpoint([file], expiring).load()).toMatchObject(progress);
  expect(await new Checkpoint([file], { ...job, settings: "2h" }).load()).toEqual(BEGINNING);
});

test("a file that was changed or cut before the checkpoint is imported from the beginning", async () => {
  writeFileSync(file, "{}\n[]\n{}\n");
  expect(await new Checkpoint([file], job).load()).toEqual(BEGINNING);
  writeFileSync(file, "{}\n");
  expect(await new Checkpoint([file], job).load()).toEqual(BEGINNING);
});

test.each([1, 0])(
  "a file with %i malformed records that was changed in its middle is imported from the beginning",
  async (malformed) => {
    const whole = { ...progress, malformed, offset: 400_000 };
    const lines = "{}\n".repeat(200_000);
    writeFileSync(file, lines);
    await new Checkpoint([file], job).save(whole);
    expect(await new Checkpoint([file], job).load()).toMatchObject(whole);
    // In the middle, where no digest reaches.
    writeFileSync(file, `${lines.slice(0, 200_001)}[]${lines.slice(200_003)}`);
    utimesSync(file, 1, 1);
    expect(await new Checkpoint([file], job).load()).toEqual(BEGINNING);
  },
);

test("without a valid checkpoint, an import starts from the beginning", async () => {
  const checkpoint = new Checkpoint([file], job);
  writeFileSync(checkpoint.path, "{");
  expect(await checkpoint.load()).toEqual(BEGINNING);
  await checkpoint.remove();
  expect(await checkpoint.load()).toEqual(BEGINNING);
});
