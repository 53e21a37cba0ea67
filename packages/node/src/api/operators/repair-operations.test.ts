import {
  create,
  Error_Code,
  RepairCallSchema,
  type RepairState,
  RepairStateSchema,
} from "@coterie/wire";
import { expect, test } from "vitest";
import { failure } from "../../local/wire/failure.ts";
import { RepairOperations, type RepairOperationsParts } from "./repair-operations.ts";

test("a repair that is refused accepts no loss", () => {
  const accepted: unknown[] = [];
  const answer = (state: RepairState): RepairState => {
    const parts: Pick<RepairOperationsParts, "replicaComparison" | "recovery"> = {
      replicaComparison: { begin: () => state, asked: state },
      recovery: { acceptLoss: async (partition) => void accepted.push(partition) },
    };
    const operations = new RepairOperations(parts as RepairOperationsParts);
    return operations.answer(
      create(RepairCallSchema, { begin: true, acceptLoss: true, partition: 3 }),
    );
  };
  const refused = failure(Error_Code.UNAVAILABLE, "a repair is under way");
  expect(answer(create(RepairStateSchema, { error: refused })).error).toBeDefined();
  expect(accepted).toEqual([]);
  answer(create(RepairStateSchema));
  expect(accepted).toEqual([3]);
});
