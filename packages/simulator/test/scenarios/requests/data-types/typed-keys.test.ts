import { encodeUtf8 } from "@coterie/core";
import {
  BucketMode,
  ChangeSchema,
  CreateBucketRequestSchema,
  create,
  DeleteRequestSchema,
  GetRequestSchema,
  UpdateRequestSchema,
} from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../../src/scenario/scenario.ts";

it("a removal that is limited to a read of an absent key removes nothing, and one without a limit everything", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const { operators, clients } = scenario.machine("n1").storageNode!;
  const until = <T>(answer: Promise<T>): Promise<T> => scenario.world.until(answer, 60_000);
  const bucket = { name: "carts", mode: BucketMode.TYPES, n: 3 };
  await until(operators.createBucket(create(CreateBucketRequestSchema, { bucket })));
  const place = { bucket: "carts", key: encodeUtf8("alice") };
  const read = async () => {
    const answer = await until(clients.serve("get", create(GetRequestSchema, place)));
    if ("code" in answer) throw new Error(answer.message);
    return answer;
  };
  const before = await read();
  const milk = create(ChangeSchema, { act: { case: "add", value: encodeUtf8('"milk"') } });
  await until(clients.serve("update", create(UpdateRequestSchema, { ...place, changes: [milk] })));
  const remove = (context?: Uint8Array) =>
    until(
      clients.serve(
        "delete",
        create(DeleteRequestSchema, { ...place, ...(context && { context }) }),
      ),
    );
  await remove(before.context);
  expect((await read()).siblings).toHaveLength(1);
  await remove();
  expect((await read()).siblings).toEqual([]);
  scenario.close();
});
