import { randomUUID } from 'node:crypto';
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { loadavg } from 'node:os';
import path from 'node:path';
import { pipeline } from 'node:stream';
import { RetryingClient } from '@tradewind/client/client.ts';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { startPostgres } from '@tradewind/start/postgres/server.ts';
import { packTradewind, UsersProject } from '../../e2e/harness/users-project.ts';
import { ServingProcess } from '../../e2e/serve/process.ts';
import type { Benchmark, BenchmarkOptions } from '../benchmark.ts';
import { row } from '../result.ts';
import { makeCustomers, toCsv } from './customers.ts';

/** The default of `tradewind import --concurrency`. */
const IN_FLIGHT = 32;
const TURN = ['direct', 'direct', 'import', 'direct', 'direct'] as const;
/** A rate limit would hold both sides to the same rate. */
const SETTINGS = {
  HOST: '127.0.0.1',
  DRAIN_MS: '0',
  LOG_LEVEL: 'error',
  RATE_PER_SECOND: '100000',
  RATE_BURST: '100000',
};

/** Compares `tradewind import` with a program that sends the same commands. */
export const importing: Benchmark = async (options) => {
  const top = mkdtempSync('/var/tmp/tradewind-bench-import-');
  chmodSync(top, 0o755);
  const postgres = await startPostgres({ folder: path.join(top, 'postgres'), say: options.say });
  const [front = 0, ...ports] = await findFreePorts(3);
  const origin = `http://127.0.0.1:${front}`;
  const env = { ...SETTINGS, DATABASE_URL: postgres.url('postgres'), GATEWAY_URL: origin, XDG_STATE_HOME: top };
  const project = new UsersProject(path.join(top, 'project'), env);
  const processes = ports.map((port) => new ServingProcess(project, port));
  const balancer = createBalancer(ports);
  try {
    await once(balancer.listen(front, '127.0.0.1'), 'listening');
    await project.install(await packTradewind(top));
    project.write('system.ts', readFileSync(new URL('system.ts', import.meta.url), 'utf8'));
    for (const each of processes) await each.start();
    return await measure(project, origin, options);
  } finally {
    balancer.close();
    await Promise.all(processes.map((each) => each.stop()));
    await postgres.stop();
    rmSync(top, { recursive: true });
  }
};

/** Creates a server that hands its connections to the ports in turn. */
function createBalancer(ports: number[]) {
  let turn = 0;
  return createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: ports[turn++ % ports.length] ?? 0, noDelay: true });
    pipeline(client, server, client, () => undefined);
  });
}

async function measure(
  project: UsersProject,
  origin: string,
  { short, long, say }: BenchmarkOptions,
): ReturnType<Benchmark> {
  const [runs, count] = [long ? 3 : 1, short ? 2_000 : 100_000];
  const token = await project.judge('token', '--role', 'operator');
  const sides = {
    direct: (name: string) => sendDirectly(origin, token, makeCustomers(name, count / 10)),
    import: (name: string) => importFile(project, name, count),
  };
  await sides.direct('warm');
  const rates = { direct: new Array<number>(), import: new Array<number>() };
  const loads: string[] = [];
  for (const [place, side] of Array.from({ length: runs }, () => TURN)
    .flat()
    .entries()) {
    rates[side].push(await sides[side](`${side}${place}`));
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

async function importFile(project: UsersProject, name: string, count: number): Promise<number> {
  project.write(`${name}.csv`, toCsv(makeCustomers(name, count)));
  const begun = performance.now();
  const { code, out, err } = await project.start('import', `${name}.csv`, '/customers', '--json').ended;
  if (code !== 0 || (JSON.parse(out) as { imported: number }).imported !== count) throw new Error(out + err);
  return (count * 1_000) / (performance.now() - begun);
}

async function sendDirectly(origin: string, token: string, bodies: unknown[]): Promise<number> {
  const client = new RetryingClient({ origin: () => origin, token: async () => token, retryWindowMs: 60_000 });
  const begun = performance.now();
  await forEachConcurrently(bodies, IN_FLIGHT, async (body) => {
    const reply = await client.send({ method: 'POST', path: '/customers', body, key: randomUUID() });
    if (reply.status !== 200) throw new Error(JSON.stringify(reply.body));
  }).finally(() => client.close());
  return (bodies.length * 1_000) / (performance.now() - begun);
}
