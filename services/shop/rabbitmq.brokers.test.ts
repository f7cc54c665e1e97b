import { afterEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { commandExchange } from '@tradewind/messages/names.ts';
import { rabbitDefinitions } from '@tradewind/run/compose/servers/rabbitmq.ts';
import { openRabbitTasks } from '@tradewind/tasks/rabbitmq/tasks.ts';
import { createVhost, type Vhost } from '../../test/brokers/vhost.ts';
import { shop } from './loaded.ts';

interface Exchange {
  name: string;
  vhost: string;
  type: string;
  durable: boolean;
  auto_delete: boolean;
  internal: boolean;
  arguments: object;
}

const definitions = rabbitDefinitions(shop, () => '') as {
  exchanges: Exchange[];
  topic_permissions: { exchange: string }[];
};
const ends: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function vhost(): Promise<Vhost> {
  const made = await createVhost();
  ends.push(() => made.drop());
  return made;
}

/**
 * Calls RabbitMQ's management API as an administrator.
 * @returns its response
 */
async function ask({ url, management }: Vhost, what: 'exchanges' | 'definitions', body?: object): Promise<unknown> {
  const { username, password, pathname } = new URL(url);
  const answer = await fetch(`${management}/api/${what}${pathname}`, {
    method: body ? 'POST' : 'GET',
    headers: { authorization: `Basic ${btoa(`${username}:${password}`)}`, 'content-type': 'application/json' },
    ...(body && { body: JSON.stringify(body) }),
  });
  if (!answer.ok) throw new Error(`${what}: ${answer.status} ${await answer.text()}`);
  return body ? undefined : answer.json();
}

/** Declares all queues and exchanges, as the services do. */
async function declareAll({ url }: Vhost): Promise<void> {
  const tasks = await openRabbitTasks({ url, name: 'exchanges', clock, random });
  ends.push(() => tasks.close());
  await tasks.declare({
    exchanges: [commandExchange, inventory.CatalogueChanged.exchange, notifications.NotifyCustomer.exchange],
    queues: [],
    bindings: [],
  });
}

const plain = (all: Exchange[]) =>
  all
    .filter(({ name }) => name.startsWith('tradewind.'))
    .map(({ name, type, durable, auto_delete, internal, arguments: args }) => ({
      name,
      type,
      durable,
      auto_delete,
      internal,
      arguments: args,
    }))
    .sort((a, b) => a.name.localeCompare(b.name));

test('exchanges that rights are given on are defined as services declare them, whoever comes first', async () => {
  expect(definitions.topic_permissions.length).toBeGreaterThan(0);
  for (const { exchange } of definitions.topic_permissions)
    expect(definitions.exchanges.map(({ name }) => name)).toContain(exchange);

  const byServices = await vhost();
  await declareAll(byServices);
  expect(plain((await ask(byServices, 'exchanges')) as Exchange[])).toEqual(plain(definitions.exchanges));

  const byDefinitions = await vhost();
  await ask(byDefinitions, 'definitions', { exchanges: plain(definitions.exchanges) });
  await declareAll(byDefinitions);
  expect(plain((await ask(byDefinitions, 'exchanges')) as Exchange[])).toEqual(plain(definitions.exchanges));
});
