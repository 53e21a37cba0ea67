import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { useSize } from "../../stage/drawing.tsx";
import type { Sample } from "../cluster-look.ts";
import { clockTime } from "../figures.ts";
import { Card, Dot } from "../parts.tsx";

export interface Line {
  readonly label: string;
  /** A CSS variable. */
  readonly colour: string;
  /** Undefined leaves a gap. */
  readonly at: (sample: Sample) => number | undefined;
}

interface Props {
  readonly title: string;
  readonly unit?: string;
  readonly lines: readonly Line[];
  readonly format: (value: number) => string;
  /** The possible distances between two lines of the grid. Default: decimal ones. */
  readonly steps?: number[];
  readonly samples: readonly Sample[];
  readonly spanMs: number;
}

const FONT = "11px system-ui, sans-serif";

const colour = (name: string): string => getComputedStyle(document.body).getPropertyValue(name);

export function isIncomplete({ nodes }: Sample): boolean {
  return nodes.length === 0 || nodes.some(({ traffic }) => traffic === undefined);
}

/** Lines over time. The legend has the newest values, or those under the pointer. */
export function Plot(props: Props) {
  const { title, unit, lines, format, samples, spanMs } = props;
  const [box, size] = useSize();
  const [pointed, setPointed] = useState<number>();
  const plot = useRef<uPlot | undefined>(undefined);
  const latest = useRef(props);
  latest.current = props;
  const looks = lines.map((line) => line.label + line.colour).join();
  useEffect(() => {
    if (size === undefined) return;
    const made = new uPlot(
      { ...size, ...optionsOf(() => latest.current, setPointed) },
      dataOf(latest.current),
      box.current!,
    );
    plot.current = made;
    return () => made.destroy();
  }, [size, looks]);
  useEffect(() => plot.current?.setData(dataOf(props)), [samples, spanMs]);

  const shown = samples.at(pointed ?? -1);
  return (
    <Card title={title} aside={shown && pointed !== undefined ? clockTime(shown.atMs) : unit}>
      <ul class="legend">
        {lines.map((line) => {
          const value = shown && line.at(shown);
          return (
            <li key={line.label}>
              <Dot colour={line.colour} />
              {line.label} <b>{value === undefined ? "–" : format(value)}</b>
            </li>
          );
        })}
      </ul>
      <div class="plot" ref={box} />
    </Card>
  );
}

function dataOf({ samples, lines }: Props): uPlot.AlignedData {
  return [
    samples.map(({ atMs }) => atMs),
    ...lines.map(({ at }) => samples.map((sample) => at(sample) ?? null)),
  ];
}

function optionsOf(
  props: () => Props,
  onPoint: (index: number | undefined) => void,
): Omit<uPlot.Options, "width" | "height"> {
  const { lines, format, steps } = props();
  const axis = { font: FONT, stroke: () => colour("--soft"), ticks: { show: false } };
  return {
    ms: 1,
    padding: [8, 6, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: "time" } },
    scales: {
      x: {
        range: () => {
          const endMs = props().samples.at(-1)?.atMs ?? Date.now();
          return [endMs - props().spanMs, endMs];
        },
      },
      y: { range: (_, __, highest) => [0, 1.1 * (highest || 1)] },
    },
    axes: [
      {
        ...axis,
        size: 22,
        space: 58,
        grid: { show: false },
        // A label at the right edge would be cut.
        values: (plot, times, _, __, stepMs) =>
          times.map((ms) =>
            plot.valToPos(ms, "x") > plot.bbox.width / uPlot.pxRatio - 22
              ? ""
              : clockTime(ms).slice(0, stepMs < 60_000 ? 8 : 5),
          ),
      },
      {
        ...axis,
        size: 60,
        space: 26,
        grid: { stroke: () => colour("--grid"), width: 1 },
        values: (_, values) => values.map(format),
        ...(steps && { incrs: steps }),
      },
    ],
    series: [
      {},
      ...lines.map((line): uPlot.Series => {
        const stroke = () => colour(line.colour);
        return {
          stroke,
          width: 1.75,
          points: { show: false, filter: lonePoints, size: 4, fill: stroke },
        };
      }),
    ],
    hooks: {
      drawAxes: [(plot) => drawEvents(plot, props().samples)],
      setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)],
    },
  };
}

/** A value between two gaps has no line, so it gets a dot. */
function lonePoints({ data }: uPlot, series: number): number[] {
  const has = (index: number): boolean => typeof data[series]![index] === "number";
  return [...data[0].keys()].filter((index) => has(index) && !has(index - 1) && !has(index + 1));
}

/** Shades the times for which figures are missing, and draws a dashed line at each restart. */
function drawEvents(plot: uPlot, samples: readonly Sample[]): void {
  const { ctx, bbox } = plot;
  const x = (ms: number): number => Math.round(plot.valToPos(ms, "x", true));
  ctx.save();
  ctx.beginPath();
  ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height);
  ctx.clip();
  ctx.beginPath();
  ctx.fillStyle = colour("--shade");
  for (const [index, sample] of samples.entries()) {
    const from = x((samples[index - 1] ?? sample).atMs);
    if (isIncomplete(sample)) ctx.fillRect(from, bbox.top, x(sample.atMs) - from, bbox.height);
    for (const { restartedAtMs } of sample.nodes) {
      if (restartedAtMs === undefined) continue;
      ctx.moveTo(x(restartedAtMs), bbox.top);
      ctx.lineTo(x(restartedAtMs), bbox.top + bbox.height);
    }
  }
  ctx.strokeStyle = colour("--soft");
  ctx.lineWidth = uPlot.pxRatio;
  ctx.setLineDash([3 * uPlot.pxRatio]);
  ctx.stroke();
  ctx.restore();
}
