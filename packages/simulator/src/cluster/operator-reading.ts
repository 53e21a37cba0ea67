// Simulated people read what nodes tell them, as real ones do. No program of the product decides by these sentences.

export function asksToReuseIds(advice: string): boolean {
  return advice.includes("cannot do without these ids");
}

export function saysNodeIsUnknown(answer: string | undefined, id: string): boolean {
  return answer?.includes(`does not know ${id}:`) === true;
}

export function saysMajorityAnswers(answer: string | undefined): boolean {
  return answer?.startsWith("a majority of the owners answers") === true;
}

/** Why a cursor has expired: the feed was trimmed, or `region` has served the cursor alone. */
export function causeOfExpiry(message: string): { isTrimmed: boolean; region: string | undefined } {
  const region = /region (\S+) has served/.exec(message)?.[1];
  return { isTrimmed: message.includes("older than"), region };
}
