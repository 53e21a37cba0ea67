// nginx and HAProxy, with the configurations of the manual.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { dirname, join } from "node:path";
import { freePorts } from "@coterie/local-cluster";
import { eventually } from "../support/eventually.ts";
import type { Entry, Network } from "./networks.ts";
import type { Testbed } from "./testbed.ts";

const PAGE = join(import.meta.dirname, "../../docs/tunnels-and-load-balancers.md");
const STREAM_MODULE = "/usr/lib/nginx/modules/ngx_stream_module.so";

/** nginx says GOAWAY after this many calls on a connection. Its default is 1,000. */
const FEW_CALLS = "keepalive_requests 20;";

type Program = "nginx" | "haproxy";

interface Reloadable extends Entry {
  /** Resolves when new processes take the connections, and the old ones have been told to finish. */
  readonly reload: () => Promise<void>;
}

export interface Balancer extends Network {
  readonly entry: (bed: Testbed) => Promise<Reloadable>;
  /** What this machine lacks to run it. */
  readonly lacks: string | undefined;
}

/** One network for each configuration of the page. One that passes TLS through is tried with TLS. */
export function balancers(): Record<string, Balancer> {
  const blocks = [...readFileSync(PAGE, "utf8").matchAll(/```(nginx|haproxy)\n(.*?)```/gs)];
  const entries = blocks.map((block): [string, Balancer] => {
    const [program, config] = [block[1] as Program, block[2]!];
    const isTcp = /^stream|mode tcp/m.test(config);
    const tls = isTcp || config.includes(" ssl ");
    const isInstalled = spawnSync(program, ["-v"]).status === 0;
    const hasModule = !config.startsWith("stream") || existsSync(STREAM_MODULE);
    return [
      `${program} for ${isTcp ? "TCP" : "gRPC"}${tls ? " with TLS" : ""}`,
      {
        entry: (bed) => start(program, config, bed),
        tls,
        lacks: !isInstalled ? program : hasModule ? undefined : "nginx's module stream",
      },
    ];
  });
  return Object.fromEntries(entries);
}

async function start(program: Program, config: string, bed: Testbed): Promise<Reloadable> {
  const [port] = await freePorts(1);
  const address = `127.0.0.1:${port}`;
  const directory = mkdtempSync(join(bed.directory, program));
  const file = join(directory, "balancer.conf");
  const filledIn = config
    .replace(/(bind :|listen )7400/, (_, word: string) => `${word.replace(":", "")}${address}`)
    .replaceAll(/10\.0\.0\.(\d):7400( check port 9400)?/g, (_, number: string) => {
      const { address: own } = bed.cluster.node(`n${number}`);
      return program === "nginx" ? own : `${own} check port ${bed.statusPorts[Number(number) - 1]}`;
    })
    .replaceAll("/etc/coterie", dirname(bed.certificate("ca")));
  writeFileSync(file, program === "nginx" ? aroundNginx(filledIn, directory) : filledIn);
  const args =
    program === "nginx" ? ["-p", directory, "-e", "stderr", "-c", file] : ["-W", "-db", "-f", file];
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "pipe"] });
  // The master process ends its workers.
  const kill = (): boolean => child.kill("SIGTERM");
  process.once("exit", kill);
  const closed = once(child, "close");
  let log = "";
  child.stderr.on("data", (text) => {
    log += text;
  });
  await eventually(async () => {
    if (child.exitCode !== null) return;
    const socket = connect(port!, "127.0.0.1");
    await once(socket, "connect").finally(() => socket.destroy());
  });
  assert.equal(child.exitCode, null, log);
  return {
    address,
    reload: async () => {
      const before = log.length;
      child.kill(program === "nginx" ? "SIGHUP" : "SIGUSR2");
      await eventually(() =>
        assert.match(log.slice(before), /gracefully shutting down|Loading success/),
      );
    },
    close: async () => {
      process.off("exit", kill);
      kill();
      await closed;
    },
  };
}

/** What a system's nginx.conf has already. nginx writes only to this directory. */
function aroundNginx(config: string, directory: string): string {
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
    .map((name) => `${name}_temp_path ${directory}/${name};`)
    .join(" ");
  const module = config.startsWith("stream") ? `load_module ${STREAM_MODULE};` : "";
  const main = `${module} daemon off; error_log stderr notice; pid ${directory}/pid; events {}`;
  return `${main}\n${config.replace("http {", `http { ${paths} ${FEW_CALLS}`)}`;
}
