import { ADDRESS_FORM, parseAddress } from "@coterie/core";
import { CliError } from "../../cli-error.ts";

/** Splits HOST:PORT,HOST:PORT,… Throws `CliError`. */
export function clusterAddresses(text: string): [string, ...string[]] {
  const addresses = text
    .split(",")
    .map((part) => part.trim())
    .filter((part) => part !== "");
  const bad = addresses.find((address) => parseAddress(address) === undefined);
  if (bad !== undefined) {
    throw new CliError("usage", `--cluster: "${bad}" is not ${ADDRESS_FORM}`);
  }
  const [first, ...rest] = addresses;
  if (first === undefined) {
    throw new CliError("usage", "--cluster names no address: give HOST:PORT,HOST:PORT,…");
  }
  return [first, ...rest];
}
