// The proof `import`. It imports real records into real processes, one of which is killed meanwhile.

import { importUnderKill } from "../cluster/import-export/import-under-kill.ts";
import { RealCluster } from "../support/real-cluster.ts";

const cluster = await RealCluster.start(3);
try {
  await importUnderKill(cluster, 100_000, [], (line) => console.log(line));
} finally {
  await cluster.stop();
}
