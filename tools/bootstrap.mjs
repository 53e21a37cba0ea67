#!/usr/bin/env node
// The entry point for a person who has only Node and npm. It checks what is needed, finds pnpm, installs, builds, and
// runs one command. It has no dependencies, because nothing is installed yet.
import { readFileSync } from "node:fs";
import { Failure, root, run, say } from "./bootstrap/processes.mjs";
import { checkRequirements } from "./bootstrap/requirements.mjs";
import { build, install, linkCommand } from "./bootstrap/steps.mjs";
import { runTests } from "./bootstrap/test.mjs";
import { environment } from "./bootstrap/toolchain.mjs";

const [command = "help", ...args] = process.argv.slice(2);

/** @type {Record<string, { run: (env: NodeJS.ProcessEnv) => Promise<number>, builds?: boolean }>} */
const commands = {
  start: {
    run: (env) =>
      run("node", ["apps/cli/program/main.js", "dev", "--http", "--demo", ...args], { env }),
  },
  // `runTests` builds by itself, because a package that does not build must not hide the results of the others.
  test: { builds: false, run: (env) => runTests(env, "quick") },
  "test:full": { builds: false, run: (env) => runTests(env, "full") },
  build: { run: async () => 0 },
  proof: { run: (env) => run("tsx", ["tools/proofs/proof.ts", ...args], { env }) },
  pack: { run: (env) => run("tsx", ["tools/packing/pack.ts", ...args], { env }) },
  release: { run: (env) => run("tsx", ["tools/packing/release.ts", ...args], { env }) },
  lab: { run: (env) => run("vite", ["apps/lab", ...args], { env }) },
  docs: { run: (env) => run("tsx", ["tools/site/build-site.ts", ...args], { env }) },
};

async function main() {
  const chosen = commands[command];
  if (chosen === undefined) {
    throw new Failure(
      `Unknown command "${command}". There are: ${Object.keys(commands).join(", ")}.`,
    );
  }
  if (command === "proof" && args.length === 0) return listProofs();
  checkRequirements();
  const env = environment();
  await install(env);
  if (chosen.builds !== false) {
    await build(env);
    linkCommand();
  }
  return chosen.run(env);
}

function listProofs() {
  /** @type {Record<string, { summary: string, minutes: number }>} */
  const proofs = JSON.parse(readFileSync(`${root}/tools/proofs/proofs.json`, "utf8"));
  console.log("npm run proof -- NAME runs one:\n");
  for (const [name, { summary, minutes }] of Object.entries(proofs)) {
    console.log(`  ${name.padEnd(20)} ${summary} (about ${minutes} min)`);
  }
  return 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof Failure)) throw error;
  say(error.message);
  if (command.startsWith("test")) console.log("0 passed, 1 failed");
  process.exitCode = error.exitCode;
}
