import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Benchmark } from '../benchmark.ts';
import { latencyPicture, type Series } from './latency-picture.ts';
import { now } from './load.ts';
import { add, compare, type Found } from './rows.ts';
import { findSides, withScratch } from './sides.ts';
import { anonymous, withStanding } from './standing.ts';

const FULL = { runs: 5, forMs: 5_000 };
const SHORT = { runs: 1, forMs: 500 };
const PER_SECOND = 400;
const NORMAL_MS = 5;

/** Measures the latency when one of three replicas becomes ten times slower. */
export const slow: Benchmark = ({ short, say }) =>
  withScratch(({ folder }) => {
    const { runs, forMs } = short ? SHORT : FULL;
    const behaviour = { workers: 1_000, serviceMs: NORMAL_MS };
    const sides = [...findSides(say)].map(([name, start]) => ({
      name,
      start,
      folder,
      behaviour,
      balancing: 'least-connections' as const,
    }));
    return withStanding(sides, async (standing) => {
      const p99: Found = new Map();
      const p50: Found = new Map();
      let series: Series[] = [];
      for (let run = 0; run < runs; run += 1) {
        series = [];
        for (const { name, replicas, clients } of standing) {
          const replica = replicas[run % replicas.length];
          replica?.change({ serviceMs: 10 * NORMAL_MS });
          const at = now();
          const answers = await clients.sendAtRate(PER_SECOND, forMs, anonymous);
          replica?.change({ serviceMs: NORMAL_MS });
          const times = answers.map(({ ms }) => ms);
          add(p99, name, percentile(times, 0.99));
          add(p50, name, percentile(times, 0.5));
          series.push({ side: name, event: 'ten times slower', at, answers });
        }
      }
      return {
        title: 'A replica is slow',
        method,
        runs,
        rows: [
          ...compare(
            { what: 'one of three ten times slower: p99', unit: 'ms', better: 'lower', goal: { ratio: 0.91 } },
            p99,
          ),
          ...compare({ what: 'one of three ten times slower: p50', unit: 'ms', better: 'lower' }, p50),
        ],
        pictures: [
          latencyPicture(
            'balancing-slow',
            'Latency of each request from the moment when one of three replicas becomes ten times slower',
            series,
          ),
        ],
        limits,
      };
    });
  });

const method =
  `Three replicas answer within ${NORMAL_MS} ms. At the beginning of each run one of them begins to take ${10 * NORMAL_MS} ms, and gets well at its end; ${PER_SECOND} requests/s, ` +
  'the first ones included. All choose the replica with the fewest requests in flight (`BALANCING=least-connections`, `leastconn`, `LEAST_REQUEST`).';

const limits =
  'To learn that a replica is slow takes requests, and whoever sends it one in a hundred to see whether it is well again has its latency as the 99th percentile.';
