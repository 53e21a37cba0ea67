import { useMemo, useState } from "preact/hooks";
import { list } from "../../words.ts";
import type { ClusterLook, Sample } from "../cluster-look.ts";
import { cluster } from "../console.ts";
import { clockTime, figure, latency, size } from "../figures.ts";
import { CROWD } from "../news.ts";
import { colourOf } from "../parts.tsx";
import { isIncomplete, type Line, Plot } from "./plot.tsx";

const MINUTE_MS = 60_000;
const RESTARTS_NAMED = 5;
const BINARY_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);
const WHOLE_STEPS = Array.from({ length: 12 }, (_, power) =>
  [1, 2, 5].map((step) => step * 10 ** power),
).flat();

const rate = (label: "reads" | "writes" | "failed" | "rejected", colour: string): Line => ({
  label,
  colour,
  at: ({ traffic }) => traffic?.[label],
});

const percentiles = (kind: "readMs" | "writeMs"): Line[] =>
  (["p50", "p95", "p99"] as const).map((label) => ({
    label,
    colour: `--${label}`,
    at: ({ traffic }) => traffic?.[kind]?.[label],
  }));

/** In place of a line for each node of a crowd. */
const spread = (name: "hints" | "diskBytes"): Line[] =>
  [
    { label: "median node", colour: "--p50", rank: 0.5 },
    { label: "highest", colour: "--p99", rank: 1 },
  ].map(({ rank, ...line }) => ({
    ...line,
    at: ({ nodes }) => {
      const values = nodes.flatMap((node) => node[name] ?? []).sort((a, b) => a - b);
      return values[Math.floor(rank * (values.length - 1))];
    },
  }));

/** The last minutes of the cluster, or of one `node`. */
export function Plots({ look, node }: { look: ClusterLook; node?: string }) {
  const [minutes, setMinutes] = useState(15);
  const all = cluster.samples.value;
  const endMs = all.at(-1)?.atMs ?? 0;
  // A short history fills the plots.
  const spanMs = Math.max(MINUTE_MS, Math.min(minutes * MINUTE_MS, endMs - (all[0]?.atMs ?? 0)));
  const samples = useMemo(
    () =>
      all
        .filter(({ atMs }) => atMs >= endMs - spanMs)
        .map((sample) => (node === undefined ? sample : onlyOf(node, sample))),
    [all, spanMs, node],
  );
  const ofNodes = (name: "hints" | "diskBytes"): Line[] =>
    node === undefined && look.nodes.length > CROWD
      ? spread(name)
      : (node === undefined ? look.nodes.map(({ id }) => id) : [node]).map((id) => ({
          label: id,
          colour: colourOf(look, id),
          at: ({ nodes }) => nodes.find((each) => each.id === id)?.[name],
        }));
  const time = { samples, spanMs };
  return (
    <section aria-label="Plots">
      <div class="bar">
        <Events subject={node ?? "All nodes"} samples={samples} />
        <span class="choice">
          {[1, 5, 15].map((each) => (
            <button
              type="button"
              key={each}
              aria-pressed={each === minutes}
              onClick={() => setMinutes(each)}
            >
              {each} min
            </button>
          ))}
        </span>
      </div>
      <div class="columns three">
        <Plot
          {...time}
          title="Requests"
          unit="per second"
          format={figure}
          lines={[rate("reads", "--accent"), rate("writes", "--ink")]}
        />
        <Plot {...time} title="Read latency" format={latency} lines={percentiles("readMs")} />
        <Plot {...time} title="Write latency" format={latency} lines={percentiles("writeMs")} />
        <Plot
          {...time}
          title="Errors"
          unit="per second"
          format={figure}
          lines={[rate("failed", "--bad"), rate("rejected", "--soft")]}
        />
        <Plot
          {...time}
          title="Hints"
          unit="writes kept for other nodes"
          format={figure}
          steps={WHOLE_STEPS}
          lines={ofNodes("hints")}
        />
        <Plot
          {...time}
          title="Disk"
          unit="size of the files"
          format={size}
          steps={BINARY_STEPS}
          lines={ofNodes("diskBytes")}
        />
      </div>
    </section>
  );
}

function onlyOf(node: string, sample: Sample): Sample {
  const nodes = sample.nodes.filter(({ id }) => id === node);
  return { ...sample, nodes, traffic: nodes[0]?.traffic };
}

/** Explains the shades and dashed lines. */
function Events({ subject, samples }: { subject: string; samples: readonly Sample[] }) {
  const nodes = samples.flatMap((sample) => sample.nodes);
  const missing = [
    ...new Set(nodes.filter(({ traffic }) => traffic === undefined).map(({ id }) => id)),
  ];
  const restarts = nodes.flatMap(({ id, restartedAtMs }) =>
    restartedAtMs === undefined ? [] : `${id} restarted at ${clockTime(restartedAtMs)}`,
  );
  return (
    <p class="hint events">
      <span>
        {samples[0]
          ? `${subject} since ${clockTime(samples[0].atMs)}`
          : "The first figures come in a moment."}
      </span>
      {samples.some(isIncomplete) && (
        <span>
          <i class="shade" />
          no request counts from {missing.length > 0 ? list(missing) : "any node"}
        </span>
      )}
      {restarts.slice(-RESTARTS_NAMED).map((text) => (
        <span key={text}>
          <i class="dashes" />
          {text}
        </span>
      ))}
    </p>
  );
}
