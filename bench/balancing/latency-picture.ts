import type { Picture } from '../picture.ts';
import { failed, type Answer } from './load.ts';

export interface Series {
  side: string;
  event: string;
  /** The time of the event that the series is about. */
  at: number;
  answers: Answer[];
}

interface Dot {
  side: string;
  event: string;
  /** When the request began, in ms from the event. */
  at: number;
  ms: number;
  result: 'answered' | 'failed';
}

/** How many dots fit beside each other in a panel. */
const COLUMNS = 100;
/** How many dots fit above each other in one decade of latency. */
const ROWS = 12;

/** Leaves out dots that others cover: otherwise the picture takes megabytes. */
function visible(dots: Dot[]): Dot[] {
  const times = dots.map(({ at }) => at);
  const width = (Math.max(...times) - Math.min(...times)) / COLUMNS || 1;
  const seen = new Map<string, Dot>();
  for (const dot of dots) {
    const place = [dot.result, Math.round(dot.at / width), Math.round(Math.log10(dot.ms || 0.1) * ROWS)].join();
    if (!seen.has(place)) seen.set(place, dot);
  }
  return [...seen.values()];
}

/** Draws a dot for each request: when it began, relative to the event, and how long it took. */
export function latencyPicture(name: string, alt: string, series: Series[]): Picture {
  const values = series.flatMap(({ side, event, at, answers }) =>
    visible(
      answers.map((answer) => ({
        side,
        event,
        at: Math.round(answer.at - at),
        ms: Math.round(answer.ms * 10) / 10,
        result: failed(answer) ? 'failed' : 'answered',
      })),
    ),
  );
  return {
    name,
    alt,
    chart: {
      data: { values },
      mark: { type: 'point', filled: true, size: 14, opacity: 0.7 },
      width: 250,
      height: 130,
      encoding: {
        x: { field: 'at', type: 'quantitative', title: 'request sent, ms after the fault' },
        y: { field: 'ms', type: 'quantitative', title: 'latency, ms', scale: { type: 'log' } },
        color: {
          field: 'result',
          type: 'nominal',
          title: null,
          scale: { domain: ['answered', 'failed'], range: ['#0072b2', '#d55e00'] },
          legend: { orient: 'top' },
        },
        column: { field: 'side', type: 'nominal', title: null, sort: null },
        row: { field: 'event', type: 'nominal', title: null, sort: null },
      },
      resolve: { scale: { x: 'independent' } },
    },
  };
}
