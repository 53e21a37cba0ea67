import { expect, test } from "vitest";
import { SharedQuestions } from "./shared-questions.ts";

test("callers that come while a question is on its way share the next one", async () => {
  const answers: ((answer: number) => void)[] = [];
  const questions = new SharedQuestions(
    () => new Promise<number>((resolve) => answers.push(resolve)),
  );
  const first = questions.ask("a");
  const others = [questions.ask("a"), questions.ask("a")];
  expect(answers).toHaveLength(1);
  answers[0]!(1);
  expect(await first).toBe(1);
  await Promise.resolve();
  expect(answers).toHaveLength(2);
  const last = questions.ask("a");
  answers[1]!(2);
  expect(await Promise.all(others)).toEqual([2, 2]);
  await Promise.resolve();
  answers[2]!(3);
  expect(await last).toBe(3);
  expect(answers).toHaveLength(3);
});

test("a question that fails does not stop the next one, and names do not wait for each other", async () => {
  let asked = 0;
  const questions = new SharedQuestions(async (name) => {
    if (++asked === 1) throw new Error("the disk has failed");
    return name;
  });
  const failed = questions.ask("a");
  const next = questions.ask("a");
  expect(await questions.ask("b")).toBe("b");
  await expect(failed).rejects.toThrow("the disk has failed");
  expect(await next).toBe("a");
});
