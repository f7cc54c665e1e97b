import { generateKeyPairSync } from 'node:crypto';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createIssuerFromPem } from '@tradewind/chassis/jose/issuer.ts';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { closeAll } from '@tradewind/assembly/close-all.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { packTradewind, UsersProject } from '../harness/users-project.ts';
import { readBookings } from '../hotel/stored-bookings.ts';
import { idle, killAndRoll, restartDatabase, type Outcome, type Site } from './experiments.ts';
import { Guests } from './guests.ts';
import { ServingProcess } from './process.ts';
import { ManagedPostgres, startNginx } from './servers.ts';

// Runs the hotel from the tarball as two processes of `tradewind serve`: docs/operate/serve.md.

/** The ways to the database. `prepared` is PgBouncer's `max_prepared_statements`. */
const WAYS = [
  { name: 'direct', experiments: [killAndRoll, idle, restartDatabase] },
  { name: 'pgbouncer', prepared: 500, experiments: [killAndRoll, idle, restartDatabase] },
  { name: 'unprepared', prepared: 0, experiments: [killAndRoll] },
];

const { ONLY: only = '', LOAD: load } = process.env;
const ways = WAYS.filter(({ name }) => name.startsWith(only));
if (ways.length === 0) {
  console.error(`ONLY must be one of ${WAYS.map(({ name }) => name).join(', ')}`);
  process.exit(2);
}

const folder = mkdtempSync(path.join(tmpdir(), 'serve-'));
chmodSync(folder, 0o755);
const hotel = path.join(folder, 'hotel');
const [databasePort = 0, poolerPort = 0, proxyPort = 0, first = 0, second = 0] = await findFreePorts(5);
const postgres = new ManagedPostgres(path.join(folder, 'postgres'), databasePort);
const key = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
const provider = await createIssuerFromPem(key, { issuer: 'https://login.example', audience: 'tradewind', clock });
const identity = { TOKENS_ISSUER: 'https://login.example', TOKENS_JWKS_FILE: path.join(folder, 'jwks.json') };
writeFileSync(identity.TOKENS_JWKS_FILE, JSON.stringify(provider.jwks));

async function run({ name, prepared, experiments }: (typeof WAYS)[number]): Promise<boolean> {
  const database = `hotel_${name}`;
  await postgres.createDatabase(database);
  const pooler = prepared === undefined ? undefined : await postgres.startPgBouncer(poolerPort, prepared);
  const urls = pooler
    ? { DATABASE_URL: postgres.url(database, poolerPort), DATABASE_DIRECT_URL: postgres.url(database) }
    : { DATABASE_URL: postgres.url(database) };
  const project = new UsersProject(hotel, { ...urls, ...identity, ADMIN_PORT: '0', DRAIN_MS: '1000' });
  const processes: Site['processes'] = [new ServingProcess(project, first), new ServingProcess(project, second)];
  const guests = new Guests(`http://127.0.0.1:${proxyPort}`, await provider.issue({ operator: 'reception' }));
  const verdicts: boolean[] = [];
  const report = (what: string, { holds, says }: Outcome) => {
    console.log(`${holds ? '✓' : '✗'} ${name}, ${what}: ${says}`);
    verdicts.push(holds);
  };
  try {
    await Promise.all(processes.map((each) => each.start()));
    for (const experiment of experiments)
      report(experiment.name, await experiment({ postgres, processes, guests, perSecond: Number(load) || 20 }));
    report('ledger', await checkLedger(project, guests, inSchema(postgres.url(database), 'tradewind_bookings')));
    for (const { port, logged } of processes) writeFileSync(path.join(folder, `${name}-${port}.log`), logged);
    return verdicts.every(Boolean);
  } finally {
    await closeAll([...processes.map((each) => async () => void (await each.stop())), () => pooler?.stop()]);
  }
}

async function checkLedger(project: UsersProject, { accepted }: Guests, bookingsUrl: string): Promise<Outcome> {
  project.write('accepted.txt', accepted.join('\n'));
  const verdict = await project.judge('ledger', 'check', '--wait', '60s', '--acknowledged', 'accepted.txt');
  const { placed, charged, timedOut } = await readBookings(bookingsUrl);
  const lost = accepted.filter((id) => !placed.has(id)).length;
  const doubled = [...placed.values(), ...charged.values()].filter((times) => times > 1).length;
  return {
    holds: verdict.endsWith('The ledger holds.') && lost + doubled === 0,
    says: `${accepted.length} bookings accepted, ${lost} lost, ${doubled} doubled, ${timedOut} timed out. ${verdict.split('\n').at(-1)}`,
  };
}

console.log('Installing the tarball');
const project = new UsersProject(hotel);
await project.install(await packTradewind(folder));
project.copyExample('hotel');
await postgres.start();
const proxy = await startNginx(path.join(folder, 'nginx'), proxyPort, [first, second]);
let holds = true;
try {
  for (const way of ways) holds = (await run(way)) && holds;
} finally {
  await closeAll([() => proxy.stop(), () => postgres.stop()]);
}
if (holds) rmSync(folder, { recursive: true });
else console.log(`The logs are in ${folder}.`);
process.exit(holds ? 0 : 1);
