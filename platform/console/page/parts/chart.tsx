import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import type { ChartProps } from '../extension.d.ts';

/** The number of seconds that a chart shows, which is also the number of points that it keeps. */
const KEPT = 300;
const NARROWEST_S = 30;
const HEIGHT = 200;
const STROKES = [{ color: '--good' }, { color: '--busy', dash: [5, 4] }, { color: '--quiet', dash: [2, 3] }];

export function Chart({ label, series, point }: ChartProps) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const data = useRef<[number[], ...number[][]]>([[], ...series.map(() => [])]);

  useEffect(() => {
    if (!box.current) return;
    const element = box.current;
    plot.current = new uPlot(options(element.clientWidth, series), data.current, element);
    const resize = new ResizeObserver(() => plot.current?.setSize({ width: element.clientWidth, height: HEIGHT }));
    resize.observe(element);
    return () => {
      resize.disconnect();
      plot.current?.destroy();
    };
  }, []);

  useEffect(() => {
    if (!point) return;
    const values = [point.at / 1_000, ...point.values];
    data.current.forEach((column, index) => {
      column.push(values[index] ?? 0);
      if (column.length > KEPT) column.shift();
    });
    plot.current?.setData(data.current);
  }, [point?.at]);

  return <div class="chart" ref={box} role="img" aria-label={label} />;
}

/** Returns a chart's time range in epoch seconds. A chart without points ends now. */
function timeRange(first: number | null, last: number | null): [number, number] {
  const end = last ?? Date.now() / 1000;
  return [Math.min(end - NARROWEST_S, Math.max(first ?? end, end - KEPT)), end];
}

function options(width: number, series: string[]): uPlot.Options {
  const color = (name: string) => () => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
  const axis = { stroke: color('--quiet'), grid: { stroke: color('--line'), width: 1 }, ticks: { show: false } };
  return {
    width,
    height: HEIGHT,
    legend: { show: series.length > 1, live: false },
    cursor: { show: false },
    padding: [8, 32, 0, 0],
    scales: {
      x: { range: (plot) => timeRange(plot.data[0][0] ?? null, plot.data[0][plot.data[0].length - 1] ?? null) },
      y: { range: (_plot, _min, max) => [0, Math.max(5, max * 1.1)] },
    },
    axes: [
      {
        ...axis,
        size: 30,
        space: 90,
        values: (_plot, ticks) => ticks.map((tick) => new Date(tick * 1000).toLocaleTimeString()),
      },
      { ...axis, size: 46 },
    ],
    series: [
      {},
      ...series.map((label, at) => {
        const { color: name = '--bad', dash = [] } = STROKES[at] ?? {};
        return { label, stroke: color(name), width: 2, dash, points: { show: false } };
      }),
    ],
  };
}
