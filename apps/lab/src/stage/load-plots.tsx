import { type Experiment, TIMEOUT_MS } from "../world/experiment.ts";
import type { Counts, Load } from "../world/load.ts";

interface Props {
  readonly experiment: Experiment;
  readonly size: { readonly width: number; readonly height: number };
}

/** There is room for so many plots. The oldest ones give way. */
const PLOTS_MAX = 3;
/** In pixels: the room for the legend, for the title of a plot, and for the numbers of its axes. */
const ROOM = { legend: 50, title: 28, left: 36, below: 20 };
const ENDS = ["ok", "inDoubt", "refused"] as const;
const LEGEND: Readonly<Record<keyof Counts, string>> = {
  offered: "new writes",
  attempts: "attempts",
  ok: "succeeded",
  inDoubt: "in doubt",
  refused: "refused",
};

/** What the programs of each load sent and were told, second by second. All plots have the same scale. */
export function LoadPlots({ experiment, size }: Props) {
  const { load: settings, timeoutMs = TIMEOUT_MS } = experiment.settings;
  const loads = experiment.loads.slice(-PLOTS_MAX);
  const seconds = settings!.seconds + Math.ceil(timeoutMs / 1_000);
  const figures = loads.flatMap((load) =>
    load.seconds.flatMap(({ attempts, ok, inDoubt, refused }) => [
      attempts,
      ok + inDoubt + refused,
    ]),
  );
  const top = 100 * Math.ceil(Math.max(settings!.rate, ...figures) / 100);
  const height = (size.height - ROOM.legend) / Math.max(2, loads.length);
  return (
    <div class="loads">
      <ul>
        <li>In each second:</li>
        {Object.entries(LEGEND).map(([figure, label]) => (
          <li key={figure}>
            <i class={figure} /> {label}
          </li>
        ))}
      </ul>
      {loads.length === 0 && <p>No program writes yet.</p>}
      {loads.map((load) => (
        <Plot
          key={experiment.loads.indexOf(load)}
          {...{ experiment, load, seconds, top }}
          size={{ width: size.width, height }}
        />
      ))}
    </div>
  );
}

interface PlotProps extends Props {
  readonly load: Load;
  /** The ends of the two axes. */
  readonly seconds: number;
  readonly top: number;
}

function Plot({ experiment, load, seconds, top, size }: PlotProps) {
  const step = (size.width - ROOM.left) / seconds;
  const x = (second: number): number => ROOM.left + step * second;
  const y = (count: number): number =>
    ROOM.title + (size.height - ROOM.title - ROOM.below) * (1 - count / top);
  const line = (figure: keyof Counts): string =>
    load.seconds.map((counts, second) => `${x(second + 0.5)},${y(counts[figure])}`).join(" ");
  const title =
    load.naiveAttempts === 0 ? "With the SDK" : `Naive, up to ${load.naiveAttempts} attempts`;
  const sum = `${load.total("ok")} of ${load.total("offered")} succeeded`;
  const pause = pauseOf(experiment, load);
  return (
    <svg {...size} role="img" aria-label={`${title}: ${sum}`}>
      <text y={ROOM.title - 10}>
        <tspan class="title">{title}:</tspan> {sum}
      </text>
      {pause !== undefined && (
        <g class="pause">
          <rect
            x={x(pause.from)}
            y={y(top)}
            width={step * (pause.to - pause.from)}
            height={y(0) - y(top)}
          />
          <text x={x(pause.from) - 4} y={y(top) + 15}>
            pause
          </text>
        </g>
      )}
      {[0, top / 2, top].map((count) => (
        <g key={count} class="level">
          <line x1={x(0)} x2={x(seconds)} y1={y(count)} y2={y(count)} />
          <text x={x(0) - 6} y={y(count) + 4}>
            {count}
          </text>
        </g>
      ))}
      {[...Array(seconds).keys()]
        .filter((second) => second > 0 && second % 2 === 0)
        .map((second) => (
          <text key={second} class="second" x={x(second)} y={y(0) + 15}>
            {`${second} s`}
          </text>
        ))}
      {load.seconds.flatMap((counts, second) =>
        ENDS.map((end, index) => (
          <rect
            key={`${second} ${end}`}
            class={end}
            x={x(second + 0.1)}
            y={y(ENDS.slice(0, index + 1).reduce((below, each) => below + counts[each], 0))}
            width={0.8 * step}
            height={y(0) - y(counts[end])}
          />
        )),
      )}
      <polyline class="offered" points={line("offered")} />
      <polyline class="attempts" points={line("attempts")} />
    </svg>
  );
}

/** When the machines stood still during a load, in seconds since it began. */
function pauseOf(experiment: Experiment, load: Load): { from: number; to: number } | undefined {
  if (load.beganMs === undefined) return undefined;
  const beganMs = experiment.elapsedAt(load.beganMs);
  const secondOf = (type: "pause" | "resume"): number => {
    const done = experiment.timeline.find(({ atMs, act }) => act.type === type && atMs >= beganMs);
    return ((done?.atMs ?? experiment.elapsedMs) - beganMs) / 1_000;
  };
  const [from, to] = [secondOf("pause"), secondOf("resume")];
  return from < to ? { from, to } : undefined;
}
