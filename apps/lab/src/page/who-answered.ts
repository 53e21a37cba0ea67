import { list, nameOf } from "../words.ts";
import type { Experiment, ShownCall } from "../world/experiment.ts";

/** Who answered a call, or why nobody did, in the words of this page. */
export function whoAnswered(experiment: Experiment, call: ShownCall): string {
  const { client, node, kind, key, isStrict, isRepeat, added, told } = call;
  if (told === undefined) return "";
  const name = nameOf(client);
  const keepers = experiment.primaries(key).sort();
  if (told.outcome === "ok") {
    if (kind === "commit") return `${node} has led the transaction, and it has committed.`;
    const { acknowledged } = told;
    const stored = isRepeat ? "have it on disk, or what has replaced it" : "wrote it to disk";
    const verb = kind === "get" ? "answered" : stored;
    const others = acknowledged.filter((id) => !keepers.includes(id));
    const standIn =
      kind === "get"
        ? ` ${list(others)} answered in place of others that were out of reach.`
        : ` ${list(others)} took it for others that were out of reach.`;
    const anew = ` This “${added}” is a new one, even if there was one before.`;
    return `${list(acknowledged)} ${verb}.${others.length === 0 ? "" : standIn}${added === undefined ? "" : anew}`;
  }
  if (told.reason?.startsWith("not sent")) {
    return `${name} cannot reach ${node}. Choose another machine for ${name} to ask.`;
  }
  if (told.reason?.startsWith("no reply")) {
    return `${node} did not answer in time.${kind === "get" ? "" : " Nobody can say whether it happened."}`;
  }
  if (told.reason?.startsWith("a write or delete with fence")) {
    return `Somebody with a higher number has written before. So nothing was written for ${name}.`;
  }
  if (told.reason?.includes("is part of a transaction")) {
    return "The key has the note of a transaction, and too few of the machines that keep its decision could answer.";
  }
  return isStrict
    ? `Too few of ${list(keepers)} could answer, and no other machine was allowed to.`
    : "Too few machines could answer.";
}
