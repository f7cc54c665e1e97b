import { registerTallied } from '@tradewind/chassis/tallied-metrics.ts';
import type { Registry } from 'prom-client';

export function countCommits(metrics: Registry) {
  const help = 'Commits that several steps of a saga have shared: committed, or refused and then made step by step.';
  const tallyOf = registerTallied('counter', { name: 'shared_commits_total', help, labelNames: ['outcome'] }, metrics);
  const tallies = { committed: tallyOf({ outcome: 'committed' }), refused: tallyOf({ outcome: 'refused' }) };
  return { ended: (outcome: keyof typeof tallies) => void (tallies[outcome].value += 1) };
}
