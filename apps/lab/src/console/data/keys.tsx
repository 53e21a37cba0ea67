import { useState } from "preact/hooks";
import { type ConsoleAddress, go } from "../address.ts";
import { pathOf, useAnswer } from "../ask.ts";
import type { KeyPage, KeyRow, Name } from "../cluster-look.ts";
import { size } from "../figures.ts";
import { count } from "../news.ts";
import { Awaited, Card, Link, Table } from "../parts.tsx";

/** One page of the keys of a bucket or a group, or of the groups of a bucket. */
export function Keys({ at }: { at: ConsoleAddress }) {
  const { bucket, group, prefix, groupPrefix, pages = [] } = at;
  const listing = { bucket, group, prefix, groupPrefix };
  const path = pathOf("keys.json", { ...listing, ...pages.at(-1) });
  const answer = useAnswer<KeyPage>(path);
  const { rows, hasMore = false } = answer.value ?? {};
  const next = (): void => {
    const last = rows!.at(-1)!;
    go({ ...at, pages: [...pages, { after: last.name, afterGroup: groupOf(last) }] });
  };
  const [thing, start] = groupPrefix === undefined ? ["key", prefix] : ["group", groupPrefix];
  const countPath = pathOf("count.json", listing);
  return (
    <Card title={thing === "key" ? "Keys" : "Groups"} aside="in the order of their bytes">
      <Finder key={path} at={at} />
      <Awaited answer={answer} />
      {rows?.length === 0 && (
        <p class="hint">
          {start ? `No ${thing} begins with “${start}”.` : `There are no ${thing}s here.`}
        </p>
      )}
      {rows?.[0] && <Rows rows={rows} at={at} />}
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
      <Counter key={countPath} path={countPath} />
    </Card>
  );
}

function groupOf(row: KeyRow): Name | undefined {
  return row.type === "key" ? row.group : undefined;
}

/** The rows are all keys, or all groups. */
export function Rows({ rows, at }: { rows: readonly KeyRow[]; at: ConsoleAddress }) {
  const hasKeys = rows[0]?.type === "key";
  return (
    <Table words={hasKeys ? ["key", "value"] : ["group"]} figures={hasKeys ? ["size"] : []}>
      {rows.map((row) => (
        <Row key={`${groupOf(row)?.base64} ${row.name.base64}`} row={row} at={at} />
      ))}
    </Table>
  );
}

function Row({ row, at }: { row: KeyRow; at: ConsoleAddress }) {
  const { tab, bucket } = at;
  return row.type === "group" ? (
    <tr>
      <td class="name">
        <Link to={{ tab, bucket, group: row.name }}>{row.name.text}</Link>
      </td>
    </tr>
  ) : (
    <tr>
      <td class="name">
        <Link to={{ ...(row.group ? { tab, bucket, group: row.group } : at), key: row.name }}>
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

/** A count reads all keys, so it waits for the visitor to ask. */
function Counter({ path }: { path: string }) {
  const [presses, setPresses] = useState(0);
  return (
    <div class="fields">
      <button type="button" class="act" onClick={() => setPresses(presses + 1)}>
        Count the keys
      </button>
      {presses > 0 && <Counted key={presses} path={path} />}
    </div>
  );
}

function Counted({ path }: { path: string }) {
  const answer = useAnswer<number>(path);
  if (answer.value === undefined) return <Awaited answer={answer} />;
  return <output>{count(answer.value, "key")}</output>;
}

function Finder({ at }: { at: ConsoleAddress }) {
  const [group, setGroup] = useState(at.groupPrefix ?? "");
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
          placeholder="group or its prefix"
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
      {at.group === undefined && (
        <button
          type="button"
          class="act"
          onClick={() => go({ tab: at.tab, bucket: at.bucket, groupPrefix: group })}
        >
          List groups
        </button>
      )}
    </form>
  );
}
