import { groupByReason } from "@coterie/core";
import { useEffect } from "preact/hooks";
import { list } from "../words.ts";
import type { Answer } from "./answer.ts";
import type { ClusterLook } from "./cluster-look.ts";
import { cluster } from "./console.ts";
import { clockTime, figure } from "./figures.ts";
import { count, grouped, type News, nameOfChange, problemsOf, remarksOn } from "./news.ts";
import { Card, Failure } from "./parts.tsx";

/** The headline counts more nodes than these. */
const NAMED_MAX = 4;

/** What needs attention. It stands above every tab. */
export function Health({ look, answer }: { look: ClusterLook; answer: Answer<unknown> }) {
  const isOld = answer.failure !== undefined;
  const ofCluster = problemsOf(look);
  const ofConsumers = look.consumers?.problems ?? [];
  const [outage, ...outages] = look.outages;
  const isIll = outage !== undefined || ofCluster.length + ofConsumers.length > 0;
  const plain = (text: string): News => ({ node: undefined, text });
  const told = [
    ...outages.map((text) => plain(`${text}.`)),
    ...ofCluster,
    ...ofConsumers.map(plain),
    ...remarksOn(look),
  ];
  const title = isOld
    ? "No news from the cluster"
    : (outage ?? headline(look, ofCluster, ofConsumers.length, told.length > 0));
  useEffect(() => {
    document.title = `${title} – Coterie`;
  }, [title]);
  return (
    <article class={isOld || isIll ? "health ill" : told.length > 0 ? "health unusual" : "health"}>
      <div class="bar">
        <h1>{title}</h1>
        <span class="hint">as of {clockTime(answer.atMs)}</span>
      </div>
      <Failure answer={answer} />
      {!isOld && <Details look={look} told={told} />}
    </article>
  );
}

function Details({ look, told }: { look: ClusterLook; told: readonly News[] }) {
  return (
    <>
      {told.length > 0 && (
        <ul class="news" aria-live="polite">
          {grouped(told).map((problem) => (
            <Told key={`${problem.node} ${problem.text}`} news={problem} />
          ))}
        </ul>
      )}
      {look.advice.length > 0 && (
        <section class="advice" aria-label="What to do">
          {look.advice.join("\n")}
        </section>
      )}
      {look.nodes.length > 1 &&
        look.survival?.map((sentence) => (
          <p class="hint" key={sentence}>
            {sentence}
          </p>
        ))}
      <Progress look={look} />
    </>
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
function Progress({ look: { ring, repairs } }: { look: ClusterLook }) {
  const { change, blockers } = ring;
  const running = repairs.filter(({ isRunning }) => isRunning);
  const sum = (name: "comparisons" | "compared" | "failed"): number =>
    running.reduce((total, each) => total + each[name], 0);
  const done = sum("compared") + sum("failed");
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
      {running.length > 0 && (
        <section>
          <h2>Replicas are being compared</h2>
          <progress aria-label="Compared" value={done} max={Math.max(1, sum("comparisons"))} />
          <p class="hint">
            The repair runs on {list(running.map(({ node }) => node))}.{" "}
            {sum("comparisons") > 0 &&
              `${figure(done)} of ${count(sum("comparisons"), "comparison")} are done, and ${figure(sum("failed"))} of them have failed.`}
          </p>
        </section>
      )}
    </>
  );
}
