import { useState } from "preact/hooks";
import type { ConsoleAddress } from "../address.ts";
import { pathOf, useAnswer } from "../ask.ts";
import type { KeyPage } from "../cluster-look.ts";
import { Awaited, Card } from "../parts.tsx";
import { Rows } from "./keys.tsx";

/** Finds keys of a bucket by one of its indexes. */
export function Query({
  at,
  name,
  fields,
}: {
  at: ConsoleAddress;
  name: string;
  fields: readonly string[];
}) {
  const [words, setWords] = useState(fields.map(() => ""));
  // `reloads` counts, so that the same query is asked anew.
  const [asked, setAsked] = useState<{ path: string; reloads: number }>();
  return (
    <Card title={`Index ${name}`} aside="in the order of its fields">
      <form
        class="fields"
        onSubmit={(event) => {
          event.preventDefault();
          const equals = words.slice(0, words.findLastIndex((word) => word !== "") + 1);
          const path = pathOf("query.json", { bucket: at.bucket, index: name });
          const values = new URLSearchParams(equals.map((word) => ["equals", word]));
          setAsked({ path: `${path}&${values}`, reloads: (asked?.reloads ?? 0) + 1 });
        }}
      >
        {fields.map((field, place) => (
          <input
            key={field}
            aria-label={field}
            placeholder={field}
            value={words[place]}
            onInput={({ currentTarget }) => setWords(words.with(place, currentTarget.value))}
          />
        ))}
        <button type="submit" class="act">
          Find
        </button>
      </form>
      {asked && <Matches key={asked.reloads} at={at} path={asked.path} />}
    </Card>
  );
}

function Matches({ at, path }: { at: ConsoleAddress; path: string }) {
  const answer = useAnswer<KeyPage>(path);
  const { rows, hasMore, advice } = answer.value ?? {};
  return (
    <>
      <Awaited answer={answer} />
      {rows?.length === 0 && <p class="hint">No value matches. {advice}</p>}
      {rows?.[0] && <Rows rows={rows} at={at} />}
      {hasMore && <p class="hint">These are the first ones. “coterie query” prints all.</p>}
    </>
  );
}
