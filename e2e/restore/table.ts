import { formatTable } from '@tradewind/cli/table.ts';
import type { Outcome } from './case.ts';

const HEADS = [
  'CASE',
  'ORDERS',
  'NOTICED (S)',
  'EVENTS BACK',
  'EMPTIED',
  'COMPENSATED',
  'ORDERS LOST',
  'CHARGES LOST',
  'RECOVER (S)',
];

export function formatOutcomes(outcomes: Outcome[]): string {
  const seconds = (ms: number | undefined) => (ms === undefined ? '-' : (ms / 1_000).toFixed(1));
  const rows = outcomes.map(
    ({ name, orders, noticedMs, recovered, emptied, compensated, lostOrders, lostCharges, recoverMs }) =>
      [
        name,
        orders,
        seconds(noticedMs),
        recovered,
        emptied,
        compensated,
        lostOrders,
        lostCharges,
        seconds(recoverMs),
      ].map(String),
  );
  return formatTable(HEADS, rows);
}

export function formatVerdict({ problems }: Outcome): string {
  return `${problems.length === 0 ? 'passed' : ['FAILED', ...problems].join('\n  ')}\n`;
}

/** Begins the line of a case. @returns a function that adds a step to it, with the seconds since the beginning */
export function showSteps(name: string): (step: string) => void {
  const begun = performance.now();
  process.stdout.write(`${name}:`);
  return (step) => void process.stdout.write(`  ${Math.round((performance.now() - begun) / 1_000)} s ${step}`);
}
