import { randomUUID } from 'node:crypto';
import { sql, withClient } from '../../../test/harness/database.ts';
import type { RunningPlatform } from './platform.ts';

// No API can produce these states, so they are made in SQL. The tables and functions used are stored data, which every
// release keeps.

export const POISONED_QUEUE = 'customers.reserve-credit';

/** Runs `work` while the payment provider cannot write, so that sagas wait for their payments. */
export function whileProviderHangs<Result>(platform: RunningPlatform, work: () => Promise<Result>): Promise<Result> {
  return withClient(platform.databases.provider, async (client) => {
    await client.query('begin; lock table entries in exclusive mode');
    return work();
  });
}

/** Sends a command of a version that no release knows, which becomes a dead letter. */
export async function sendUnknownCommand(platform: RunningPlatform): Promise<void> {
  const envelope = createEnvelope('tradewind.credit.reserve.v99', 'o-dead');
  const task = { exchange: 'tradewind.commands', routingKey: POISONED_QUEUE, envelope };
  const insert = 'insert into tasks.messages (queue, task) select id, $2 from tasks.queues where name = $1';
  await sql(platform.databases.brokers, insert, [POISONED_QUEUE, task]);
}

/** Publishes an event of a version that no release knows, which its consumers park. */
export async function publishUnknownEvent(platform: RunningPlatform): Promise<void> {
  const record = { key: 'o-parked', envelope: createEnvelope('tradewind.credit.reserved.v99', 'o-parked') };
  await sql(
    platform.databases.brokers,
    `select log.publish(array[partition_id], '{1}', $1, '{1}', '{0}')
       from log.partitions join log.topics using (topic_id) where name = 'tradewind.customers' and partition = 0`,
    [JSON.stringify(record)],
  );
}

function createEnvelope(type: string, orderId: string): object {
  return {
    specversion: '1.0',
    id: randomUUID(),
    source: '/compat',
    type,
    subject: orderId,
    time: new Date().toISOString(),
    datacontenttype: 'application/json',
    partitionkey: orderId,
    correlationid: orderId,
    causationid: 'compat',
    data: {},
  };
}
