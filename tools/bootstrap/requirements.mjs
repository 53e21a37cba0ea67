import { Failure } from "./processes.mjs";

const NODE_NEEDED = 26;

/** Throws a `Failure` if this Node is too old. */
export function checkRequirements() {
  if (Number.parseInt(process.versions.node, 10) >= NODE_NEEDED) return;
  throw new Failure(
    `Node ${NODE_NEEDED} or newer is needed; this is ${process.versions.node}. ` +
      "Install it from https://nodejs.org or with `nvm install`.",
  );
}
