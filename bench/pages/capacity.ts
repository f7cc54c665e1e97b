import { PRODUCTION_PARTITIONS } from '@tradewind/deploy/chart/values.ts';
import type { BenchmarkResult } from '../result.ts';
import { figure, tableRow } from './figures.ts';

const RATES = [1_000, 10_000];
/** The share of its cores that a part may use, so that it has room for bursts. */
const UTILISATION = 0.7;
const DEFAULT_PARTITIONS = 4;
const SERVER_CORES = 32;
const SERVERS: Record<string, string> = { postgres: 'PostgreSQL', kafka: 'Kafka', rabbitmq: 'RabbitMQ' };
/** The services whose pods share the partitions of topics. */
const LOG_READERS = ['orders', 'order-history'];
const RELAY_REMEDIES = {
  kafkajs: '`KAFKA_CLIENT=platformatic`.',
  platformatic:
    'No setting does: [one relay at a time](/docs/adr/0004-relay-leads-by-a-lease-row.md) publishes a service’s events.',
};
const RELAY_ROW = 'a backlog of 200,000 drained';

/** The median of one of the inputs of `topologies/cost`, which are all per order. */
type Input = (name: string) => number;

interface Limit {
  what: string;
  rate: number;
  remedy: string;
}

/**
 * Calculates the section of docs/evidence/capacity.md on rates that were not measured.
 * @returns undefined while the costs of an order have not been measured
 */
export function calculatedCapacity(results: BenchmarkResult[]): string | undefined {
  const cost = results.find(({ name }) => name === 'topologies/cost');
  if (!cost?.inputs) return undefined;
  const { inputs } = cost;
  const input: Input = (name) => inputs[name]?.median ?? NaN;
  const parts = Object.entries(inputs)
    .filter(([name]) => name.startsWith('cpu/') && name !== 'cpu/monolith')
    .map(([name, { median }]) => ({ name: name.slice('cpu/'.length), ms: median }));
  const relayed = (client: string) =>
    results.flatMap(({ rows }) => rows).find(({ what }) => what === `${RELAY_ROW}, ${client}`)?.ours.median;
  const limits = findLimits(input, relayed);
  const perRate = (cell: (rate: number) => string) => RATES.map(cell);
  const total = parts.reduce((sum, { ms }) => sum + ms, 0);
  const partLine = (name: string, ms: number, hasPods: boolean) =>
    tableRow([
      name,
      figure(ms),
      ...RATES.flatMap((rate) => [figure((ms * rate) / 1_000), hasPods ? whole(Math.ceil(rate / carried(ms))) : '']),
    ]);
  const flowLine = (what: string, each: number, unit: string, factor: number) =>
    tableRow([what, figure(each), ...perRate((rate) => `${figure(each * rate * factor)} ${unit}`)]);
  return [
    '## With thousands of orders a second (calculated)',
    '',
    '**These figures are calculated, not measured.** `make docs` multiplies what an order cost each part [at full load in the compose',
    `topology](/bench/reports/monolith-or-services.md#services-cost-more) (${cost.at.slice(0, 10)} · ${cost.machine}). A pod of Node is counted as`,
    `one core, and every core as ${100 * UTILISATION} % busy. The cost of an order is taken as constant. Larger batches would lower it; replicas of the`,
    'brokers, more partitions, a real network and [more pods of a service](/bench/reports/orders.md#the-hotel-as-services) would raise it.',
    'So each limit below assumes that four pods carry four times as much as one.',
    'Read the result as an order of magnitude.',
    '',
    tableRow([
      'part',
      'CPU an order, ms (measured)',
      ...RATES.flatMap((rate) => [`busy cores at ${whole(rate)}/s`, 'pods']),
    ]),
    `|---|--:|${'--:|--:|'.repeat(RATES.length)}`,
    ...parts.map(({ name, ms }) => partLine(SERVERS[name] ?? name, ms, !(name in SERVERS))),
    partLine('all', total, false),
    '',
    tableRow(['what is written', 'an order (measured)', ...perRate((rate) => `at ${whole(rate)}/s`)]),
    `|---|--:|${'--:|'.repeat(RATES.length)}`,
    flowLine('events to Kafka', input('events'), 'a second', 1),
    flowLine('WAL, KB', input('wal'), 'MB a second', 1 / 1_024),
    flowLine('growth of the databases before pruning, KB', input('databases'), 'TB a day', 86_400 / 1_024 ** 3),
    '',
    `**The first limit** that more pods do not lift is ${limits[0]?.what}, at about ${roughly(limits[0]?.rate ?? NaN)} orders a second.`,
    `The monolith’s one process would fill a whole core at about ${roughly(1_000 / input('cpu/monolith'))}.`,
    '',
    '| limit | orders a second, about | what lifts it |',
    '|---|--:|---|',
    ...limits.map(({ what, rate, remedy }) => tableRow([what, roughly(rate), remedy])),
    '',
    'The limits of partitions count all of a service’s CPU, although further pods can take its requests. Disks, networks, connections to',
    'PostgreSQL and the lock on a product that all orders want are not calculated, and may come earlier.',
    '',
  ].join('\n');
}

/** Returns the limits that more pods do not lift, the lowest first. @param relayed events a second of one relay */
function findLimits(input: Input, relayed: (client: string) => number | undefined): Limit[] {
  const ofServer = (name: string, remedy: string): Limit => ({
    what: `one ${SERVERS[name]} server of ${SERVER_CORES} cores`,
    rate: SERVER_CORES * carried(input(`cpu/${name}`)),
    remedy,
  });
  const ofRelay = ([client, remedy]: [string, string]): Limit => ({
    what: `the one relay of the busiest topic with ${client}, at [its measured rate](/bench/reports/storage.md#kafka-and-rabbitmq)`,
    rate: (UTILISATION * (relayed(client) ?? NaN)) / input('longestTopic'),
    remedy,
  });
  return [
    ...LOG_READERS.map((name) => ({
      what: `the default of ${DEFAULT_PARTITIONS} partitions for the pods of ${name}`,
      rate: DEFAULT_PARTITIONS * carried(input(`cpu/${name}`)),
      remedy: `[Raise the partitions](/docs/operate/scaling.md#raise-the-partitions) during a stop. A new project has ${PRODUCTION_PARTITIONS} in production, for about ${roughly(PRODUCTION_PARTITIONS * carried(input(`cpu/${name}`)))}.`,
    })),
    ofServer('postgres', 'A server for each service’s database. Tradewind does not shard one service’s database.'),
    ofServer('kafka', 'More brokers.'),
    ofServer('rabbitmq', 'More nodes. One queue stays on one leader.'),
    ...Object.entries(RELAY_REMEDIES)
      .filter(([client]) => relayed(client))
      .map(ofRelay),
  ].sort((a, b) => a.rate - b.rate);
}

/** Returns the orders a second that one core carries if each takes `ms` of it. */
const carried = (ms: number) => (UTILISATION * 1_000) / ms;

const whole = (value: number) => value.toLocaleString('en');

const roughly = (value: number) => whole(Number(value.toPrecision(2)));
