// The rules of docs/internals/transactions.md, and the table of rules in packages/quorum/src/transactions/steps.ts.
import { edit, type Mutation, mutation, scenario } from "./mutation.ts";

export const TRANSACTIONS: readonly Mutation[] = [
  mutation(
    "lock, then check",
    scenario("linearizable/transaction-orders", "a write skew"),
    edit("quorum/transactions/transactions.js", "[first, ...others]", "others"),
  ),
  mutation(
    "no passing",
    scenario("linearizable/transaction-orders", "a put of another key"),
    edit(
      "quorum/linearizable/linearizable-state.js",
      "if (state.intent !== undefined)",
      "if (false)",
    ),
  ),
  mutation(
    "readers wait",
    scenario("linearizable/transaction-orders", "that put and a get of the first key"),
    edit("quorum/transactions/intents.js", " && !isFirst", ""),
  ),
  mutation(
    "close first",
    scenario("linearizable/transaction-orders", "a put of another key"),
    edit("quorum/transactions/intents.js", ">= untilMs)", ">= untilMs) return CLOSED; if (false)"),
  ),
  mutation(
    "commit once",
    scenario("linearizable/transaction-orders", "a get"),
    edit("quorum/transactions/steps.js", "withChange(closed, ", "withChange(before, "),
  ),
  mutation(
    "keep the marks",
    scenario("linearizable/transaction-orders", "a put of the first key"),
    edit(
      "quorum/linearizable/linearizable-state.js",
      "{ ...withoutRefusals(before),",
      "{ closed: before.closed,",
    ),
  ),
  mutation(
    "forget last",
    scenario("linearizable/transaction-orders", "upkeep"),
    edit("quorum/transactions/intents.js", "if (failed === undefined)", "if (true)"),
  ),
  mutation(
    "only upwards",
    scenario("linearizable/transaction-orders", "a put of another key"),
    edit("quorum/transactions/steps.js", "version <= state.version", "false"),
  ),
  mutation(
    "one epoch",
    scenario("linearizable/transaction-orders", "the drop of its first key"),
    edit("quorum/transactions/steps.js", " || epoch > attempt.ticket.epoch", ""),
  ),
  mutation(
    "read again",
    scenario("linearizable/transaction-orders", "a get"),
    edit("quorum/transactions/intents.js", "?? this.read(key, reader, hasWaited)", "?? read"),
  ),
  mutation(
    "refuse once",
    scenario("linearizable/transaction-orders", "finds a key taken"),
    edit("quorum/transactions/steps.js", "refusalOf(before, operationId);", "undefined;"),
  ),
  mutation(
    "a transaction that only reads needs two equal passes",
    scenario("linearizable/transaction-orders", "a transaction that only reads"),
    edit("quorum/transactions/transactions.js", "isOnePassEnough(keys) || ", "true || "),
  ),
];
