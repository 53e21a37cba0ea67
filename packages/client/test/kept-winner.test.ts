import { create, Encoding, Error_Code, GetResponseSchema } from "@coterie/wire";
import { expect, onTestFinished, test } from "vitest";
import type { CoterieError } from "../src/core.ts";
import { max } from "../src/merge/index.ts";
import { obey, refuse, ScriptedCluster } from "./scripted-cluster.ts";

test("the repeat of a put in doubt sends the stored value that has won against it", async () => {
  const cluster = new ScriptedCluster();
  onTestFinished(() => cluster.store.close());
  await cluster.open();
  const siblings = [{ value: Buffer.from("10"), encoding: Encoding.JSON }];
  let isDown = true;
  for (const id of ["a", "b", "c"])
    cluster.scripts.set(id, (call) => {
      if (call.body.case === "get")
        return { case: "get", value: create(GetResponseSchema, { siblings, receipt: {} }) };
      return isDown ? refuse(Error_Code.IN_DOUBT) : obey(call);
    });
  const marks = cluster.store.bucket<number>("notes", { merge: max() });
  const { code, operationId } = (await cluster.outcome(marks.put("k", 5))).result as CoterieError;
  expect(code).toBe("IN_DOUBT");
  isDown = false;
  cluster.asked.length = 0;
  await cluster.outcome(marks.put("k", 5, { operationId }));
  const sent = cluster.asked.map(({ call: { body } }) => body.case === "put" && body.value.value);
  expect(sent.map((bytes) => bytes && Buffer.from(bytes).toString())).toEqual(["10"]);
});
