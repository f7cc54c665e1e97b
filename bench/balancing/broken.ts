import { setTimeout as sleep } from 'node:timers/promises';
import { strategyNames } from '@tradewind/balancer/strategies/strategy.ts';
import type { Benchmark } from '../benchmark.ts';
import { failed } from './load.ts';
import { add, compare, type Found } from './rows.ts';
import { findSides, withScratch } from './sides.ts';
import { anonymous, untilActive, withStanding, type Standing } from './standing.ts';
import type { Replica } from './upstream/replica.ts';

const RUNS = 5;
const PER_SECOND = 200;
/** The time within which a replica has applied a change of its behaviour. */
const CHANGE_MS = 50;

/** Measures what happens when one of three replicas passes its probes and answers 500, and then when all three do. */
export const broken: Benchmark = ({ short, say }) =>
  withScratch(async ({ folder }) => {
    const runs = short ? 1 : RUNS;
    const sides = [...findSides(say)].filter(([name]) => name !== 'HAProxy');
    const second = new Map(strategyNames.map((strategy) => [strategy, new Map() as Found]));
    const all: Record<'first' | 'noticed' | 'ejected', Found> = {
      first: new Map(),
      noticed: new Map(),
      ejected: new Map(),
    };
    for (let run = 0; run < runs; run += 1)
      for (const [balancing, found] of second) {
        say(`  run ${run + 1} of ${runs}, ${balancing}`);
        const behaviour = { workers: 1_000, serviceMs: 5 };
        const options = sides.map(([name, start]) => ({ name, start, folder, behaviour, balancing }));
        await withStanding(options, async (standing) => {
          for (const side of standing) {
            const one = await breakOne(side, side.replicas[run % 3]);
            add(found, side.name, one.second);
            add(all.first, side.name, one.first);
            add(all.noticed, side.name, one.noticed);
            add(all.ejected, side.name, await breakAll(side));
          }
        });
      }
    const count = (what: string, unit: string, found: Found, atMost?: number) =>
      compare({ what, unit, better: 'lower', ...(atMost !== undefined && { goal: { atMost } }) }, found);
    return {
      title: 'A replica answers 500',
      method,
      runs,
      rows: [
        ...compare(
          {
            what: 'of the first hundred reads, at the broken replica',
            unit: 'reads',
            better: 'lower',
            noRatio: 'Envoy’s count is its setting: it ejects after five errors in a row.',
          },
          all.first,
        ),
        ...[...second].flatMap(([strategy, found]) => count(`of the second hundred, ${strategy}`, 'reads', found, 5)),
        ...count('errors that clients got in both hundreds', 'reads', all.noticed, 0),
        ...count('all three answer 500: ejected', 'replicas', all.ejected, 0),
      ],
      limits,
    };
  });

function readHundred({ clients }: Standing) {
  const fromClient = (client: number) => ({ ...anonymous(), headers: { 'x-forwarded-for': `10.0.0.${client}` } });
  return clients.sendAtRate(PER_SECOND, 100_000 / PER_SECOND, fromClient);
}

async function breakOne(side: Standing, replica: Replica | undefined) {
  if (!replica) throw new Error(`${side.name} has no such replica`);
  replica.change({ mode: 'broken' });
  await replica.seen();
  const answers = await readHundred(side);
  const first = (await replica.seen()).length;
  answers.push(...(await readHundred(side)));
  const second = (await replica.seen()).length;
  replica.change({ mode: 'well' });
  return { first, second, noticed: answers.filter(failed).length };
}

/**
 * Makes all replicas answer 500.
 * @returns how many were ejected after a hundred reads
 */
async function breakAll(side: Standing): Promise<number> {
  await untilActive(side, 3);
  for (const replica of side.replicas) replica.change({ mode: 'broken' });
  await sleep(CHANGE_MS);
  await readHundred(side);
  return 3 - (await side.proxy.active());
}

const method =
  `One of three replicas passes its probes and answers each request with 500 at once; the others take 5 ms. A hundred clients read twice each, ${PER_SECOND} requests/s in all. ` +
  'When the replica is back, all three answer 500 to a hundred reads. Each run and strategy has fresh processes. Envoy retries on `5xx`, and ejects by its default of five errors in a row.';

const limits =
  'Envoy ejects sooner, since five errors in a row are enough for it, whatever the other replicas answer. Tradewind waits until other replicas have answered about twelve of the same requests.';
