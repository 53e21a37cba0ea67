import { expect, test } from "vitest";
import {
  BUCKET,
  candidates,
  deleted,
  PARTITION,
  ROUND,
  write,
} from "../../test/collection-fixture.ts";
import { ROW, start } from "../../test/fixture.ts";

test("a program of release 0.1.0 collects a tombstone with its own commands", () => {
  const { engine } = start();
  deleted(engine);
  const rows = candidates(engine);
  const round = { epoch: 1, partition: PARTITION, round: ROUND };
  const sweep = { type: "sweepPartition", ...round, swept: 3, collected: 0 } as const;

  expect(write(engine, { ...sweep, actor: "another" })).toMatchObject({ reason: "recovering" });
  expect(write(engine, { ...sweep, collected: 2 })).toMatchObject({ reason: "collected" });
  expect(write(engine, sweep)).toEqual({ type: "accepted" });
  expect(write(engine, { type: "collectRows", ...round, rows })).toMatchObject({ deleted: 1 });

  expect(engine.read({ epoch: 1, row: ROW, bucket: BUCKET, want: "versions" })).toMatchObject({
    versions: undefined,
    era: { swept: 3, collected: 3 },
  });
});
