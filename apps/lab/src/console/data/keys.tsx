import { useState } from "preact/hooks";
import { type ConsoleAddress, go } from "../address.ts";
import { pathOf, useAnswer } from "../ask.ts";
import type { KeyPage, KeyRow } from "../cluster-look.ts";
import { size } from "../figures.ts";
import { count } from "../news.ts";
import { Awaited, Card, Link, Table } from "../parts.tsx";

/** One page of a bucket, or of a group. */
export function Keys({ at }: { at: ConsoleAddress }) {
  const { bucket, group, prefix, pages = [] } = at;
  const path = pathOf("keys.json", { bucket, group, prefix, ...pages.at(-1) });
  const answer = useAnswer<KeyPage>(path);
  const { rows, hasMore = false } = answer.value ?? {};
  const next = (): void => {
    const { type, name } = rows!.at(-1)!;
    go({ ...at, pages: [...pages, type === "group" ? { afterGroup: name } : { after: name }] });
  };
  return (
    <Card title="Keys" aside={`in the order of their ${group ? "bytes" : "hashes"}`}>
      <Finder key={path} at={at} />
      <Awaited answer={answer} />
      {rows?.length === 0 && (
        <p class="hint">{prefix ? `No key begins with “${prefix}”.` : "There are no keys here."}</p>
      )}
      {rows?.[0] && (
        <Table words={["key", "value"]} figures={["size"]}>
          {rows.map((row) => (
            <Row key={row.type + row.name.base64} row={row} at={at} />
          ))}
        </Table>
      )}
      {(hasMore || pages.length > 0) && (
        <p class="fields">
          <button
            type="button"
            class="act"
            disabled={pages.length === 0}
            onClick={() => go({ ...at, pages: pages.slice(0, -1) })}
          >
            Previous
          </button>
          <span class="hint">Page {pages.length + 1}</span>
          <button type="button" class="act" disabled={!hasMore} onClick={next}>
            Next
          </button>
        </p>
      )}
    </Card>
  );
}

export function Row({ row, at }: { row: KeyRow; at: ConsoleAddress }) {
  return row.type === "group" ? (
    <tr>
      <td class="name">
        <Link to={{ ...at, group: row.name, pages: [] }}>{row.name.text} /</Link>
      </td>
      <td class="wide hint">
        a group with {row.hasMore && "over "}
        {count(row.keys, at.prefix ? "such key" : "key")}
      </td>
      <td />
    </tr>
  ) : (
    <tr>
      <td class="name">
        <Link to={{ ...at, key: row.name }}>
          {row.group && `${row.group.text} / `}
          {row.name.text}
        </Link>
      </td>
      <td class="wide">
        {row.siblings > 1 && <mark>{row.siblings} siblings</mark>} <code>{row.preview}</code>
      </td>
      <td class="figure">{size(row.bytes)}</td>
    </tr>
  );
}

function Finder({ at }: { at: ConsoleAddress }) {
  const [group, setGroup] = useState("");
  const [text, setText] = useState(at.prefix ?? "");
  const within = {
    tab: at.tab,
    bucket: at.bucket,
    group: at.group ?? (group ? { text: group } : undefined),
  };
  return (
    <form
      class="fields"
      onSubmit={(event) => {
        event.preventDefault();
        go(text === "" ? within : { ...within, key: { text } });
      }}
    >
      {at.group === undefined && (
        <input
          aria-label="Group"
          placeholder="group, if any"
          value={group}
          onInput={({ currentTarget }) => setGroup(currentTarget.value)}
        />
      )}
      <input
        aria-label="Key"
        placeholder="key or prefix"
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      <button type="submit" class="act">
        Open
      </button>
      <button type="button" class="act" onClick={() => go({ ...within, prefix: text })}>
        Search by prefix
      </button>
    </form>
  );
}
