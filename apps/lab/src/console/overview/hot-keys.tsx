import { groupByReason } from "@coterie/core";
import type { RankedLook, RankingLook, TopLook } from "../cluster-look.ts";
import { figure, percent } from "../figures.ts";
import { count } from "../news.ts";
import { Card, Link, Table } from "../parts.tsx";

export function HotKeys({ top }: { top: TopLook | string }) {
  if (typeof top === "string")
    return (
      <Card title="Hot keys">
        <p class="hint">They are not known: {top}</p>
      </Card>
    );
  return (
    <div class="columns two">
      <Ranking title="Most read" top={top} ranking={top.reads} />
      <Ranking title="Most written" top={top} ranking={top.writes} />
    </div>
  );
}

function Ranking({ title, top, ranking }: { title: string; top: TopLook; ranking: RankingLook }) {
  const { requests, entries, hidden, undercountMax } = ranking;
  return (
    <Card title={title} aside={`${count(requests, "request")} in ${Math.round(top.seconds)} s`}>
      {entries.length > 0 ? (
        <Table words={["key, group or partition"]} figures={["requests", "share"]}>
          {entries.map((entry) => (
            <tr key={JSON.stringify([entry.partition, entry.bucket, entry.group, entry.key])}>
              <td class="wide">
                <Subject entry={entry} />
              </td>
              <td class="figure">
                {entry.hot && <mark>hot</mark>} {figure(entry.requests)}
              </td>
              <td class="figure">
                <span class="share">
                  {percent(entry.share)}
                  <progress aria-label="Share" value={entry.share} />
                </span>
              </td>
            </tr>
          ))}
        </Table>
      ) : (
        <p class="hint">
          {requests === 0 ? "There were no requests." : "Nothing got 1 % of the requests."}
        </p>
      )}
      {undercountMax > 0 && entries.length > 0 && (
        <p class="hint">Counts of keys and groups may be up to {figure(undercountMax)} too low.</p>
      )}
      {hidden > 0 && (
        <p class="hint">
          Not shown: {count(hidden, "key or group", "keys or groups")} of buckets that you may not
          read.
        </p>
      )}
      {groupByReason(top.uncounted.map(({ id, reason }) => ({ node: id, reason }))).map(
        ({ node, reason }) => (
          <p class="hint" key={node}>
            Requests to {node} are missing: {reason}
          </p>
        ),
      )}
    </Card>
  );
}

function Subject({ entry: { bucket, group, key, partition } }: { entry: RankedLook }) {
  if (bucket === undefined) return <>partition {partition}</>;
  return (
    <Link to={{ tab: "Data", bucket, group, key }}>
      <span class="hint">{bucket} / </span>
      {group && `${group.text} / `}
      {key?.text}
    </Link>
  );
}
