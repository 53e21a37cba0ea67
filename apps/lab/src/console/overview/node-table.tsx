import type { ClusterLook } from "../cluster-look.ts";
import { cluster } from "../console.ts";
import { duration, figure, percent, size } from "../figures.ts";
import { illFirst, stateOf } from "../news.ts";
import { Card, colourOf, Dot, Link, Table } from "../parts.tsx";

export function NodeTable({ look }: { look: ClusterLook }) {
  const sampled = cluster.samples.value.at(-1)?.nodes;
  const hasCells = look.nodes.some(({ cell }) => cell);
  return (
    <Card title="Nodes">
      <Table
        words={hasCells ? ["node", "cell", "state"] : ["node", "state"]}
        figures={["share", "requests/s", "rows", "files", "free", "up for"]}
      >
        {illFirst(look).map((node) => {
          const {
            id,
            cell,
            avoided,
            share,
            isAnswering,
            rows,
            diskBytes,
            diskFreeBytes,
            uptimeMs,
          } = node;
          const state = stateOf(node);
          const traffic = sampled?.find((each) => each.id === id)?.traffic;
          return (
            <tr key={id}>
              <td>
                <Dot colour={colourOf(look, id)} />
                <Link to={{ tab: "Nodes", node: id }}>{id}</Link>
              </td>
              {hasCells && <td>{cell ?? "–"}</td>}
              <td class={state === "alive" ? "" : "bad"}>
                {avoided ? `${state}, avoided` : state}
              </td>
              <td class="figure">{percent(share)}</td>
              <td class="figure">{traffic ? figure(traffic.reads + traffic.writes) : "–"}</td>
              <td class="figure">{isAnswering ? figure(rows) : "–"}</td>
              <td class="figure">{isAnswering ? size(diskBytes) : "–"}</td>
              <td class="figure">{diskFreeBytes === undefined ? "–" : size(diskFreeBytes)}</td>
              <td class="figure">{isAnswering ? duration(uptimeMs) : "–"}</td>
            </tr>
          );
        })}
      </Table>
    </Card>
  );
}
