import { Help } from "commander";
import type { DefinedCommand } from "./defined-commands.ts";
import { code, paragraphs, prose, table } from "./markdown.ts";

type Row = readonly [term: string, meaning: string];

/** A flag that has the same help in at least this share of the commands is explained only once. */
const COMMON_SHARE = 1 / 3;

const help = new Help();

/** The arguments, flags and help of all commands. */
export function commandsPage(commands: readonly DefinedCommand[]): string {
  const all = commands.flatMap(flagsOf);
  const isCommon = ([term, meaning]: Row): boolean =>
    all.filter((row) => row[0] === term && row[1] === meaning).length >=
    commands.length * COMMON_SHARE;
  const blocks = [
    "## Common flags",
    table(["flag", "meaning"], [...new Map(all.filter(isCommon))]),
  ];
  for (const command of commands) {
    const heading = `## ${command.helpGroup().replace(/:$/, "")}`;
    if (command.parent === null && !blocks.includes(heading)) blocks.push(heading);
    blocks.push(sectionOf(command, isCommon));
  }
  return paragraphs(blocks);
}

function flagsOf(command: DefinedCommand): Row[] {
  return command.options
    .filter(({ hidden }) => !hidden)
    .map((option) => [
      code(option.flags),
      prose(help.optionDescription(option)) + (option.mandatory ? " (required)" : ""),
    ]);
}

function sectionOf(command: DefinedCommand, isCommon: (flag: Row) => boolean): string {
  const flags = flagsOf(command);
  const common = flags.filter(isCommon).map(([term]) => term.replace(/ <.*>/, ""));
  const described = command.registeredArguments
    .map((each): Row => [code(each.name()), prose(help.argumentDescription(each))])
    .filter(([, meaning]) => meaning !== "");
  const usage = code(`coterie ${command.fullName} ${command.usage()}`);
  return paragraphs([
    `${command.parent === null ? "###" : "####"} coterie ${command.fullName}`,
    `${usage}: ${prose(command.description() || command.summary())}`,
    table(
      ["argument or flag", "meaning"],
      [...described, ...flags.filter((flag) => !isCommon(flag))],
    ),
    common.length === 0 ? "" : `[Common flags](#common-flags): ${common.join(", ")}.`,
    ...blocksOf(command.explanation),
  ]);
}

/** In a help text, indented lines are examples or columns, which must keep their layout. */
function blocksOf(text: string): string[] {
  const runs = text.match(/(^ .*\n)+|(^\S.*\n)+/gm) ?? [];
  return runs.map((run) =>
    run.startsWith(" ") ? `\`\`\`text\n${run.replace(/^ {2}/gm, "")}\`\`\`` : prose(run.trimEnd()),
  );
}
