import type { Command } from "@commander-js/extra-typings";

type SomeOptions = Record<never, never>;

/** The options that a function adds to a command, as its action gets them. */
export type OptionsOf<Declare extends (...parameters: never) => { opts(): unknown }> =
  Declare extends (...parameters: never) => { opts(): infer Options } ? Readonly<Options> : never;

/**
 * For options that several commands have. `add` is written for an empty command, so that the compiler can infer what it
 * adds. The result is the same function, with a type that keeps what a command has already.
 */
export function sharedOptions<
  Settings extends unknown[],
  AddedArgs extends unknown[],
  Added extends SomeOptions,
>(
  add: (command: Command, ...settings: Settings) => Command<AddedArgs, Added>,
): <Args extends unknown[], Own extends SomeOptions>(
  command: Command<Args, Own>,
  ...settings: Settings
) => Command<[...Args, ...AddedArgs], Own & Added> {
  return add as never;
}
