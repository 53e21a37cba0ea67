// A job that runs on one machine at a time. The machine that has the lock stands still for a while, as in a long
// garbage collection or when a virtual machine moves. Another one takes over. When the first one wakes up, it still
// believes that it has the lock, and its next write is refused.
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { CoterieError, connect } from "@coterie/client";

const [name, job = `report-${Date.now()}`] = process.argv.slice(2);
if (name === undefined) await watch();
else await work(name);

/** One machine. It waits for the lock, and writes a part of the report each time it is told to. */
async function work(machine: string): Promise<void> {
  await using store = await connect();
  const reports = store.bucket<string[]>("reports", { mode: "linearizable" });
  await using lock = await store.lock(job, { ttlMs: 1_000, about: machine });
  process.send!("has the lock");
  while ((await order()) === "write") {
    try {
      // The key remembers the highest fence, and refuses lower ones. Pass `signal: lock.signal` as well, to stop early.
      await reports.update(job, (parts = []) => [...parts, machine], { fence: lock.token });
      process.send!("has written");
    } catch (error) {
      if (!(error instanceof CoterieError && error.code === "FENCED")) throw error;
      process.send!("is fenced off");
    }
  }
  process.disconnect?.();
}

/** What the process that has started this one wants. Undefined if it is gone. */
async function order(): Promise<unknown> {
  const [message] = await Promise.race([once(process, "message"), once(process, "disconnect")]);
  return message;
}

/** Starts two machines as processes, and stops the first one for a while. */
async function watch(): Promise<void> {
  const start = (machine: string) => fork(fileURLToPath(import.meta.url), [machine, job]);
  type Machine = ReturnType<typeof start>;
  const hear = async (machine: string, from: Machine) =>
    console.log(machine, (await once(from, "message"))[0]);

  const first = start("machine 1");
  await hear("machine 1", first);
  first.send("write");
  await hear("machine 1", first);

  first.kill("SIGSTOP");
  console.log("machine 1 stands still");
  const second = start("machine 2");
  await hear("machine 2", second);
  second.send("write");
  await hear("machine 2", second);

  first.kill("SIGCONT");
  first.send("write");
  await hear("machine 1", first);

  for (const machine of [first, second]) machine.send("stop");
  await Promise.all([once(first, "exit"), once(second, "exit")]);
  await using store = await connect();
  const report = await store.bucket<string[]>("reports", { mode: "linearizable" }).get(job);
  console.log(
    "the report has parts of",
    report.kind === "value" ? report.value.join(", ") : "nobody",
  );
}
