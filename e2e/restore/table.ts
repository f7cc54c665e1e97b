import { formatTable } from '@tradewind/cli/table.ts';
import type { Outcome } from './case.ts';

const HEADS = ['CASE', 'ORDERS', 'NOTICED (S)', 'EVENTS RECOVERED', 'COMPENSATED', 'LOST FOR GOOD', 'RECOVER (S)'];

export function formatOutcomes(outcomes: Outcome[]): string {
  const seconds = (ms: number | undefined) => (ms === undefined ? '-' : (ms / 1_000).toFixed(1));
  const rows = outcomes.map(({ name, orders, noticedMs, recovered, compensated, lostForGood, recoverMs }) =>
    [name, orders, seconds(noticedMs), recovered, compensated, lostForGood, seconds(recoverMs)].map(String),
  );
  return formatTable(HEADS, rows);
}

export function formatProblems({ problems }: Outcome): string {
  return problems.length === 0 ? 'passed' : ['FAILED', ...problems].join('\n  ');
}
