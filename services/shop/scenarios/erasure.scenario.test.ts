import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, jest, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { encodeEvent, newAttributes } from '@tradewind/contracts/codec.ts';
import { customers } from '@tradewind/contracts/customers.ts';
import { commandQueues, topics } from '@tradewind/contracts/topology.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import { startCompose, type ComposePlatform } from '@tradewind/run/compose/platform.ts';
import { createServerAccess } from '@tradewind/run/compose/servers/access.ts';
import { openPasswords } from '@tradewind/run/compose/servers/accounts.ts';
import { findFreeServerPorts } from '../../../test/brokers/free-ports.ts';
import { openBrokers } from '@tradewind/run/running-system/brokers.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { startEmbedded } from '@tradewind/run/start/start.ts';
import { createFolder } from '../../../test/bed/bed.ts';
import { consoleHeaders } from '../../../test/console/headers.ts';
import { withClient } from '../../../test/harness/database.ts';
import { runTradewind } from '../../../test/harness/run-tradewind.ts';
import { shop } from '../loaded.ts';

// With TOPOLOGY=compose this runs on PostgreSQL, Kafka and RabbitMQ in containers of its own.
const onCompose = process.env['TOPOLOGY'] === 'compose';
jest.setTimeout(onCompose ? 600_000 : 180_000);

const NAMES = { clear: 'Cleo Quartermaine', erased: 'Ada Xylander', kept: 'Bo Zimmerli', late: 'Dan Yarwood' };
const root = createFolder('test');
const data = path.join(root, 'data');
const keysFolder = path.join(data, 'personal-keys');
const ports = await findFreeServerPorts();
let platform: (Platform & Partial<ComposePlatform>) | undefined;

afterAll(async () => {
  if (onCompose && platform?.project) {
    await platform.stop();
    await (await start({}, 'remove-all')).stop();
  } else await platform?.stop();
  rmSync(root, { recursive: true });
});

async function start(given: Record<string, string>, atEnd: 'leave' | 'remove-all' = 'leave'): Promise<Platform> {
  // Services in processes of their own trace nothing unless they are told to.
  const env = onCompose ? { ...given, OTEL_TRACES_SAMPLER: 'always_on' } : given;
  const options = { system: shop, data, port: 0, logLevel: 'info' as const, env, say: () => undefined };
  const project = `tradewind-e2e-${process.pid}-erasure`;
  return (platform = await (onCompose ? startCompose({ ...options, project, ports, atEnd }) : startEmbedded(options)));
}

const tradewind = (...args: string[]) => runTradewind(data, args);

async function json(...args: string[]) {
  const { code, out, err } = await tradewind(...args, '--json');
  if (code > 1) throw new Error(`${args.join(' ')} ended with ${code}: ${err}`);
  return { code, ...JSON.parse(out) };
}

/** Registers a customer, who then orders. */
async function register(id: keyof typeof NAMES): Promise<void> {
  await json('customers', 'register', '--id', id, '--name', NAMES[id], '--credit-limit', '1000', '--key', id);
  await tradewind('orders', 'place', '--id', `of-${id}`, '--customer', id, '--line', 'lantern:1', '--watch');
}

/** Registers a customer as the releases did that sealed no name. */
async function registerInClear(): Promise<void> {
  const [customerId, url] = ['clear', readAnnouncement(data)!.databases['customers']!];
  const store = await openPostgresEventStore({ url, topic: topics.customers, name: 'customers', clock });
  const event = customers.CustomerRegistered({
    customerId,
    name: NAMES.clear,
    creditLimit: { amount: 100_000, currency: 'EUR' },
  });
  const lineage = { correlationid: customerId, causationid: 'earlier' };
  const attributes = newAttributes({ contract: customers, runtime: { clock, random } }, customerId, lineage);
  const events = [encodeEvent(event, attributes)];
  await store.append([{ stream: 'customer-clear', expected: 0, events }]).finally(() => store.close());
  await tradewind('orders', 'place', '--id', 'of-clear', '--customer', customerId, '--line', 'lantern:1', '--watch');
}

const nameOf = async (id: string) => (await json('call', 'GET', `/customers/${id}`)).body.name;

async function breaches(): Promise<string[]> {
  const { invariants } = await json('ledger', 'check', '--wait', '60s');
  return invariants.flatMap(({ name, breaches: found }: { name: string; breaches: { first: { subject: string }[] } }) =>
    found.first.map(({ subject }) => `${name} ${subject}`),
  );
}

/** Returns the URL of PostgreSQL's superuser, and the name that the database of customers has on the server. */
function administration(): { url: string; customers: string } {
  const own = readAnnouncement(data)!.databases['customers']!;
  if (!onCompose) return { url: own.replace('/tradewind_customers', '/postgres'), customers: 'tradewind_customers' };
  const folder = path.join(data, 'compose');
  const generated = { passwords: openPasswords(folder, []), caFile: path.join(folder, 'ca.pem') };
  return { url: createServerAccess(generated, ports).administration, customers: 'customers' };
}

const DUMP = `select query_to_xml(format('select * from %I.%I', table_schema, table_name), false, true, '')::text as rows
  from information_schema.tables
  where table_type = 'BASE TABLE' and table_schema not in ('pg_catalog', 'information_schema')`;

async function dumpDatabases(): Promise<string> {
  const postgres = platform?.containers?.find(({ name }) => name === 'postgres');
  const password = new URL(onCompose ? administration().url : 'postgres://').password;
  if (postgres) return postgres.exec('env', `PGPASSWORD=${password}`, 'pg_dumpall', '--username', 'postgres');
  const urls = Object.values(readAnnouncement(data)!.databases);
  return JSON.stringify(
    await Promise.all(urls.map((url) => withClient(url, async (db) => (await db.query(DUMP)).rows))),
  );
}

async function readBrokers(): Promise<{ topics: string; queues: string }> {
  const { log, tasks, close } = await openBrokers(readAnnouncement(data)!);
  try {
    const records = [];
    for (const topic of Object.values(topics))
      for (const { partition, first } of await log.ends(topic))
        records.push(await log.read(topic, partition, first, 1_000));
    const dead = await Promise.all(Object.values(commandQueues).map((queue) => tasks.deadLetters(queue, 100)));
    // RabbitMQ's files still have the messages that were acknowledged.
    const rabbitmq = platform?.containers?.find(({ name }) => name === 'rabbitmq');
    const patterns = Object.values(NAMES).flatMap((name) => ['-e', name]);
    const files = await rabbitmq?.exec('sh', '-c', 'grep -rhoaF "$@" /var/lib/rabbitmq || true', 'grep', ...patterns);
    return { topics: JSON.stringify(records), queues: JSON.stringify([dead, files]) };
  } finally {
    await close();
  }
}

async function readTraces(): Promise<string> {
  const get = async (rest: string) =>
    (await fetch(`${platform?.origin}/console/api/traces${rest}`, { headers: consoleHeaders(platform) })).text();
  const { traces } = JSON.parse(await get('')) as { traces: { traceId: string }[] };
  return (await Promise.all(traces.map(({ traceId }) => get(`/${traceId}`)))).join();
}

/** Reads the logs, the keys and, in the embedded topology, PostgreSQL's own files with their WAL and dead rows. */
function namesInFiles(): string {
  const files = readdirSync(data, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  return files
    .map(({ parentPath, name }) => path.join(parentPath, name))
    .flatMap((file) => {
      const bytes = existsSync(file) ? readFileSync(file) : Buffer.alloc(0);
      return Object.values(NAMES).filter((name) => bytes.includes(name));
    })
    .join();
}

/** Searches databases, brokers, traces and files for customers' names, and returns where each name was found. */
async function search(): Promise<Record<string, string[]>> {
  const places = {
    databases: await dumpDatabases(),
    ...(await readBrokers()),
    traces: await readTraces(),
    files: namesInFiles(),
  };
  expect(places.traces).toContain('/customers');
  const where = (name: string) =>
    Object.entries(places).flatMap(([place, text]) => (text.includes(name) ? [place] : []));
  return Object.fromEntries(
    Object.entries(NAMES).flatMap(([id, name]) => (where(name).length > 0 ? [[id, where(name)]] : [])),
  );
}

/** Runs statements while nobody is connected to the database of customers. */
function withCustomersClosed(statements: (customers: string) => string[]): Promise<void> {
  const { url, customers } = administration();
  return withClient(url, async (db) => {
    await db.query(`alter database ${customers} allow_connections false`);
    await db.query('select pg_terminate_backend(pid, 10000) from pg_stat_activity where datname = $1', [customers]);
    for (const statement of statements(customers)) await db.query(statement);
    await db.query(`alter database ${customers} allow_connections true`);
  });
}

const onlyTheClearName = { clear: expect.arrayContaining(['databases', 'topics']) };

test('a name that an earlier release has stored in clear is shown, and an erasure says where it stays', async () => {
  await start({});
  await json(
    'call',
    'POST',
    '/products',
    'productId=lantern',
    'name=Lantern',
    'price:={"amount":100,"currency":"EUR"}',
  );
  await json('call', 'POST', '/products/lantern/stock', 'quantity:=10');
  await registerInClear();
  expect(await nameOf('clear')).toBe(NAMES.clear);
  const { code, out } = await tradewind('personal-data', 'erase', 'clear', '--dry-run');
  expect([code, out]).toEqual([
    1,
    expect.stringMatching(/tradewind\.customers +customer-clear #1 .* name is in clear/),
  ]);
});

test('a customer is exported and erased, and the name is nowhere, while the search finds one that was not sealed', async () => {
  await register('erased');
  await register('kept');
  await json('personal-data', 'backup-keys', path.join(root, 'older-keys'));
  const owner = onCompose ? ' owner customers' : '';
  await withCustomersClosed((customers) => [`create database older template ${customers}${owner}`]);
  await register('late');

  const exported = await json('personal-data', 'export', 'erased');
  expect(exported.events.customers[0].data).toMatchObject({ customerId: 'erased', name: NAMES.erased });
  expect(exported.events.orders[0].data).toMatchObject({ orderId: 'of-erased' });
  expect(JSON.stringify(exported)).not.toContain('of-kept');

  for (const args of [['erased'], ['erased', '--confirm', 'kept'], ['nobody', '--confirm', 'nobody']])
    expect((await tradewind('personal-data', 'erase', ...args)).code).toBe(2);
  expect(await json('personal-data', 'erase', 'erased', '--dry-run')).toMatchObject({ code: 0, sealedEvents: 1 });
  expect(await nameOf('erased')).toBe(NAMES.erased);
  const { erasure, ...report } = await json('personal-data', 'erase', 'erased', '--confirm', 'erased');
  expect([report, erasure.by]).toMatchObject([{ code: 0, notErased: [] }, expect.stringMatching(/^operator:/)]);
  expect(await json('personal-data', 'erase', 'erased', '--confirm', 'erased')).toMatchObject({ code: 0, erasure });

  const { items } = (await json('call', 'GET', '/customers')).body;
  expect(items.map(({ name }: { name: string }) => name)).toEqual([NAMES.clear, '[erased]', NAMES.kept, NAMES.late]);
  expect(await breaches()).toEqual([]);
  expect(await search()).toEqual(onlyTheClearName);
});

test('after a restore of older data and older keys, recover brings the erasure back, and a lost key is named', async () => {
  await json('personal-data', 'backup-keys', path.join(root, 'newer-keys'));
  await withCustomersClosed((customers) => [
    `drop database ${customers}`,
    `alter database older rename to ${customers}`,
  ]);
  await platform?.stop();
  rmSync(keysFolder, { recursive: true });
  expect(await json('personal-data', 'restore-keys', path.join(root, 'older-keys'))).toMatchObject({
    keys: 2,
    erased: 0,
  });
  await start({});
  expect(await json('recover')).toMatchObject({ needed: true });

  expect([await nameOf('erased'), await nameOf('kept')]).toEqual(['[erased]', NAMES.kept]);
  expect(await json('personal-data', 'restore-keys', path.join(root, 'older-keys'))).toMatchObject({ leftOut: 1 });
  expect(await breaches()).toEqual(['personal-keys-exist late']);
  await json('personal-data', 'restore-keys', path.join(root, 'newer-keys'));
  const limit = 'creditLimit:={"amount":500000,"currency":"EUR"}';
  expect((await json('call', 'PUT', '/customers/late/credit-limit', limit)).body.name).toBe(NAMES.late);
  expect(await breaches()).toEqual([]);
  expect(await search()).toEqual(onlyTheClearName);
});
