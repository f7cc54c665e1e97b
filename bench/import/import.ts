import { loadavg } from 'node:os';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { withBed } from '../../test/bed/bed.ts';
import type { Client } from '../../test/bed/client.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startDatabaseServer } from '../../test/bed/postgres.ts';
import type { Project } from '../../test/bed/project.ts';
import { startTcpProxy } from '../../test/brokers/tcp-proxy.ts';
import type { Benchmark, BenchmarkOptions } from '../benchmark.ts';
import { row } from '../result.ts';
import { makeCustomers, toCsv } from './customers.ts';

/** The default of `tradewind import --concurrency`. */
const IN_FLIGHT = 32;
const TURN = ['direct', 'direct', 'import', 'direct', 'direct'] as const;
/** A rate limit would hold both sides to the same rate. */
const SETTINGS = { LOG_LEVEL: 'error', RATE_PER_SECOND: '100000', RATE_BURST: '100000' };

/** Compares `tradewind import` with a program that sends the same commands. */
export const importing: Benchmark = (options) =>
  withBed('import', async (bed) => {
    const env = { ...SETTINGS, XDG_STATE_HOME: bed.folder };
    const project = await installProject(bed, { system: new URL('system.ts', import.meta.url), env });
    const databaseUrl = (await startDatabaseServer(bed)).url('postgres');
    const system = await launch(project, 'serve', { processes: 2, databaseUrl });
    const balancer = await startTcpProxy(() => ({ host: '127.0.0.1', port: Number(new URL(system.origin()).port) }));
    bed.defer(balancer.close);
    const origin = `http://127.0.0.1:${balancer.port}`;
    return measure(project.with({ GATEWAY_URL: origin }), await system.connect({ origin: () => origin }), options);
  });

async function measure(
  project: Project,
  client: Client,
  { short, long, say }: BenchmarkOptions,
): ReturnType<Benchmark> {
  const [runs, count] = [long ? 3 : 1, short ? 2_000 : 100_000];
  const sides = {
    direct: (name: string) => sendDirectly(client, makeCustomers(name, count / 10)),
    import: (name: string) => importFile(project, name, count),
  };
  await sides.direct('warm');
  const rates = { direct: new Array<number>(), import: new Array<number>() };
  const loads: string[] = [];
  for (const [turn, side] of Array.from({ length: runs }, () => TURN)
    .flat()
    .entries()) {
    rates[side].push(await sides[side](`${side}${turn}`));
    loads.push(Number(loadavg()[0]).toFixed(1));
    say(`${side}: ${rates[side].at(-1)?.toFixed()} rows a second, at a load of ${loads.at(-1)}`);
  }
  const peer = { name: 'sent directly', values: rates.direct };
  return {
    title: 'Importing a file',
    method:
      `\`tradewind import\` sends a CSV file of ${count.toLocaleString('en')} customers with ten columns, each to an aggregate of its own. Its time is that of the whole command. ` +
      `The other side sends a tenth as many such commands from memory, twice before the import and twice after it, and is timed only while it sends. Both keep ${IN_FLIGHT} requests in flight. ` +
      'The installed package runs as two `serve` processes behind a TCP proxy, on one PostgreSQL, with the rate limit raised. `BENCH_LONG=1` makes three such runs.',
    runs,
    rows: [
      row({ what: 'rows imported', unit: '1/s', better: 'higher', ours: rates.import, peer, goal: { ratio: 0.5 } }),
    ],
    limits:
      'The command reads the whole file before it sends a row, and shares the processors with the servers. ' +
      `The load average of the machine, which includes any other work, was ${loads.join(', ')} at the ends of the runs.`,
  };
}

async function importFile(project: Project, name: string, count: number): Promise<number> {
  project.write(`${name}.csv`, toCsv(makeCustomers(name, count)));
  const begun = performance.now();
  const { code, out, err } = await project.start('import', `${name}.csv`, '/customers', '--json').ended;
  if (code !== 0 || (JSON.parse(out) as { imported: number }).imported !== count) throw new Error(out + err);
  return (count * 1_000) / (performance.now() - begun);
}

async function sendDirectly(client: Client, bodies: object[]): Promise<number> {
  const begun = performance.now();
  await forEachConcurrently(bodies, IN_FLIGHT, (body) => client.call('/customers', body));
  return (bodies.length * 1_000) / (performance.now() - begun);
}
