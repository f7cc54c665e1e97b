import { setTimeout as sleep } from 'node:timers/promises';
import type { Benchmark } from '../benchmark.ts';
import { failed, now } from './load.ts';
import { add, compare, type Found } from './rows.ts';
import { findSides, withScratch } from './sides.ts';
import { anonymous, withStanding, type Standing } from './standing.ts';

const SECONDS = { short: 2, usual: 30, long: 600 };
const CLIENTS = 32;
const SLICE = 2_000;

/** Measures whether a proxy mistakes healthy replicas for failing ones when the machine's CPUs are saturated. */
export const fullLoad: Benchmark = ({ short, long, say }) =>
  withScratch(({ folder }) => {
    const seconds = short ? SECONDS.short : long ? SECONDS.long : SECONDS.usual;
    const behaviour = { workers: 1_000, serviceMs: 1 };
    const sides = [...findSides(say)].map(([name, start]) => ({ name, start, folder, behaviour }));
    return withStanding(sides, async (standing) => {
      const found = { ejections: new Map(), failed: new Map(), answered: new Map() } satisfies Record<string, Found>;
      const until = now() + seconds * 1_000;
      await Promise.all(
        standing.map(async (side) => {
          const [ejections, load] = await Promise.all([countEjections(side, until), keepBusy(side, until)]);
          add(found.ejections, side.name, ejections);
          add(found.failed, side.name, load.failed);
          add(found.answered, side.name, load.answered / seconds);
        }),
      );
      const under = `${seconds} s at full load`;
      return {
        title: 'Healthy replicas at full load',
        method,
        runs: 1,
        rows: [
          ...compare(
            { what: `${under}: healthy replicas ejected`, unit: 'times', better: 'lower', goal: { atMost: 0 } },
            found.ejections,
          ),
          ...compare(
            { what: `${under}: failed requests`, unit: 'requests', better: 'lower', goal: { atMost: 0 } },
            found.failed,
          ),
          ...compare({ what: `${under}: requests`, unit: '1/s', better: 'higher' }, found.answered),
        ],
        limits:
          'A probe waits for a processor like everything else, here and in the replica. One that is late because this process itself stood still does not count.',
      };
    });
  });

async function keepBusy({ clients }: Standing, until: number): Promise<{ answered: number; failed: number }> {
  const total = { answered: 0, failed: 0 };
  while (now() < until) {
    const answers = await clients.sendInTurns(CLIENTS, SLICE, anonymous);
    total.answered += answers.length;
    total.failed += answers.filter(failed).length;
  }
  return total;
}

async function countEjections({ proxy, replicas }: Standing, until: number): Promise<number> {
  let ejections = 0;
  for (let before = replicas.length; now() < until; await sleep(200)) {
    const active = await proxy.active();
    ejections += Math.max(0, before - active);
    before = active;
  }
  return ejections;
}

const method =
  `All proxies at the same time, each with ${CLIENTS} clients that send their next request when the last was answered, so that no processor has a pause; nine replicas, none of them ill. ` +
  `How many get requests is asked five times a second; one that is ejected stays away for a second or more. ${SECONDS.usual} s, or ten minutes with \`BENCH_LONG=1\`.`;
