import { CoterieError } from "@coterie/client";
import { expect, test } from "vitest";
import { cliErrorOf } from "./client-error.ts";

test("a command that found no room says what to do, but never advises to repeat a write in doubt", () => {
  expect(cliErrorOf(new CoterieError("OVERLOADED", "no room"))).toMatchObject({
    code: "overloaded",
    message: expect.stringMatching(/^no room\. Try again, .*--timeout-ms/),
  });
  const inDoubt = new CoterieError("OVERLOADED", "no room", { inDoubt: true });
  expect(cliErrorOf(inDoubt)).toMatchObject({ code: "in_doubt", message: "no room" });
});
