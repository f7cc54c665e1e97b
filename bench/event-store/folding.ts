import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { topics } from '@tradewind/contracts/topology.ts';
import { createService } from '@tradewind/core/services/runtime/create-service.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import { openPostgresViewStore } from '@tradewind/core/views/store/postgres/store.ts';
import type { Log } from '@tradewind/log/port.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import { OrderEvents } from '@tradewind/order-history/conformance/order-events.ts';
import orderHistory from '@tradewind/order-history/service.ts';
import { Registry } from 'prom-client';
import { waitUntil } from '../../test/harness/wait-until.ts';
import type { BenchmarkOptions } from '../benchmark.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import { row, type BenchmarkRow } from '../result.ts';

const AT_ONCE = 500;
const [ORDERS, TRAIL] = ['orders', 'audit-trail'];

export interface FoldDatabases {
  log: string;
  model: string;
}

/** Rebuilds the views of order-history from a durable log, as a deployment would. `server` is the pid of PostgreSQL. */
export async function measureFolding(
  databases: FoldDatabases,
  server: number,
  { short, say }: BenchmarkOptions,
  runs: number,
): Promise<BenchmarkRow[]> {
  const log = await openPostgresLog({
    url: databases.log,
    clock: systemClock,
    random: systemRandom,
    wakeup: localWakeup(),
  });
  await log.ensureTopics(Object.values(topics).map((name) => ({ name, partitions: PARTITIONS })));
  for (const [topic, envelopes] of createEvents(short ? 300 : 12_500))
    for (let at = 0; at < envelopes.length; at += AT_ONCE)
      await log.publish(
        topic,
        envelopes.slice(at, at + AT_ONCE).map((envelope) => ({ key: envelope.partitionkey, envelope })),
      );
  const history = await startHistory(databases.model, log);
  const rates: number[] = [];
  const cpu = { node: [] as number[], postgres: [] as number[] };
  for (let run = 0; run < runs; run += 1) {
    const before = { own: process.cpuUsage(), postgres: cpuOf(server), at: performance.now() };
    const records = await history.rebuild();
    rates.push(records / ((performance.now() - before.at) / 1_000));
    const own = process.cpuUsage(before.own);
    const perMillion = 1e6 / records;
    cpu.node.push(((own.user + own.system) / 1e6) * perMillion);
    cpu.postgres.push(((cpuOf(server) - before.postgres) / 1_000) * perMillion);
    say(`  folded ${records} events, ${Math.round(rates.at(-1) ?? 0)}/s`);
  }
  await history.stop();
  await log.close();
  return [
    row({
      what: 'read model rebuilt from the log',
      unit: 'events/s',
      better: 'higher',
      ours: rates,
      goal: { atLeast: 50_000 },
    }),
    row({ what: 'of it CPU of Node, a million events', unit: 's', better: 'lower', ours: cpu.node }),
    row({ what: 'of it CPU of PostgreSQL, a million events', unit: 's', better: 'lower', ours: cpu.postgres }),
  ];
}

/** Starts order-history on PostgreSQL, and waits for the first build of its views. */
async function startHistory(url: string, log: Log) {
  const logger = systemLogger({ level: 'silent' });
  const runtime = { clock: systemClock, random: systemRandom, logger, metrics: new Registry() };
  const ports = new SystemMemory().portsOf(orderHistory, runtime);
  const store = await openPostgresViewStore({ url });
  const adapters = new Map([...(ports.adapters ?? []), [viewStore, store]]);
  const service = createService(orderHistory, { ...ports, log, adapters }, runtime);
  const handler = createServiceHandler(service, runtime);
  const ask = async (method: string, view: string, query: string) => {
    const path = `/views/order-history.${view}/rebuild?${query}`;
    const { body } = await handler({ method, path, headers: { 'x-caller': 'operator:bench' }, body: Buffer.from('') });
    return JSON.parse(body.toString()) as { state: string; records: number };
  };
  const awaitBuild = async (view: string) => {
    const look = () => ask('GET', view, 'countUpTo=1');
    await waitUntil(`the build of ${view}`, async () => (await look()).state !== 'running', { withinMs: 600_000 });
    const { state, records } = await look();
    if (state !== 'done') throw new Error(`the rebuild ended as ${state}`);
    return records;
  };
  await service.start();
  await Promise.all([ORDERS, TRAIL].map(awaitBuild));
  return {
    /** Rebuilds both views, compares them with the live ones, and switches. @returns the number of records in the log */
    async rebuild(): Promise<number> {
      for (const view of [ORDERS, TRAIL]) await ask('POST', view, 'from=scratch');
      return Math.max(...(await Promise.all([ORDERS, TRAIL].map(awaitBuild))));
    },
    stop: () => service.stop().then(() => store.close()),
  };
}

function cpuOf(pid: number): number {
  const { nodeCpuMs, otherCpuMs } = processTreeUsage([pid]);
  return nodeCpuMs + otherCpuMs;
}

/** Events of complete orders by topic, most of them confirmed. Every OrderPlaced has version 1, and needs upcasting. */
function createEvents(orders: number): Map<string, Envelope[]> {
  const told = new OrderEvents();
  const outcomes = ['confirmed', 'confirmed', 'confirmed', 'cancelled', 'declined'] as const;
  for (let n = 0; n < orders; n += 1)
    told.order(`order-${n}`, `customer-${n % 500}`, outcomes[n % outcomes.length] ?? 'confirmed');
  const byTopic = new Map<string, Envelope[]>();
  for (const { topic, envelope } of told.published) {
    const known = byTopic.get(topic) ?? [];
    known.push(asFirstWritten(envelope));
    byTopic.set(topic, known);
  }
  return byTopic;
}

interface PlacedV2 {
  total: { currency: string };
  lines: { unitPrice: { amount: number } }[];
}

function asFirstWritten(envelope: Envelope): Envelope {
  if (envelope.type !== 'tradewind.order.placed.v2') return envelope;
  const { total, lines, ...rest } = envelope.data as PlacedV2;
  return {
    ...envelope,
    type: 'tradewind.order.placed.v1',
    data: {
      ...rest,
      currency: total.currency,
      lines: lines.map((line) => ({ ...line, unitPrice: line.unitPrice.amount })),
    },
  };
}
