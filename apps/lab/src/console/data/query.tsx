import { type ConsoleAddress, go, queryOf } from "../address.ts";
import type { Answer } from "../answer.ts";
import type { KeyPage } from "../cluster-look.ts";
import { Card, useDraft } from "../parts.tsx";
import { Rows, useKeyPage } from "./keys.tsx";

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
  const isAsked = at.index === name;
  const [words, setWords] = useDraft(fields.map((_, i) => (isAsked && at.equals?.[i]) || ""));
  const query = queryOf({ bucket: at.bucket, index: name, equals: at.equals });
  const answer = useKeyPage(isAsked ? `query.json?${query}` : undefined);
  return (
    <Card
      title={`Index ${name}`}
      aside="in the order of its fields"
      answer={isAsked ? answer : undefined}
    >
      <form
        class="fields"
        onSubmit={(event) => {
          event.preventDefault();
          const equals = words.slice(0, words.findLastIndex((word) => word !== "") + 1);
          go({ ...at, index: name, equals });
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
      {isAsked && <Matches at={at} answer={answer} />}
    </Card>
  );
}

function Matches({ at, answer }: { at: ConsoleAddress; answer: Answer<KeyPage> }) {
  const { rows, hasMore, advice } = answer.value ?? {};
  return (
    <>
      {rows?.length === 0 && !answer.isPrevious && <p class="hint">No value matches. {advice}</p>}
      {rows?.[0] && <Rows rows={rows} at={at} />}
      {hasMore && <p class="hint">These are the first ones. “coterie query” prints all.</p>}
    </>
  );
}
