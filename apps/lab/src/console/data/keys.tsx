import { useMutation } from "@tanstack/preact-query";
import { type ConsoleAddress, go, queryOf } from "../address.ts";
import { type Answer, useAnswer } from "../answer.ts";
import { ask } from "../ask.ts";
import type { KeyPage, KeyRow, Name } from "../cluster-look.ts";
import { clockTime, size } from "../figures.ts";
import { count } from "../news.ts";
import { Card, Link, Table, useDraft } from "../parts.tsx";

export function useKeyPage(path: string | undefined): Answer<KeyPage> {
  return useAnswer(path, { pauseMs: false });
}

/** One page of the keys of a bucket or a group, or of the groups of a bucket. */
export function Keys({ at }: { at: ConsoleAddress }) {
  const { bucket, group, prefix, groupPrefix, pages = [] } = at;
  const listing = queryOf({ bucket, group, prefix, groupPrefix });
  const answer = useKeyPage(`keys.json?${listing}&${pages.at(-1) ?? ""}`);
  const { rows, hasMore = false } = answer.value ?? {};
  const last = hasMore && !answer.isPrevious ? rows?.at(-1) : undefined;
  const next = last && queryOf({ after: last.name, afterGroup: groupOf(last) });
  const [thing, start] = groupPrefix === undefined ? ["key", prefix] : ["group", groupPrefix];
  const none = start ? `No ${thing} begins with “${start}”.` : `There are no ${thing}s here.`;
  const isPaged = hasMore || pages.length > 0;
  return (
    <Card
      title={thing === "key" ? "Keys" : "Groups"}
      aside="in the order of their bytes"
      answer={answer}
    >
      <Finder at={at} />
      <div class={isPaged ? "paged" : ""}>
        {rows?.length === 0 && !answer.isPrevious && (
          <p class="hint">{pages.length > 0 ? `There are no more ${thing}s.` : none}</p>
        )}
        {rows?.[0] && <Rows rows={rows} at={at} />}
      </div>
      {isPaged && (
        <p class="fields">
          <Turn to={pages.length > 0 ? { ...at, pages: pages.slice(0, -1) } : undefined}>
            Previous
          </Turn>
          <span class="hint">Page {pages.length + 1}</span>
          <Turn to={next ? { ...at, pages: [...pages, next] } : undefined}>Next</Turn>
        </p>
      )}
      {groupPrefix !== "" && <Counter key={listing} listing={listing} />}
    </Card>
  );
}

/** A button with the attribute `disabled` would lose the focus. */
function Turn({ to, children }: { to: ConsoleAddress | undefined; children: string }) {
  return (
    <button type="button" class="act" aria-disabled={!to} onClick={() => to && go(to)}>
      {children}
    </button>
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
        <Row key={queryOf({ group: groupOf(row), name: row.name })} row={row} at={at} />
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

/** A count reads all keys. So it waits for the visitor to ask, and says when that was. */
function Counter({ listing }: { listing: string }) {
  const { mutate, data, error, isPending, submittedAt } = useMutation({
    mutationFn: () => ask<number>(`count.json?${listing}`),
    networkMode: "always",
  });
  return (
    <div class="fields">
      <button type="button" class="act" onClick={() => mutate()}>
        Count the keys
      </button>
      {isPending && <span class="hint">Counting …</span>}
      {data !== undefined && <output>{count(data, "key")}</output>}
      {error && <p role="alert">{error.message}</p>}
      {submittedAt > 0 && !isPending && <span class="hint">at {clockTime(submittedAt)}</span>}
    </div>
  );
}

/** Enter searches by prefix. A key or a group with exactly that name is the first row then. */
function Finder({ at }: { at: ConsoleAddress }) {
  const [group, setGroup] = useDraft(at.group === undefined ? (at.groupPrefix ?? "") : "");
  const [text, setText] = useDraft(at.prefix ?? "");
  const groups = { tab: at.tab, bucket: at.bucket, groupPrefix: group };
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
        go(group !== "" && text === "" ? groups : { ...within, prefix: text || undefined });
      }}
    >
      <input
        aria-label="Key"
        placeholder="key or prefix"
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      {at.group === undefined && (
        <input
          aria-label="Group"
          placeholder="group or its prefix"
          value={group}
          onInput={({ currentTarget }) => setGroup(currentTarget.value)}
        />
      )}
      <button type="submit" class="act">
        Search by prefix
      </button>
      <button
        type="button"
        class="act"
        onClick={() => go({ ...within, key: text ? { text } : undefined })}
      >
        Open
      </button>
      {at.group === undefined && (
        <button type="button" class="act" onClick={() => go(groups)}>
          List groups
        </button>
      )}
    </form>
  );
}
