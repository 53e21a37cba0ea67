import { execFileSync } from "node:child_process";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

const SERVERS = ["127.0.0.2", "127.0.0.3"];
const [A, AAAA] = [1, 28];
export const SERVER_FAILURE = 2;
export const NO_SUCH_NAME = 3;

/** The two name servers of this process. It must run in a network and a mount namespace of its own. */
export class NameServers {
  /** The addresses of each name. The only IPv6 address that can be given is `::1`. */
  readonly records = new Map<string, readonly string[]>();
  /** How long server 0 or 1 takes to answer. Infinity: it does not. */
  delayMs: (name: string, server: number, isIpv6: boolean) => number = () => 0;
  /** The error with which server 0 or 1 answers every question. Undefined: it answers from `records`. */
  errorOf: (server: number) => number | undefined = () => undefined;
  readonly #sockets: Socket[] = [];
  #settings = { file: "", lines: "" };

  /** Replaces /etc/resolv.conf and /etc/hosts by files in `directory`. */
  static async start(directory: string, search: string, hosts: string): Promise<NameServers> {
    const servers = new NameServers();
    for (const [index, address] of SERVERS.entries()) {
      const socket = createSocket("udp4", (question, { port, address: from }) =>
        servers.#answer(question, index, (answer) => socket.send(answer, port, from)),
      );
      servers.#sockets.push(socket);
      await once(socket.bind(53, address), "listening");
    }
    const lines = [...SERVERS.map((ip) => `nameserver ${ip}`), `search ${search}`].join("\n");
    servers.#settings = { file: join(directory, "resolv.conf"), lines };
    for (const [name, text] of Object.entries({ "resolv.conf": "", hosts })) {
      writeFileSync(join(directory, name), text);
      execFileSync("mount", ["--bind", join(directory, name), `/etc/${name}`]);
    }
    servers.setOptions("");
    return servers;
  }

  /** Sets the options in resolv.conf. By default, the resolver gives each server one second. */
  setOptions(options: string): void {
    const { file, lines } = this.#settings;
    writeFileSync(file, `${lines}\noptions timeout:1 attempts:1 ${options}\n`);
  }

  close(): void {
    for (const socket of this.#sockets.splice(0)) socket.close();
  }

  /** See RFC 1035, section 4.1. */
  #answer(question: Buffer, server: number, send: (answer: Buffer) => void): void {
    const labels: string[] = [];
    let end = 12;
    while (question[end]! > 0) {
      const start = end + 1;
      end = start + question[end]!;
      labels.push(question.toString("latin1", start, end));
    }
    const name = labels.join(".").toLowerCase();
    const type = question.readUInt16BE(end + 1);
    const error = this.errorOf(server);
    const addresses = error === undefined ? this.records.get(name) : undefined;
    const records = (addresses ?? []).flatMap((address) => {
      if (type !== (address === "::1" ? AAAA : A)) return [];
      const data = type === A ? address.split(".").map(Number) : [...Buffer.alloc(15), 1];
      // A pointer to the name in the question, the type, the class, a time to live of 0, and the data.
      return [Buffer.from([0xc0, 12, 0, type, 0, 1, 0, 0, 0, 0, 0, data.length, ...data])];
    });
    const answer = Buffer.concat([question.subarray(0, end + 5), ...records]);
    answer.writeUInt16BE(0x8180 | (addresses === undefined ? (error ?? NO_SUCH_NAME) : 0), 2);
    answer.writeUInt16BE(records.length, 6);
    answer.writeUInt32BE(0, 8);
    const delayMs = this.delayMs(name, server, type === AAAA);
    if (Number.isFinite(delayMs))
      setTimeout(() => this.#sockets.length > 0 && send(answer), delayMs);
  }
}
