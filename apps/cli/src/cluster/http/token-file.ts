import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { CliError } from "../../cli-error.ts";

/** The characters of a bearer token (RFC 6750). Fewer of them could be guessed. */
const TOKEN = /^[\w.~+/-]{16,}=*$/;

/** The tokens of a gateway. If the file does not exist, it is created with a random token, for its owner alone. */
export function tokensIn(file: string, onCreated?: () => void): string[] {
  let text: string;
  try {
    if (!existsSync(file)) {
      const token = `${randomBytes(24).toString("hex")}\n`;
      writeFileSync(file, token, { flag: "wx", mode: 0o600, flush: true });
      onCreated?.();
    }
    text = readFileSync(file, "utf8");
  } catch (error) {
    throw new CliError("usage", `cannot use the token file ${file}: ${(error as Error).message}`);
  }
  const lines = text.split(/[\r\n]/).map((line) => line.trim());
  const tokens = lines.filter((line) => line !== "");
  if (tokens.length > 0 && tokens.every((token) => TOKEN.test(token))) return tokens;
  throw new CliError(
    "usage",
    `each line of ${file} must be a token of at least 16 letters and digits, in UTF-8. \`openssl rand -hex 24\` makes one`,
  );
}
