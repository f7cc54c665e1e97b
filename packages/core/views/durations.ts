import { TracedHistogram } from '@tradewind/chassis/traced-histogram.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { Registry } from 'prom-client';
import { z } from 'zod';
import type { AnyRow, View } from './declared-view.ts';
import type { Folded } from './fold/changes.ts';
import { unwrapped } from './indexes/kinds.ts';

const DEFAULT_BUCKETS = [0.1, 0.5, 1, 5, 10, 30, 60, 300, 900, 3_600, 21_600, 86_400];

/** Returns the record that has last changed a row in a commit. */
export type FindRecord = (key: string) => LogRecord | undefined;

/**
 * Creates the histograms of a view's `durations`.
 * @returns the function that observes the rows of a commit. A row counts in the commit in which it gets its second time.
 */
export function measureDurations(
  { durations, row }: Pick<View, 'durations' | 'row'>,
  registry: Registry,
): (rows: Folded['rows'], findRecord: FindRecord) => void {
  const observers = Object.entries(durations).map(([name, { from, to, by, help, buckets = DEFAULT_BUCKETS }]) => {
    const labelNames = by === undefined ? [] : [by];
    const texts = { name, help: help ?? `Seconds from ${from} to ${to}.` };
    const histogram = new TracedHistogram({ ...texts, labelNames, buckets: [...buckets] }, registry);
    const labelsOf = (value: unknown) => (by === undefined ? {} : { [by]: typeof value === 'string' ? value : '' });
    const field = by === undefined ? undefined : unwrapped(row.shape[by]);
    // Each series starts at 0, so that Prometheus sees its first row as an increase.
    for (const value of field instanceof z.ZodEnum ? field.options : ['']) histogram.zero(labelsOf(value));
    const msOf = (fields: AnyRow) => Date.parse(String(fields[to])) - Date.parse(String(fields[from]));
    // Most rows lack a time, which their text shows without being parsed.
    const hasBoth = (text = '') =>
      text.includes(`"${from}":"`) && text.includes(`"${to}":"`) && !Number.isNaN(msOf(parse(text)));
    return ({ key, before, after }: Folded['rows'][number], findRecord: FindRecord) => {
      if (!hasBoth(after) || hasBoth(before)) return;
      const fields = parse(after);
      const seconds = Math.max(0, msOf(fields)) / 1_000;
      histogram.observe(labelsOf(by && fields[by]), seconds, findRecord(key)?.envelope.traceparent);
    };
  });
  return (rows, findRecord) => {
    for (const observe of observers) for (const change of rows) observe(change, findRecord);
  };
}

function parse(text = '{}'): AnyRow {
  return JSON.parse(text) as AnyRow;
}
