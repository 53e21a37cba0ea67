import { useEffect, useState } from "preact/hooks";
import type { Name } from "./cluster-look.ts";

export function pathOf(
  file: string,
  parameters: Readonly<Record<string, string | Name | undefined>>,
): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (typeof value === "string") query.set(name, value);
    else if (value?.base64 !== undefined) query.set(`${name}64`, value.base64);
    else if (value !== undefined) query.set(name, value.text);
  }
  return `${file}?${query}`;
}

/** The secret stands in the address behind "#", which browsers send to nobody. */
export async function ask<T>(path: string): Promise<T> {
  const headers = { Authorization: `Bearer ${location.hash.slice(1)}` };
  let response: Response;
  try {
    response = await fetch(path, { headers });
  } catch {
    throw new Error(
      "“coterie console” has ended. Start it again, and open the address that it prints.",
    );
  }
  if (response.status === 431) throw new Error("This key is too long.");
  const answer = await response.json();
  if (!response.ok) throw new Error(answer.error ?? `the answer has status ${response.status}`);
  return answer as T;
}

export interface Answer<T> {
  readonly value?: T;
  readonly failure?: string;
}

/** Asks for `path`, and again when `reloads` changes. It is empty until this path has an answer. */
export function useAnswer<T>(path: string, reloads = 0): Answer<T> {
  const [last, setLast] = useState<Answer<T> & { path: string }>();
  useEffect(() => {
    let isWanted = true;
    ask<T>(path).then(
      (value) => isWanted && setLast({ path, value }),
      ({ message }: Error) => isWanted && setLast({ path, failure: message }),
    );
    return () => {
      isWanted = false;
    };
  }, [path, reloads]);
  return last?.path === path ? last : {};
}
