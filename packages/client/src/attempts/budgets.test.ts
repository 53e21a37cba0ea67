import { expect, test } from "vitest";
import { RetryBudget } from "./retry-budget.ts";

test("a budget is full at first, and each call refills a part of it", () => {
  const budget = new RetryBudget(0.5, 2);
  expect([budget.spend(), budget.spend(), budget.spend()]).toEqual([true, true, false]);
  budget.earn();
  expect(budget.spend()).toBe(false);
  budget.earn();
  expect(budget.spend()).toBe(true);
  for (let i = 0; i < 100; i++) budget.earn();
  expect([budget.spend(), budget.spend(), budget.spend()]).toEqual([true, true, false]);
});
