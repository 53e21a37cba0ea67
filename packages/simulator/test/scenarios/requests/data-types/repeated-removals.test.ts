import type { MessageInitShape } from "@bufbuild/protobuf";
import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import {
  type Change,
  ChangeSchema,
  create,
  DeleteRequestSchema,
  GetRequestSchema,
  UpdateRequestSchema,
} from "@coterie/wire";
import { expect, it } from "vitest";
import { Scenario } from "../../../../src/scenario/scenario.ts";

it.each([
  { name: "nothing else was removed meanwhile", isRemoved: false },
  { name: "something else was removed meanwhile", isRemoved: true },
])(
  "a delete that arrives a second time takes nothing that was added since, if $name",
  async ({ isRemoved }) => {
    const scenario = await Scenario.begin({ nodes: 3, otherKeys: new Map([["k", "types"]]) });
    const until = <T>(answer: Promise<T>): Promise<T> => scenario.world.until(answer, 60_000);
    const clientsOf = (node: string) => scenario.machine(node).storageNode!.clients;
    const place = { bucket: "types", key: encodeUtf8("alice") };
    const change = async (act: Change["act"]): Promise<void> => {
      const changes = [create(ChangeSchema, { act })];
      const answer = await until(
        clientsOf("n3").serve("update", create(UpdateRequestSchema, { ...place, changes })),
      );
      expect(answer).not.toHaveProperty("code");
    };
    const value = async (): Promise<string | undefined> => {
      const answer = await until(clientsOf("n3").serve("get", create(GetRequestSchema, place)));
      if ("code" in answer) throw new Error(answer.message);
      const [sibling] = answer.siblings;
      return sibling && decodeUtf8(sibling.value);
    };
    const operationId = new Uint8Array(16).fill(7);
    const remove = (node: string, retry: boolean) =>
      until(
        clientsOf(node).serve(
          "delete",
          create(DeleteRequestSchema, { ...place, operationId, retry }),
        ),
      );

    await change({ case: "add", value: encodeUtf8('"old"') });
    await remove("n1", false);
    expect(await value()).toBeUndefined();
    await change({ case: "add", value: encodeUtf8('"milk"') });
    if (isRemoved) await change({ case: "remove", value: encodeUtf8('"milk"') });
    await change({ case: "add", value: encodeUtf8('"bread"') });
    const before = await value();
    expect(await remove("n2", true)).not.toHaveProperty("code");
    expect(await value()).toBe(before);
    scenario.close();
  },
);

it("a removal that its client has looked up anew takes nothing that was added since", async () => {
  const scenario = await Scenario.begin({ nodes: 3, otherKeys: new Map([["k", "types"]]) });
  const { clients } = scenario.machine("n1").storageNode!;
  const place = { bucket: "types", key: encodeUtf8("bob") };
  const update = async (request: MessageInitShape<typeof UpdateRequestSchema>) => {
    const asked = clients.serve("update", create(UpdateRequestSchema, { ...place, ...request }));
    const answer = await scenario.world.until(asked, 60_000);
    if ("code" in answer) throw new Error(answer.message);
    return answer;
  };
  const of = (kind: "add" | "remove", item: string): Change =>
    create(ChangeSchema, { act: { case: kind, value: encodeUtf8(`"${item}"`) } });
  const operationId = new Uint8Array(16).fill(9);
  const removeEggs = async (retry: boolean): Promise<void> => {
    const asked = { changes: [of("remove", "eggs")], operationId };
    const { changes } = await update({ ...asked, lookUp: true });
    await update({ changes, operationId, retry });
  };
  await update({ changes: [of("add", "eggs"), of("add", "milk")] });
  await removeEggs(true);
  await update({ changes: [of("remove", "milk")] });
  await update({ changes: [of("add", "eggs")] });
  await removeEggs(true);
  const read = await scenario.world.until(
    clients.serve("get", create(GetRequestSchema, place)),
    60_000,
  );
  if ("code" in read) throw new Error(read.message);
  expect(decodeUtf8(read.siblings[0]!.value)).toBe('["eggs"]');
  scenario.close();
});
