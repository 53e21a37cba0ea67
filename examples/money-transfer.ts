// A transfer between the accounts of two banks, each of which has a bucket. A transaction stays in one bucket (see
// shop.ts), so the transfer is a saga: a list of steps, each of which can be repeated. If a clerk dies on the way,
// another one goes on, and no money is lost or made.
import { randomUUID } from "node:crypto";
import { connect } from "@coterie/client";

interface Transfer {
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}
/** An account is the list of its bookings, by transfer. So a booking that is made twice counts once. */
type Account = Readonly<Record<string, number>>;

await using store = await connect();
const northBank = store.bucket<Account>("north-bank", { mode: "linearizable" });
const southBank = store.bucket<Account>("south-bank", { mode: "linearizable" });
const bankOf = (name: string) => (name.startsWith("alice") ? northBank : southBank);
const orders = store.bucket<readonly Transfer[]>("transfer-orders", { mode: "linearizable" });

const balanceOf = (account: Account) => Object.values(account).reduce((sum, each) => sum + each, 0);
async function accountOf(name: string): Promise<Account> {
  const read = await bankOf(name).get(name);
  return read.kind === "value" ? read.value : {};
}

/** Does what is left of each open transfer. `diesMidway` ends the work of this clerk between the two accounts. */
async function clerk(name: string, desk: string, diesMidway = false): Promise<void> {
  const read = await orders.get(desk);
  for (const { id, from, to, amount } of read.kind === "value" ? read.value : []) {
    // This booking decides: if there is not enough money, it is 0, for this clerk and for all others.
    await bankOf(from).update(from, (account = {}) =>
      id in account ? account : { ...account, [id]: balanceOf(account) < amount ? 0 : -amount },
    );
    if (diesMidway) {
      console.log(`${name} dies: the money has left ${from.split("-")[0]}`);
      return;
    }
    const taken = (await accountOf(from))[id]!;
    await bankOf(to).update(to, (account = {}) => ({ ...account, [id]: -taken }));
    await orders.update(desk, (open = []) => open.filter((each) => each.id !== id));
    console.log(`${name} has finished a transfer of ${-taken}`);
  }
}

const run = Date.now();
const [alice, bob, desk] = [`alice-${run}`, `bob-${run}`, `desk-${run}`];
const say = async (when: string) => {
  const [a, b] = [balanceOf(await accountOf(alice)), balanceOf(await accountOf(bob))];
  console.log(`${when}: alice ${a}, bob ${b}`);
};

await northBank.put(alice, { opening: 100 });
await say("before");
const order = (amount: number) => ({ id: randomUUID(), from: alice, to: bob, amount });
await orders.update(desk, (open = []) => [...open, order(30), order(500)]);
await clerk("the first clerk", desk, true);
await say("meanwhile");
// Two clerks at the same time do no harm either.
await Promise.all([clerk("another clerk", desk), clerk("another clerk", desk)]);
await say("after");
