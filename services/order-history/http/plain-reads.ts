import { Counter } from 'prom-client';
import { part } from 'tradewind';

const outcomes = ['settled', 'current', 'waited', 'folded', 'unchecked'] as const;
export type PlainReadOutcome = (typeof outcomes)[number];

/** The part that counts the reads of an order without `minVersion`. */
export const plainReads = part({
  create({ runtime }) {
    const reads = new Counter({
      name: 'tradewind_history_plain_reads_total',
      help: "Reads of an order without minVersion: its view was settled, was current, was waited for, was too far behind so that orders' events were folded for the answer, or stayed unchecked since orders did not tell.",
      labelNames: ['outcome'],
      registers: [runtime.metrics],
    });
    for (const outcome of outcomes) reads.inc({ outcome }, 0);
    return { value: (outcome: PlainReadOutcome) => reads.inc({ outcome }) };
  },
});
