import { afterEach, expect, test, vi } from "vitest";
import { KeyRing } from "./key-ring.ts";
import { Member, type MemberOptions } from "./member.ts";
import { UdpMember } from "./udp-member.ts";

interface Role {
  readonly role: string;
}

const host = "127.0.0.1";
const keys = new KeyRing(new Uint8Array(32));
const open: { close(): Promise<void> }[] = [];
afterEach(async () => {
  vi.restoreAllMocks();
  await Promise.all(open.splice(0).map((member) => member.close()));
});

async function member(options: Partial<MemberOptions<Role>> = {}): Promise<Member<Role>> {
  const secret = options.password === undefined ? { keys } : {};
  const opened = await Member.open<Role>({ host, protocolPeriodMs: 200, ...secret, ...options });
  open.push(opened);
  return opened;
}

async function udpMember(options: object = {}): Promise<UdpMember> {
  const opened = await UdpMember.open({ host, port: 0, keys, ...options });
  open.push(opened);
  return opened;
}

/** An address at which a member has listened, and nothing does now. */
async function freed(): Promise<{ address: string; port: number }> {
  const gone = await member();
  await gone.close();
  return { address: gone.address, port: Number(gone.address.split(":")[1]) };
}

const eventually = (holds: () => void): Promise<void> => vi.waitFor(holds, 20_000);
const LONG = { timeoutMs: 60_000 };

test("when join resolves, the member knows the cluster with its metadata", async () => {
  const changes: string[] = [];
  const a = await member({
    id: "a",
    metadata: { role: "db" },
    onChange: ({ type, member }) => changes.push(`${member.metadata.role} ${type}`),
  });
  const b = await member({ id: "b", metadata: { role: "web" } });
  const c = await member({ id: "c", metadata: { role: "käse" } });
  await b.join([a.address], LONG);
  await c.join([(await freed()).address, a.address], LONG);
  expect(c.living.map(({ metadata }) => metadata.role)).toEqual(["db", "web", "käse"]);
  await c.join([a.address], LONG);
  b.updateMetadata({ role: "cache" });
  await eventually(() => expect(changes).toContain("cache updated"));
  await b.leave();
  await eventually(() => expect(a.living.map(({ id }) => id)).toEqual(["a", "c"]));
  expect(a.members[1]).toEqual({
    id: "b",
    address: b.address,
    state: "left",
    metadata: { role: "cache" },
  });
});

test("a password gives the same key however its accents are typed, and in every release", async () => {
  const a = await member({ password: "caf\u00e9" });
  await (await member({ password: "cafe\u0301" })).join([a.address], LONG);
  expect(Buffer.from(KeyRing.keyOf("caf\u00e9")).toString("hex")).toMatchInlineSnapshot(
    `"d73feee3813c511dd80e3e26f6a008fd25fcebd1fd72f9f8c4292b827acf5759"`,
  );
});

test("a failed join says for each seed why", async () => {
  const [stranger, { address: nobody, port }] = [
    await member({ password: "other" }),
    await freed(),
  ];
  const joining = (await member({ onError() {} })).join(
    [stranger.address, nobody, `[::1]:${port}`],
    {
      timeoutMs: 50,
    },
  );
  const { message } = (await joining.catch((error) => error)) as Error;
  expect(message).toContain(`${stranger.address} is silent: it has another password`);
  expect(message).toContain(`Nothing listens for UDP at ${nobody}`);
  expect(message).toContain(`[::1]:${port} cannot be reached from the host 127.0.0.1`);
});

test("join waits for a seed that starts later, and a member still joins after join has failed", async () => {
  const { address, port } = await freed();
  const [patient, hasty] = [await member(), await member()];
  const waiting = patient.join([address], { timeoutMs: Number.POSITIVE_INFINITY });
  await expect(hasty.join([address], { timeoutMs: 1 })).rejects.toThrow("could not join");
  await member({ port });
  await waiting;
  await eventually(() => expect(hasty.living).toHaveLength(3));
});

test("other members do not count as an answer of a seed", async () => {
  const [a, b] = [await member(), await member()];
  await b.join([a.address], LONG);
  await expect(a.join([(await freed()).address], { timeoutMs: 300 })).rejects.toThrow("no seed");
});

test("the first member joins at once, by whatever name it is its own seed", async () => {
  const first = await member();
  for (const seeds of [[], [first.address], [first.address.replace(host, "localhost")]])
    await first.join(seeds, LONG);
  expect(first.members).toHaveLength(1);
});

test("a seed with the same id is named, and the clash is reported", async () => {
  const errors: unknown[] = [];
  const seed = await member({ id: "twin", onError: (error) => errors.push(error) });
  const twin = await member({ id: "twin", onError() {} });
  await expect(twin.join([seed.address], LONG)).rejects.toThrow('same id as this member, "twin"');
  await eventually(() => expect(String(errors)).toContain(`${twin.address} has the same id`));
});

test("closing ends a join, and a join of a UdpMember may be ignored", async () => {
  const { address } = await freed();
  const [a, b] = [await member(), await udpMember()];
  const ended = expect(a.join([address], LONG)).rejects.toThrow("the member is closed");
  // The test run would fail for an unhandled rejection.
  void b.join([address]);
  await Promise.all([a.close(), b.close(), ended]);
});

test("metadata that is no JSON arrives as undefined, and a later change of a buffer does not", async () => {
  const metadata = Buffer.from([0xff]);
  const [bytes, json] = [await udpMember({ id: "bytes", metadata }), await member({ id: "json" })];
  metadata.write("1");
  await json.join([bytes.address], LONG);
  expect(json.members[0]).toMatchObject({ id: "bytes", metadata: undefined });
});

test.each(["127.0.0.1", "127.0.0.1:0", "udp://127.0.0.1:7946", "127.0.0.1:1,127.0.0.1:2", 7946])(
  "the seed %j is refused at once",
  async (seed) => {
    const udp = await udpMember();
    expect(() => udp.join([seed as string])).toThrow("is no address. Use HOST:PORT");
  },
);

test.each([
  [() => udpMember({ metadata: "role=web" }), "metadata must be a Uint8Array"],
  [() => udpMember({ keys: Buffer.alloc(32) }), "it must be a KeyRing"],
  [() => udpMember({ protocolPeriodMs: "2s" }), 'protocolPeriodMs is "2s"'],
  [() => member({ port: "0" as never }), 'port is "0"'],
  [() => udpMember({ advertise: "0.0.0.0:7946" }), "nobody can reach"],
  [() => member({ password: "" }), "not empty"],
  [() => Member.open({ host }), "either password or keys"],
  [() => member({ metadata: { role: new Map() as never } }), "role is a Map"],
  [() => member({ metadata: { role: "x".repeat(600) } }), "limited to 512 bytes, and this has 611"],
])("wrong options are refused: %#", async (opening, why) => {
  await expect(opening()).rejects.toThrow(why);
});

test("an unknown option causes one warning", async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  await member({ meta: {} } as never);
  expect(warn.mock.calls.map(([sentence]) => sentence)).toEqual([
    'Member.open has no option "meta", and ignores it. Did you mean "metadata"?',
  ]);
});
