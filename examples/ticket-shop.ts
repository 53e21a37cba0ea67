// A ticket shop that never sells a seat twice. Reservations expire, customers find their orders by e-mail address, and
// each sale gets a mail. Run any number of these servers, and kill any of them: each request is safe to repeat.
import { createServer, type IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@coterie/client";

type Order = { email: string; state: "held" | "sold" | "expired"; until: number };

const SEATS = 20;
const [port = 8080, holdMs = 600_000] = process.argv.slice(2).map(Number);

const store = await connect();
const counts = store.bucket<number>("tickets", { mode: "linearizable" });
const indexes = { byEmail: ["email", "until"], due: ["state", "until"] } as const;
const orders = store.bucket<Order, typeof indexes>("tickets", { mode: "linearizable", indexes });

const reserve = (id: string, email: string) =>
  orders.transact(async (tx) => {
    const [order, taken = 0] = await Promise.all([tx.get(id), tx.in(counts).get("taken")]);
    if (order !== undefined) return order.email === email ? order.state : "id in use";
    if (taken === SEATS) return "sold out";
    tx.in(counts).put("taken", taken + 1);
    tx.put(id, { email, state: "held", until: Date.now() + holdMs });
    return "held";
  });

/** Ends a reservation, unless it has ended already. */
const settle = (id: string, state: "sold" | "expired") =>
  orders.transact(async (tx) => {
    const order = await tx.get(id);
    if (order?.state !== "held") return order?.state ?? "unknown";
    tx.put(id, { ...order, state });
    if (state === "expired") tx.in(counts).put("taken", (await tx.in(counts).get("taken"))! - 1);
    return state;
  });

async function answer({ method, url = "" }: IncomingMessage): Promise<unknown> {
  const { pathname, searchParams } = new URL(url, "http://shop");
  const [id, email] = [`order${pathname}`, searchParams.get("email") ?? ""];
  if (method === "PUT") return reserve(id, email);
  if (method === "POST") return settle(id, "sold");
  const states: Record<string, string> = {};
  for await (const { key, value } of orders.index("byEmail").entries({ equals: [email] }))
    states[key] = value.state;
  return states;
}

async function expireDue(): Promise<void> {
  const due = orders.index("due").entries({ equals: ["held"], to: Date.now() });
  for await (const { key } of due) await settle(key, "expired");
}

const server = createServer((request, response) =>
  answer(request).then(
    (result) => response.end(JSON.stringify(result)),
    (error) => response.writeHead(503).end(error.message),
  ),
).listen(port, "127.0.0.1", () => console.log(`listening at ${JSON.stringify(server.address())}`));

// A mail can come twice. A real mail service takes the key as an idempotency key.
void orders.consume("mailer", ({ key, read }) => {
  if (key.startsWith("order/") && read.kind === "value" && read.value.state === "sold")
    console.log(`mail to ${read.value.email}: here is your ticket for ${key}`);
});
for (;;)
  await Promise.all([expireDue().catch((error) => console.error(error.message)), sleep(500)]);
