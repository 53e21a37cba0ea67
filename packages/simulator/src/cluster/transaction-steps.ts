// What can be seen of transactions from outside: the steps that nodes send, and the marks on their disks.
import { decodeUtf8 } from "@coterie/core";
import { readableLinearizableState } from "@coterie/quorum/internal";
import { linearizableKeysOnDisk } from "@coterie/shard-engine";
import type { ExchangeRequest } from "@coterie/wire";
import type { SimulatedMachine } from "./simulated-machine.ts";

/** The steps of a leader, in their order. */
export const LEADER_STEPS = ["intend", "commit", "finish", "forget"] as const;

/** Resolves with the next node that sends this step to another one, while the step is on its way. */
export function nextSenderOf(
  step: (typeof LEADER_STEPS)[number],
  nodes: readonly SimulatedMachine[],
): Promise<SimulatedMachine> {
  const watched = [...nodes];
  return new Promise((resolve) => {
    for (const node of watched) {
      node.onSend = (frame) => {
        const { requests = [] } = frame as Partial<ExchangeRequest>;
        if (
          !requests.some(({ body }) => body.case === "transactionStep" && body.value.type === step)
        )
          return;
        for (const each of watched) each.onSend = undefined;
        resolve(node);
      };
    }
  });
}

/** A sentence for each intent and each list of commits on these disks. */
export function unfinishedOn(nodes: readonly SimulatedMachine[]): string[] {
  return nodes.flatMap(({ id, disk }) =>
    linearizableKeysOnDisk(disk.copy()).flatMap(({ bucket, key, accepted }) => {
      const state = accepted && readableLinearizableState(accepted.state);
      const where = `${id} has ${decodeUtf8(key)} of ${bucket}`;
      return [
        ...(state?.intent ? [`${where} with an intent`] : []),
        ...(state?.commits ? [`${where} with a listed commit`] : []),
      ];
    }),
  );
}
