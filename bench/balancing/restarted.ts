import { setTimeout as sleep } from 'node:timers/promises';
import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Benchmark } from '../benchmark.ts';
import { failed } from './load.ts';
import { add, compare, type Found } from './rows.ts';
import { findSides, withScratch } from './sides.ts';
import { anonymous, replace, untilActive, withStanding, type Standing } from './standing.ts';

const FULL = { requests: 50_000, perSecond: 1_000 };
const SHORT = { requests: 3_000, perSecond: 500 };

/** Measures what clients notice when all replicas are restarted under load, one after the other. */
export const restarted: Benchmark = ({ short, say }) =>
  withScratch(async ({ folder }) => {
    const { requests, perSecond } = short ? SHORT : FULL;
    const behaviour = { workers: 1_000, serviceMs: 5 };
    const lost: Found = new Map();
    const p99: Found = new Map();
    for (const [name, start] of findSides(say))
      await withStanding([{ name, start, folder, behaviour }], async ([side]) => {
        if (!side) return;
        const load = side.clients.sendAtRate(perSecond, (1_000 * requests) / perSecond, anonymous);
        await Promise.all([load, restartAll(side)]);
        const answers = await load;
        add(lost, name, answers.filter(failed).length);
        add(
          p99,
          name,
          percentile(
            answers.map(({ ms }) => ms),
            0.99,
          ),
        );
      });
    const during = `all three restarted during ${requests.toLocaleString('en')} requests`;
    return {
      title: 'A rolling restart',
      method: method(perSecond),
      runs: 1,
      rows: [
        ...compare({ what: `${during}: failed`, unit: 'requests', better: 'lower', goal: { atMost: 0 } }, lost),
        ...compare({ what: `${during}: p99`, unit: 'ms', better: 'lower' }, p99),
      ],
      limits:
        'Nothing here: a replica that drains says so to probes, and closes each connection after its next answer.',
    };
  });

async function restartAll(side: Standing): Promise<void> {
  for (const replica of side.replicas) {
    await sleep(500);
    await replace(side, replica, 'SIGTERM');
    await untilActive(side, side.replicas.length);
  }
}

const method = (perSecond: number) =>
  `${perSecond.toLocaleString('en')} GETs a second by clients that do not try again, while one replica after the other gets SIGTERM: for a second it is unready and answers ` +
  'all the same, then it closes. The next one follows when its successor has its share.';
