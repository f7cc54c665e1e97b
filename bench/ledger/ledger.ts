import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { embeddedDatabasesOf } from '@tradewind/run/running-system/databases.ts';
import { openHost } from '@tradewind/run/start/host.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { withBed } from '../../test/bed/bed.ts';
import type { Benchmark } from '../benchmark.ts';
import { row, type BenchmarkRow } from '../result.ts';
import { Multiplier } from './multiply.ts';
import { placeOrders } from './place-orders.ts';
import { runCheck, type CheckRun } from './run-check.ts';

const HOUR_MS = 3_600_000;
const count = (value: number) => value.toLocaleString('en');

interface Sizes {
  /** The number of orders that are really placed. The `small` and the `large` shop hold that many copies of them. */
  placed: number;
  small: number;
  large: number;
}
type Runs = Record<'stateless' | 'small' | 'large' | 'continued', CheckRun> & { stateMegabytes: number };

/** Measures how the memory and the time of `ledger check` grow with the orders, and what a continued check costs. */
export const ledger: Benchmark = async ({ short, say }) => {
  const sizes = short ? { placed: 20, small: 2, large: 4 } : { placed: 1_000, small: 10, large: 100 };
  return withBed('ledger', async ({ folder }) => {
    say(`Placing ${count(sizes.placed)} orders`);
    await placeOrders(folder, sizes.placed);
    return describe(sizes, await measure(folder, sizes, say));
  });
};

async function measure(folder: string, { placed, small, large }: Sizes, say: (line: string) => void): Promise<Runs> {
  const host = await openHost({ data: folder, system: shop.name, port: 0, say });
  const databases = await host.openDatabases(embeddedDatabasesOf(shop));
  host.announce({ topology: 'embedded', pid: process.pid, gateway: '', databases });
  const server = Number.parseInt(readFileSync(path.join(folder, 'postgres/postmaster.pid'), 'utf8'));
  const orders = new Multiplier((name) => databases[name] ?? '');
  const state = path.join(folder, 'ledger.state');
  const check = async (...flags: string[]): Promise<CheckRun> => {
    const run = await runCheck(folder, server, flags);
    const { result, code, megabytes, cpuSeconds } = run;
    say(
      `${count(result.orders.placed)} orders, ${result.reading?.kind ?? 'no state'}: ${megabytes.toFixed(0)} MB, ${cpuSeconds.toFixed(1)} s of CPU`,
    );
    if (code !== 0 || result.orders.placed !== placed * orders.copies)
      throw new Error(`the ledger does not hold for all copies: ${JSON.stringify(result)}`);
    return run;
  };
  try {
    await orders.prepare();
    await check(); // This fills the cache of compiled code, which the images have too.
    await orders.growTo(small, HOUR_MS);
    const [stateless, ofSmall] = [await check(), await check('--state', `${state}-of-small`)];
    say(`Copying up to ${count(placed * large)} orders, and checking them`);
    await orders.growTo(large, HOUR_MS);
    const ofLarge = await check('--state', state);
    await orders.growTo(large + 1, 0);
    const continued = await check('--state', state);
    if (continued.result.reading?.kind !== 'continued') throw new Error('the check did not go on from the last one');
    await expectDamageFound(orders, () => runCheck(folder, server, ['--state', state]));
    return { stateless, small: ofSmall, large: ofLarge, continued, stateMegabytes: statSync(state).size / 2 ** 20 };
  } finally {
    await host.close();
  }
}

/** Adds another copy, in which one payment is missing. */
async function expectDamageFound(orders: Multiplier, check: () => Promise<CheckRun>): Promise<void> {
  await orders.growTo(orders.copies + 1, 0);
  const { rows } = await orders.execute(
    'payments',
    `delete from events where position = (select position from events
      where envelope ->> 'type' like '%taken%' order by position desc limit 1) returning stream`,
  );
  const { result, code } = await check();
  const subjects = result.invariants.flatMap(({ breaches }) =>
    breaches.first.map(({ subject }) => `payment-${subject}`),
  );
  if (code !== 1 || !subjects.includes((rows[0] as { stream: string }).stream))
    throw new Error('the ledger did not find the payment that was deleted');
}

function describe({ placed, ...copies }: Sizes, { stateless, small, large, continued, stateMegabytes }: Runs) {
  const [few, many] = [`${count(placed * copies.small)} orders`, `${count(placed * copies.large)} orders`];
  const times = copies.large / copies.small;
  const atMost = (what: string, unit: string, value: number, most: number): BenchmarkRow =>
    row({ what, unit, better: 'lower', ours: [value], goal: { atMost: most } });
  const checks: [string, CheckRun][] = [
    [`${few}, without a state file`, stateless],
    [few, small],
    [many, large],
    [`${count(placed)} more, continued`, continued],
  ];
  return {
    title: 'The ledger at two sizes',
    method:
      `${count(placed)} orders are placed on the embedded platform, which then stops. SQL copies their events, records, responses and rows under new ids of orders, customers and products, until there are ${few}, and then ${many}. ` +
      '`tradewind ledger check --state FILE` runs once at each size, with a new file and in a process of its own, with the heap limits that Node takes in a container of 256 MiB. It must find that the ledger holds for all of them. ' +
      'Memory is its peak resident set; CPU time is that of the command, with its start, and of PostgreSQL. At the end one payment of a further copy is deleted, which the next check must report.',
    runs: 1,
    rows: [
      atMost(`peak memory at ${many}`, 'MB', large.megabytes, 256),
      atMost(`peak memory, ${many} beside ${few}`, '%', (100 * large.megabytes) / small.megabytes, 120),
      atMost(
        `CPU time of an order, ${many} beside ${few}`,
        '%',
        (100 * large.cpuSeconds) / times / small.cpuSeconds,
        100,
      ),
      atMost(
        `CPU time, continued after ${count(placed)} more orders beside full`,
        '%',
        (100 * continued.cpuSeconds) / large.cpuSeconds,
        10,
      ),
    ],
    table: [
      ['check', 'peak memory, MB', 'CPU time, s', 'of it PostgreSQL, s', 'elapsed, s'],
      ...checks.map(([what, { megabytes, cpuSeconds, serverSeconds, seconds }]) => [
        what,
        megabytes.toFixed(0),
        ...[cpuSeconds, serverSeconds, seconds].map((each) => each.toFixed(1)),
      ]),
    ],
    limits: `The state file has ${stateMegabytes.toFixed(0)} MB; a check without one needs about as much in its temporary folder. The operating system caches both files and PostgreSQL's tables, so a machine with little memory is slower. The log is the embedded one, not Kafka. No container enforces the limit of memory.`,
  };
}
