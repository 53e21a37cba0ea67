import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../support/real-cluster.ts";
import { compileAsUser } from "./user-project.ts";

test("the compiler blames the wrong option of a query, and takes the queries that release 0.6.0 took", () => {
  const directory = temporaryDirectory();
  onTestFinished(() => directory.remove());
  const program = `import { connect, type IndexQuery } from "@coterie/client";
    type Job = { state: "new" | "done"; at: number };
    const indexes = { due: ["state", "at"] } as const;
    const due = (await connect()).bucket<Job, typeof indexes>("jobs", { mode: "linearizable", indexes }).index("due");
    (await connect()).bucket<Job>("jobs").index("due").range({ equals: ["new", 1] });
    declare const query: IndexQuery<Job, typeof indexes.due>;
    due.range({ ...query, limit: 5 });
    due.range(query.from ? { equals: ["new"], from: 1 } : { prefix: "n" });
    due.entries({ equals: ["new"], limit: 5 });
    due.range({ equals: ["new"], cursor: null });
    due.range({ equals: ["new"], strict: true });
    due.range({ equals: ["new"], from: "today" });`;
  const errors = compileAsUser(directory.path, { "jobs.ts": program });
  const blamed = [...errors.matchAll(/^jobs\.ts\((\d+),(\d+)\)/gm)].map(
    ([, line, column]) =>
      program
        .split("\n")
        [Number(line) - 1]!.slice(Number(column) - 1)
        .split(":")[0],
  );
  expect(blamed).toEqual(["limit", "cursor", "strict", "from"]);
});
