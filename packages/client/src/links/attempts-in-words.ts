import { NAME_FAULTS } from "@coterie/wire";

/** An attempt at one node that has not succeeded. */
export interface VainAttempt {
  readonly address: string;
  /** What the node said, or why there was no answer. */
  readonly reason: string;
  /** The name of the error with which the node has answered. Undefined if no answer came. */
  readonly refusal?: string | undefined;
}

/** Ends the message of an error if no node has answered. */
export const ADVICE_IF_SILENT = "check the addresses, and that the nodes run";

/** Texts of Node for connections that failed, in plain words. */
const CAUSES: readonly (readonly [RegExp, string])[] = [
  [new RegExp(NAME_FAULTS.silent), "DNS has not answered for the host name"],
  [new RegExp(`${NAME_FAULTS.unknown}|\\bENOTFOUND\\b`), "DNS does not know the host name"],
  [/\bECONNREFUSED\b/, "connection refused"],
  [/\bE(HOST|NET)UNREACH\b/, "there is no route to it"],
];

/**
 * A node that was reached, but one of the two ends does not accept the other's certificate. A connection that ends
 * before TLS begins is no such case: any reset does that.
 */
const DISTRUST = /^(?!.*\bbefore TLS began\b).*\b(certificate|TLS)\b/;

/** Whether the message quotes the words in which Node refuses the certificate of a server. */
export function distrustsServer({ message }: Error): boolean {
  return /self.signed|issuer certificate|first certificate|altnames/.test(message);
}

/** A node that runs may need this long to answer a process that has just started. */
const FIRST_ANSWER_MS = 250;

function hadTooLittleTime({ reason, refusal }: VainAttempt): boolean {
  const [, time, unit] = /^no.* within ([\d.]+) (m?s)\b/.exec(reason) ?? [];
  return refusal === undefined && Number(time) * (unit === "s" ? 1_000 : 1) < FIRST_ANSWER_MS;
}

/**
 * Whether nothing came from the node. If its certificate was wrong, or it had no time to answer, other addresses would
 * not help.
 */
export function isSilence(attempt: VainAttempt): boolean {
  return (
    attempt.refusal === undefined && !DISTRUST.test(attempt.reason) && !hadTooLittleTime(attempt)
  );
}

/**
 * Says in one sentence why no node has carried out a request. Nodes that are silent for the same reason stand together.
 * Nodes that refuse with the same error have the same to say, so only the first of them is quoted.
 */
export function attemptsInWords(attempts: readonly VainAttempt[]): string {
  const silent = new Map<string, string[]>();
  const quotes = new Map<string, string>();
  for (const { address, reason, refusal } of attempts) {
    if (refusal === undefined) {
      const known = CAUSES.find(([text]) => text.test(reason))?.[1];
      // The address stands beside the reason. Without it, the same reason of several nodes is the same text.
      const cause = reason.replace(` at ${address}`, "").replace(` from ${address}`, "");
      const clause = known ?? cause.replace(/^no (answer|reply) (?=within )/, "");
      silent.set(clause, [...(silent.get(clause) ?? []), address]);
    } else if (!quotes.has(refusal)) {
      quotes.set(refusal, `${address} says: ${reason}`);
    }
  }
  const silences = [...silent].map(([clause, addresses]) => {
    const isDistrust = DISTRUST.test(clause);
    const fact =
      addresses.length === 1
        ? `${addresses[0]} ${isDistrust ? "is not trusted" : "does not answer"}`
        : `none of ${addresses.join(", ")} ${isDistrust ? "is trusted" : "answers"}`;
    return clause.startsWith("within ") ? `${fact} ${clause}` : `${fact}: ${clause}`;
  });
  const advice = attempts.some(hadTooLittleTime)
    ? " (that is too little time: raise the timeout)"
    : "";
  return [...quotes.values(), ...silences].join("; ") + advice;
}
