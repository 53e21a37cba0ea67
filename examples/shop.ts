// A shop in one linearizable bucket. No e-mail address has two customers, and the stock never goes negative.
// Transactions keep both true, so no program has to clean up after a crash.
import { CoterieError, connect, sortable } from "@coterie/client";

interface Order {
  readonly item: string;
  readonly count: number;
}

await using store = await connect(undefined, { timeoutMs: 30_000 });
const shop = <T>() => store.bucket<T>("web-shop", { mode: "linearizable" });
const [texts, stock, orders] = [shop<string>(), shop<number>(), shop<Order>()];

/** Whether the customer has got the address. */
const signUp = (customer: string, email: string) =>
  texts.transact(async (tx) => {
    const owner = await tx.get(`email/${email}`);
    if (owner !== undefined) return owner === customer;
    tx.put(`email/${email}`, customer);
    tx.put(`customer/${customer}`, email);
    return true;
  });

/** Whether the order is placed. Later orders have higher ids, and an id counts once, however often it is sent. */
const buy = (customer: string, id: string, { item, count }: Order) =>
  stock.transact(async (tx) => {
    const own = tx.in(orders.group(`orders/${customer}`));
    if ((await own.get(id)) !== undefined) return true;
    const left = (await tx.get(`stock/${item}`)) ?? 0;
    if (left < count) return false;
    tx.put(`stock/${item}`, left - count);
    own.put(id, { item, count });
    return true;
  });

const newestOrders = (customer: string) =>
  orders.group(`orders/${customer}`).range({ reverse: true, limit: 20 });

// That was the shop. The rest plays its customers. ticket-shop.ts shows a consumer that sends mails.

/** All calls of the shop are safe to repeat, also after a doubt. */
async function surely<T>(call: () => Promise<T>, triesLeft = 5): Promise<T> {
  try {
    return await call();
  } catch (error) {
    const mayPass = error instanceof CoterieError && (error.retryable || error.inDoubt);
    if (!mayPass || triesLeft === 0) throw error;
    return surely(call, triesLeft - 1);
  }
}

const run = crypto.randomUUID();
const people = ["ada", "bob", "eve", "kim"].map((name) => `${run}/${name}`);
const signed = await Promise.all(
  people.map((each) => surely(() => signUp(each, `${run}@example.com`))),
);
console.log(
  `${people.length} people want one address, and ${signed.filter(Boolean).length} has it`,
);

const item = `tea-${run}`;
await surely(() => stock.put(`stock/${item}`, 25));
await Promise.all(
  people.map(async (customer) => {
    for (let number = 1; number <= 5; number++)
      await surely(() => buy(customer, sortable(number), { item, count: 2 }));
  }),
);

const pages = await Promise.all(people.map((each) => surely(() => newestOrders(each))));
const left = await surely(() => stock.get(`stock/${item}`));
const placed = pages.flatMap(({ entries }) => entries).length;
console.log(`of 20 orders for 2 of 25 teas, ${placed} are placed`);
console.log(`${left.kind === "value" ? left.value : "no"} tea is left`);
