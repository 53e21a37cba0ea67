import type { Peers } from "../peers/peers.ts";
import type { SeedAnswer } from "./why-waiting.ts";

/**
 * Asks for the hello of each node behind a seed, which may be one name for many nodes. Returns an answer for each node
 * that has spoken, and for each address at which one is missing. Never rejects.
 */
export async function greetSeed(
  seed: string,
  peers: Pick<Peers, "helloAt" | "addressesBehind">,
  timeoutMs: number,
): Promise<SeedAnswer[]> {
  const greet = async (address: string): Promise<SeedAnswer & { isIpv6: boolean }> => {
    let fault: string | undefined;
    const hello = await peers.helloAt(address, timeoutMs, (reason) => {
      fault = reason;
    });
    return { seed, hello, fault, isIpv6: address.startsWith("[") };
  };
  const first = await greet(seed);
  const behind = peers.addressesBehind(seed);
  // A name that a node advertises is its own, however many addresses it has.
  if (behind.length === 0 || first.hello?.address === seed) return [first];
  const answers = await Promise.all(behind.map(greet));
  const spoken = answers.filter(({ hello }) => hello !== undefined);
  // Nodes often listen on only one kind of address, as on 127.0.0.1 for localhost.
  const missing = answers.filter(
    ({ hello, isIpv6 }) => hello === undefined && spoken.some((each) => each.isIpv6 === isIpv6),
  );
  const all = first.hello === undefined && spoken.length > 0 ? spoken : [first, ...spoken];
  return [...new Map(all.map((each) => [each.hello?.nodeId, each])).values(), ...missing];
}
