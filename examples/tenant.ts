// The life of a tenant: its keys, a unique address, a hard quota, a count, a backfill, its export and its erasure.
// The name of each group begins with the tenant, so one prefix selects all its data.
import { CoterieError, connect } from "@coterie/client";

type User = { email: string; plan?: string };

await using store = await connect();
const saas = <T>() => store.bucket<T>("saas", { mode: "linearizable" });
const usersOf = (tenant: string) => saas<User>().group(`${tenant}/users`);
const addressesOf = (tenant: string) => saas<string>().group(`${tenant}/addresses`);
const quotasOf = (tenant: string) => saas<number>().group(`${tenant}/quotas`);

/** Creates the user, unless another user of the tenant has the address. */
const signUp = (tenant: string, id: string, email: string): Promise<boolean> =>
  usersOf(tenant).transact(async (tx) => {
    const owner = await tx.in(addressesOf(tenant)).get(email);
    if (owner !== undefined) return owner === id;
    tx.in(addressesOf(tenant)).put(email, id);
    tx.put(id, { email });
    return true;
  });

/** Uses one of the tenant's three reports a day. The day begins with the first report. */
async function mayReport(tenant: string): Promise<boolean> {
  try {
    await quotasOf(tenant).increment("reports", 1, { max: 3, ttlMs: 86_400_000 });
    return true;
  } catch (error) {
    if (error instanceof CoterieError && error.code === "OUT_OF_RANGE") return false;
    throw error;
  }
}

await signUp("acme", "u1", "ada@example.com");
await signUp("acme", "u2", "bob@example.com");
await signUp("acme-labs", "u1", "ada@example.com");
console.log("a second Ada signs up:", await signUp("acme", "u3", "ada@example.com"));

const reports = await Promise.all(Array.from({ length: 10 }, () => mayReport("acme")));
console.log(`${reports.filter(Boolean).length} of 10 reports pass`);
console.log(`acme has ${await usersOf("acme").count()} users`);

// Each entry has its version, so the backfill overwrites no change that was made after the read.
async function* withPlans(tenant: string) {
  for await (const entry of usersOf(tenant).entries())
    if (entry.value.plan === undefined) yield { ...entry, value: { ...entry.value, plan: "free" } };
}
await usersOf("acme").putMany(withPlans("acme"));

// The slash keeps acme-labs out.
for await (const { group, key, value } of saas().entries({ groupPrefix: "acme/" }))
  console.log(group, key, JSON.stringify(value));

console.log(`${await saas().clear({ groupPrefix: "acme/" })} keys are deleted`);
console.log(`acme-labs still has ${await saas().count({ groupPrefix: "acme-labs/" })} keys`);
