import { type Command, Option } from "@commander-js/extra-typings";
import type { Store } from "@coterie/client";
import { type ConsumerPosition, taskOf } from "@coterie/wire";
import { CliError } from "../../cli-error.ts";
import {
  CONSUMER_COLUMNS,
  consumerProblem,
  consumerRow,
  consumerToJson,
  keyInWords,
} from "../../cluster/status/consumer-text.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import { addClusterOptions, type ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { commandToPaste } from "../../shared/connection/command-to-paste.ts";
import { groupOption } from "../../shared/connection/group-option.ts";
import { withStore } from "../../shared/connection/with-store.ts";
import { answerTo } from "../../shared/input/answer-to.ts";
import { flagWords } from "../../shared/input/flag-words.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { keyToJson } from "../../shared/output/key-value-text.ts";
import { table } from "../../shared/output/table.ts";
import { colors, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";
import { SavedConsumer } from "./saved-consumer.ts";

const TIMEOUT_MS = 30_000;
/** A healthy consumer is at some key too. A key that has not failed can be skipped only after this time. */
const HANGING_MS = 10_000;

function declareChange(command: Command, name = "", description = "") {
  const change = command
    .command(name)
    .description(description)
    .argument("<bucket>")
    .argument("<name>")
    .addOption(groupOption("the group that the consumer follows, if it follows only one"))
    .option("--yes", "do not ask for confirmation");
  return addClusterOptions(change, TIMEOUT_MS);
}

type ChangeOptions = OptionsOf<typeof declareChange>;

/** What a command is about to do to a consumer. */
interface Plan {
  /** What follows for the consumer, with its verb in the future. */
  readonly effect: string;
  readonly json: {
    /** Only after `reset`. */
    readonly from?: "start" | "now";
    /** Only after `remove`. */
    readonly removed?: true;
    /** Only after `skip`. */
    readonly skipped?: {
      readonly key: ReturnType<typeof keyToJson>;
      readonly group: ReturnType<typeof keyToJson> | undefined;
    };
  };
  readonly carryOut: () => Promise<void>;
}

export function define(command: Command, terminal: Terminal): void {
  const list = command
    .command("list")
    .description("show who runs each consumer, how far behind it is, and where it is stuck")
    .argument("[bucket]");
  addClusterOptions(list, TIMEOUT_MS).action((bucket, options) =>
    listConsumers(terminal, bucket, options),
  );
  declareChange(command, "skip", "give up the key at which a consumer is stuck").action(
    (bucket, name, options) => change(terminal, bucket, name, options, planSkip),
  );
  declareChange(command, "reset", "let a consumer begin again")
    .addOption(
      new Option("--from <where>", "start: with all existing keys; now: with the next change")
        .choices(["start", "now"] as const)
        .makeOptionMandatory(),
    )
    .action((bucket, name, { from, ...options }) =>
      change(terminal, bucket, name, options, (consumer) => ({
        effect:
          from === "start"
            ? "will handle all existing keys again"
            : "will leave out all keys and changes that it has not handled yet. If a node is down now, some of them can still arrive when it is back",
        json: { from },
        carryOut: () => consumer.reset(from),
      })),
    );
  declareChange(command, "remove", "forget a consumer that no longer runs").action(
    (bucket, name, options) =>
      change(terminal, bucket, name, options, (consumer) => ({
        effect: "will no longer be listed, and will count as new if it runs again",
        json: { removed: true },
        carryOut: () => consumer.remove(),
      })),
  );
}

export const help = (program: string): string => `
A consumer is a program that calls bucket.consume(name, handler). "lag" is the age of the oldest change that it has not
handled. skip and reset also work while it runs.

Examples:
  ${program} consumer list
  ${program} consumer skip orders mailer
  ${program} consumer reset orders mailer --from now
  ${program} consumer remove orders mailer --yes`;

async function listConsumers(
  terminal: Terminal,
  bucket: string | undefined,
  options: ClusterOptions,
): Promise<void> {
  const { consumers: all, whyIncomplete } = await new ClusterAdmin(options).ask(
    "listConsumers",
    {},
  );
  const consumers = all.filter((each) => each.bucket === (bucket ?? each.bucket));
  if (options.json) printJson(terminal, { consumers: consumers.map(consumerToJson) });
  else if (consumers.length > 0)
    print(terminal, table(terminal, CONSUMER_COLUMNS, consumers.map(consumerRow)));
  else if (whyIncomplete === "")
    print(terminal, `there are no consumers${bucket ? ` of bucket "${visible(bucket)}"` : ""}`);
  for (const consumer of options.json ? [] : consumers) {
    const problem = consumerProblem(consumer);
    if (problem !== undefined) print(terminal, `\n${colors(terminal).yellow(problem)}`);
    if (!consumer.task?.stuck || consumer.task.key.length === 0) continue;
    const group = flagWords({ group: Buffer.from(consumer.group).toString() || undefined });
    const words = ["consumer", "skip", consumer.bucket, consumer.name];
    const skip = visible(commandToPaste(terminal, words, options, group));
    print(terminal, `Remove the cause, or give the key up: ${skip}`);
  }
  if (whyIncomplete !== "")
    throw new CliError("unavailable", `consumers may be missing: ${whyIncomplete}`);
}

function planSkip(consumer: SavedConsumer, place: ConsumerPosition): Plan {
  const { key: saved, error, sinceMs = 0 } = taskOf(place) ?? {};
  const hangs = place.token !== undefined && Date.now() - sinceMs > HANGING_MS;
  if (saved === undefined || (error === undefined && !hangs))
    throw new CliError("not_found", "the consumer is not stuck at a key: nothing was skipped");
  const [key, group] = [Buffer.from(saved[0], "hex"), Buffer.from(saved[1] ?? "", "hex")];
  const advice = error === undefined ? ". If its handler still hangs, restart its process" : "";
  return {
    effect: `will leave out ${keyInWords({ key, group })} until that key arrives again${advice}`,
    json: { skipped: { key: keyToJson(key), group: saved[1] && keyToJson(group) } },
    carryOut: () => consumer.skip(saved),
  };
}

function change(
  terminal: Terminal,
  bucket: string,
  name: string,
  options: ChangeOptions,
  plan: (consumer: SavedConsumer, place: ConsumerPosition) => Plan,
): Promise<void> {
  const { group, yes, timeoutMs } = options;
  const id = { bucket, name, group: group && Buffer.from(group).toString("hex") };
  const use = async (store: Store): Promise<void> => {
    const consumer = new SavedConsumer(store, id);
    const { effect, json, carryOut } = plan(consumer, (await consumer.read()).place);
    const sentence = `consumer ${name} of bucket ${bucket} ${effect}`;
    if (!yes && !terminal.stdin.isTTY)
      throw new CliError("usage", `nothing was changed. With --yes, ${sentence}`);
    if (!yes && (await answerTo(terminal, `${sentence}. Type its name to go on: `)) !== name)
      throw new CliError("usage", `that is not "${name}": nothing was changed`);
    await carryOut();
    if (options.json) printJson(terminal, { bucket, name, group, ...json });
    else print(terminal, `done: ${sentence}`);
  };
  return withStore(options, use, { timeoutMs });
}
