// Runs every command and every call of the SDK through the bad networks, with many seeds, and through the load
// balancers of the manual.
import { parseArgs } from "node:util";
import { balancers } from "../bad-network/balancers.ts";
import { MORE_NETWORKS, NETWORKS, tryThrough } from "../bad-network/networks.ts";
import { Testbed } from "../bad-network/testbed.ts";

const { values } = parseArgs({
  options: {
    network: { type: "string", default: "" },
    only: { type: "string", default: "." },
    errors: { type: "boolean", default: false },
    from: { type: "string", default: "1" },
    count: { type: "string", default: "5" },
  },
});
const networks = Object.entries({ ...NETWORKS, ...MORE_NETWORKS, ...balancers() }).filter(
  ([name]) => new RegExp(values.network).test(name),
);
const bed = await Testbed.start();
try {
  for (let round = 0; round < Number(values.count); round++) {
    const seed = Number(values.from) + round;
    // Without faults, another seed would show nothing new.
    for (const [name, network] of networks.filter(([, { fault }]) => round === 0 || fault)) {
      const beganMs = performance.now();
      const { sdk, commands, injected } = await tryThrough(
        bed,
        network,
        seed,
        new RegExp(values.only),
      );
      const seconds = Math.round((performance.now() - beganMs) / 1_000);
      console.log(`seed ${seed}, ${name}: ${injected} faults injected, ${seconds} s`);
      for (const [part, { done, failed, inDoubt, faults }] of Object.entries({ sdk, commands })) {
        console.log(
          `  ${part}: ${done} done, ${failed.length} failed, ${inDoubt.length} in doubt, ${faults.length} wrong`,
        );
        if (values.errors) for (const said of [...failed, ...inDoubt]) console.log(`    (${said})`);
        for (const fault of faults) console.log(`    ${fault}`);
        if (faults.length > 0) process.exitCode = 1;
      }
    }
  }
} finally {
  await bed.stop();
}
