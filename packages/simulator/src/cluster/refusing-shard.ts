import { type AnyMailbox, refused, refuseWrite, type Shard, shardOf } from "@coterie/shard-engine";

/** Returns a shard that refuses writes of clients, and nothing else, while `refuses` returns true. */
export function refusing(mailbox: AnyMailbox, refuses: () => boolean): Shard {
  const refusal = refused("valueLimit", "the value is longer than this node takes at present");
  const shard = shardOf(mailbox);
  return {
    ...shard,
    writeFor: (command, listener) =>
      command.type === "mint" && refuses()
        ? refuseWrite(listener, refusal)
        : shard.writeFor(command, listener),
  };
}
