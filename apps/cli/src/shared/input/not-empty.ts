import { InvalidArgumentError } from "commander";

/**
 * For options and arguments that say what a command changes. A shell passes an empty text for a variable that is not
 * set. The command would then change everything, or the files in the current directory.
 */
export function notEmpty(text: string): string {
  if (text !== "") return text;
  throw new InvalidArgumentError("It is empty: name something, or leave it out.");
}
