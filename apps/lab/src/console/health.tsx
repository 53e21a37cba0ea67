import { groupByReason } from "@coterie/core";
import { useEffect } from "preact/hooks";
import { list } from "../words.ts";
import type { ClusterLook } from "./cluster-look.ts";
import { cluster } from "./console.ts";
import { count, grouped, type News, nameOfChange, problemsOf, remarksOn } from "./news.ts";
import { Card } from "./parts.tsx";

/** The headline counts more nodes than these. */
const NAMED_MAX = 4;

/** What needs attention. It stands above every tab. */
export function Health({ look, failure }: { look: ClusterLook; failure: string }) {
  const isOld = failure !== "";
  const ofCluster = problemsOf(look);
  const ofConsumers = (look.consumers?.problems ?? []).map((text) => ({ node: undefined, text }));
  const problems = isOld ? [] : [...ofCluster, ...ofConsumers];
  const told = isOld ? [] : [...problems, ...remarksOn(look)];
  const title = isOld
    ? "No news from the cluster"
    : headline(look, ofCluster, ofConsumers.length, told.length > 0);
  useEffect(() => {
    document.title = `${title} – Coterie`;
  }, [title]);
  return (
    <article class={isOld || problems.length > 0 ? "health ill" : "health"}>
      <h1>{title}</h1>
      {isOld && <p role="status">The picture shows what was seen last. {failure}</p>}
      {told.length > 0 && (
        <ul class="news" aria-live="polite">
          {grouped(told).map((problem) => (
            <Told key={`${problem.node} ${problem.text}`} news={problem} />
          ))}
        </ul>
      )}
      {!isOld &&
        look.nodes.length > 1 &&
        look.survival?.map((sentence) => (
          <p class="hint" key={sentence}>
            {sentence}
          </p>
        ))}
      <Progress look={look} />
    </article>
  );
}

export function Changes() {
  return (
    <Card title="What has changed" aside="since this page was opened">
      {cluster.news.value.length === 0 && <p class="hint">Nothing so far.</p>}
      <ol class="news">
        {cluster.news.value.map((news) => (
          <li key={news.number}>
            <time>{news.at.toLocaleTimeString("en-GB")}</time>{" "}
            {news.node !== undefined && <b>{news.node}</b>} {news.text}.
          </li>
        ))}
      </ol>
    </Card>
  );
}

function headline(
  { nodes: { length: nodes }, atCapacity }: ClusterLook,
  problems: readonly News[],
  consumers: number,
  hasNews: boolean,
): string {
  const ill = [...new Set(problems.map(({ node }) => node ?? "The ring"))];
  if (ill.length === 0 && consumers > 0)
    return consumers === 1 ? "A consumer needs attention" : "Consumers need attention";
  if (ill.length === 0 && atCapacity) return "Clients want more than the nodes can do";
  if (ill.length === 0 && hasNews) return "No node needs attention";
  if (ill.length === 0) return nodes === 1 ? "The node is well" : `All ${nodes} nodes are well`;
  if (ill.length > NAMED_MAX && !ill.includes("The ring"))
    return `${ill.length} of ${nodes} nodes need attention`;
  return `${list(ill)} ${ill.length === 1 ? "needs" : "need"} attention`;
}

function Told({ news: { node, text } }: { news: News }) {
  return (
    <li>
      {node !== undefined && <b>{node}</b>} {text}
    </li>
  );
}

/** Work that takes long: a ring change, and a repair that somebody has ordered. */
function Progress({ look: { ring, repair } }: { look: ClusterLook }) {
  const { change, blockers } = ring;
  return (
    <>
      {change !== undefined && (
        <section>
          <h2>
            {nameOfChange(change)}
            {change.isPaused && ", paused"}
            {change.isAborting && ", being cancelled"}
          </h2>
          <progress aria-label="Copied" value={change.copied} max={Math.max(1, change.toCopy)} />
          <p class="hint">
            {change.copied.toLocaleString("en")} of {count(change.toCopy, "copy", "copies")} of
            partitions are complete.
          </p>
        </section>
      )}
      {blockers.length > 0 && (
        <ul class="news">
          {groupByReason(blockers).map(({ node, reason }) => (
            <li key={`${node} ${reason}`}>
              waits for <b>{node}</b>: {reason}
            </li>
          ))}
        </ul>
      )}
      {repair !== undefined && (
        <section>
          <h2>Replicas are being compared</h2>
          <progress
            aria-label="Compared"
            value={repair.compared}
            max={Math.max(1, repair.comparisons)}
          />
        </section>
      )}
    </>
  );
}
