import { create, type Error_Code, ErrorSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { judgeFailure } from "./verdict.ts";

test("a code that only newer nodes know leaves a write in doubt, and is tried again", () => {
  const failure = create(ErrorSchema, { code: 999 as Error_Code, message: "it is too late" });
  const refusal = { code: "999", message: "it is too late" };
  expect(judgeFailure(failure, true)).toMatchObject({ type: "again", doubt: true, refusal });
  expect(judgeFailure(failure, false)).toMatchObject({ type: "again", doubt: false, refusal });
});
