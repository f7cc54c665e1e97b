import { expect, test } from '@jest/globals';
import { describeSingleNode, findSingleNodes, type Placement } from './single-nodes.ts';

const on = (nodes: string, labels: Record<string, string> = {}) => [...nodes].map((node) => ({ node, labels }));
const part = (name: string, component: string) => ({
  'app.kubernetes.io/name': name,
  'app.kubernetes.io/component': component,
});

/** Each letter is a pod on the node of that name. */
const SPREAD = {
  gateway: 'ab',
  rooms: 'bc',
  console: 'a',
  database: 'abc',
  ownPod: '',
  kafka: 'abc',
  rabbitmq: 'abc',
  operator: 'ab',
  plugin: 'd',
};

function placed(change: Partial<typeof SPREAD>, cluster: Partial<Placement['postgres'][number]> = {}): Placement {
  const at = { ...SPREAD, ...change };
  return {
    pods: [
      ...(['gateway', 'rooms', 'console'] as const).flatMap((name) => on(at[name], part(name, 'service'))),
      ...on(at.database, { 'cnpg.io/cluster': 'database', 'cnpg.io/podRole': 'instance' }),
      ...on(at.ownPod, part('postgres', 'server')),
      ...on(at.kafka, { 'strimzi.io/pool-name': 'brokers' }),
      ...on(at.rabbitmq, part('rabbitmq', 'server')),
    ],
    postgres: at.database ? [{ name: 'database', instances: at.database.length, hasBucket: true, ...cluster }] : [],
    operators: on(at.operator),
    plugins: on(at.plugin),
  };
}

test.each([
  [{ operator: 'bb' }, ['b'], "CloudNativePG's only operator"],
  [{ plugin: 'c' }, ['c'], 'the Barman Cloud plugin'],
  [{ gateway: 'a', rooms: 'aa' }, ['a'], 'every ready pod of gateway, rooms'],
  [{ database: 'abb' }, ['b'], '2 of the 3 instances of the PostgreSQL cluster database'],
  [{ database: 'ab' }, ['a', 'b'], '1 of the 2 instances'],
  [{ database: '', ownPod: 'c' }, ['c'], "PostgreSQL's only pod"],
  [{ kafka: 'aac' }, ['a'], '2 of the 3 ready pods of Kafka'],
  [{ rabbitmq: 'bc' }, ['b', 'c'], '1 of the 2 ready pods of RabbitMQ'],
])('%j depends on the nodes %j', (change, nodes, has) => {
  const found = findSingleNodes(placed(change));
  expect(found.map(({ node }) => node)).toEqual(nodes);
  for (const each of found) expect(describeSingleNode(each)).toContain(`the node ${each.node}. It has ${has}`);
});

test.each([
  ['is spread', {}, {}],
  ['has its only operator apart from the databases', { operator: 'd' }, {}],
  ['has no bucket', { plugin: 'a' }, { hasBucket: false }],
  ['still makes an instance', { database: 'a', operator: 'bc' }, { instances: 3 }],
  ['replicates nothing', { gateway: 'a', database: 'a', kafka: 'a', rabbitmq: 'a', operator: 'a' }, {}],
])('an installation that %s gets no finding', (_, change, cluster) => {
  expect(findSingleNodes(placed(change, cluster))).toEqual([]);
});
