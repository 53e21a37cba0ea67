import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { eventually } from "../support/eventually.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const SEATS = 20;
const HOLD_MS = 3_000;
const KILLS = 3;

/** A process of examples/ticket-shop.ts, which is started again when it is killed. */
class Server {
  readonly #cluster: string;
  readonly #mails: Set<string>;
  #child!: ChildProcess;
  #port = 0;

  constructor(cluster: string, mails: Set<string>) {
    this.#cluster = cluster;
    this.#mails = mails;
    this.start();
  }

  start(): void {
    const args = ["--import", "tsx", "examples/ticket-shop.ts", "0", String(HOLD_MS)];
    const env = { ...process.env, COTERIE_CLUSTER: this.#cluster };
    this.#port = 0;
    this.#child = spawn(process.execPath, args, {
      cwd: root,
      env,
      stdio: ["ignore", "pipe", "ignore"],
    });
    createInterface(this.#child.stdout!).on("line", (line) => {
      if (line.startsWith("listening")) this.#port = Number(/"port":(\d+)/.exec(line)![1]);
      else this.#mails.add(line.split(" ").at(-1)!);
    });
  }

  get #hasEnded(): boolean {
    return (this.#child.exitCode ?? this.#child.signalCode) !== null;
  }

  async kill(): Promise<void> {
    if (this.#hasEnded) return;
    this.#child.kill("SIGKILL");
    await once(this.#child, "close");
  }

  /** Like a service manager, it starts a server again that could not connect. */
  async ask(method: string, path: string): Promise<unknown> {
    if (this.#child.exitCode !== null) this.start();
    if (this.#port === 0) throw new Error("the server does not listen yet");
    const response = await fetch(`http://127.0.0.1:${this.#port}${path}`, { method });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }
}

/**
 * Buys all seats at two servers, and kills them in the middle of requests. Until `isOver`, most customers do not pay,
 * and some seats are left. Then it compares what the customers were told with the orders and the mails.
 */
export async function buyAllTickets(
  cluster: string,
  onFirstAnswer: () => void,
  isOver: () => boolean,
): Promise<void> {
  const mails = new Set<string>();
  const servers = [new Server(cluster, mails), new Server(cluster, mails)];
  let turn = 0;
  const ask = (method: string, path: string) =>
    eventually(() => servers[turn++ % 2]!.ask(method, path));
  const told: Record<string, unknown> = {};
  const sold = () => Object.keys(told).filter((key) => told[key] === "sold");
  let kills = 0;
  try {
    for (let id = 0; sold().length < SEATS; id++) {
      const state = await ask("PUT", `/${id}?email=${id}@example.org`);
      onFirstAnswer();
      await sleep(state === "sold out" || !isOver() ? 200 : 0);
      if (state === "sold out") continue;
      told[`order/${id}`] = "expired";
      const pays = isOver() ? id > 0 : id % 3 === 1 && sold().length < SEATS / 2;
      if (!pays) continue;
      const victim = servers[turn % 2]!;
      const paying = ask("POST", `/${id}`);
      if (kills++ < KILLS)
        await sleep(5 * kills).then(() => victim.kill().then(() => victim.start()));
      told[`order/${id}`] = await paying;
    }
    expect(await ask("PUT", "/late?email=late@example.org")).toBe("sold out");
    const usedId = sold()[0]!.slice(6);
    expect(await ask("PUT", `/${usedId}?email=late@example.org`)).toBe("id in use");
    for (const [key, state] of Object.entries(told))
      expect(await ask("GET", `/?email=${key.slice(6)}@example.org`)).toEqual({ [key]: state });
    await eventually(() => expect([...mails].sort()).toEqual(sold().sort()));
  } finally {
    await Promise.all(servers.map((server) => server.kill()));
  }
}
