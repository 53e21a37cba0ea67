// What the bundles that contain other people's libraries have in common.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");

/**
 * For grpc-js, which asks of each address whether it is IPv6. Node answers with a regular expression that takes 10 ms
 * to compile. An address without a colon needs none.
 */
const NET = `const net = require("node:net");
module.exports = Object.create(net, { isIPv6: { value: (host) => host.includes(":") && net.isIPv6(host) } });`;

/** @type {import("esbuild").Plugin} */
export const quickIsIpv6 = {
  name: "a quicker isIPv6",
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^net$/ }, ({ importer }) =>
      /(subchannel-address|load-balancer-pick-first)\.js$/.test(importer)
        ? { path: "net", namespace: "quick" }
        : undefined,
    );
    onLoad({ filter: /^net$/, namespace: "quick" }, () => ({ contents: NET }));
  },
};

/**
 * The licenses of all libraries among these files.
 * @param {string[]} files
 */
export function licensesOf(files) {
  const folders = files.map((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0]);
  return [...new Set(folders)]
    .filter((folder) => folder !== undefined)
    .map((folder) => {
      const { name, version, license } = JSON.parse(
        readFileSync(join(root, folder, "package.json"), "utf8"),
      );
      const file = readdirSync(join(root, folder)).find((entry) => /^licen[cs]e/i.test(entry));
      const text = file === undefined ? "" : `\n${readFileSync(join(root, folder, file), "utf8")}`;
      return `${name} ${version} (${license})\n${text}`;
    })
    .sort()
    .join(`\n${"-".repeat(80)}\n\n`);
}
