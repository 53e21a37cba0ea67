import { refused, refuseWrite, type ShardMailbox } from "@coterie/shard-engine";

/** Returns a mailbox with the methods in `own`. It passes all other calls on to `shard`. */
export function wrapped(shard: ShardMailbox, own: Partial<ShardMailbox>): ShardMailbox {
  return {
    writeFor: (command, listener) => shard.writeFor(command, listener),
    readFor: (command, listener) => shard.readFor(command, listener),
    readKeyFor: (command, listener) => shard.readKeyFor(command, listener),
    watchBatches: (watch) => shard.watchBatches(watch),
    scan: (command) => shard.scan(command),
    ask: (kind, question) => shard.ask(kind, question),
    stats: () => shard.stats(),
    close: () => shard.close(),
    ...own,
  };
}

/** Returns a shard that refuses writes of clients, and nothing else, while `refuses` returns true. */
export function refusing(shard: ShardMailbox, refuses: () => boolean): ShardMailbox {
  const refusal = refused("valueLimit", "the value is longer than this node takes at present");
  return wrapped(shard, {
    writeFor: (command, listener) =>
      command.type === "mint" && refuses()
        ? refuseWrite(listener, refusal)
        : shard.writeFor(command, listener),
  });
}
