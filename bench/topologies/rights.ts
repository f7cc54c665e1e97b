import { topics } from '@tradewind/contracts/topology.ts';
import { databaseName } from '@tradewind/core/services/access.ts';
import { message } from '@tradewind/log/conformance/harness.ts';
import type { ComposePlatform } from '@tradewind/run/compose/platform.ts';
import { composeOwnerAccess } from '@tradewind/run/compose/servers/owner-access.ts';
import { requireDatabaseUrl } from '@tradewind/run/running-system/brokers.ts';
import { ServerUsers } from '../../e2e/harness/users.ts';
import { withClient } from '../../test/harness/database.ts';
import { loadShop } from './shop/loaded.ts';

const READER = 'order-history';
/** The codes with which PostgreSQL and the log refuse a user. Any other error proves nothing, and ends the experiment. */
const REFUSALS: unknown[] = ['42501', 'log-forbidden'];
/** This statement needs the right to insert events, and inserts none. */
const INSERT = `insert into events (stream, version, envelope) select 'order-o', 1, '{}' where false`;

export interface Attempts {
  what: string;
  writes: boolean;
  tried: number;
  allowed: number;
}

/** Tries to read and to write events with the credentials of order-history. */
export async function tryRights(platform: ComposePlatform): Promise<Attempts[]> {
  const system = await loadShop();
  const { databases } = composeOwnerAccess(system, platform.folder, platform.project.ports)(READER);
  const query = (service: string, sql: string) => {
    const url = new URL(requireDatabaseUrl(databases, databaseName(READER)));
    url.pathname = databaseName(service);
    return withClient(url.href, (client) => client.query(sql));
  };
  const stores = system.services.filter(({ needs }) => needs.store).map(({ name }) => name);
  const names = Object.values(topics);
  const users = new ServerUsers(platform);
  try {
    const log = await users.log(READER);
    const read = async (what: string, targets: string[], attempt: (target: string) => Promise<unknown>) => ({
      what,
      writes: false,
      tried: targets.length,
      allowed: await countAllowed(targets, attempt),
    });
    const write: typeof read = async (...all) => ({ ...(await read(...all)), writes: true });
    return [
      await read('read its view', [READER], (own) => query(own, 'select from views.rows limit 1')),
      await read('read a topic', names, (topic) => log.read(topic, 0, 0, 1)),
      await write('insert into a service’s events', stores, (store) => query(store, INSERT)),
      await write('publish to a topic', names, (topic) => log.publish(topic, [message('o', 1)])),
    ];
  } finally {
    await users.close();
  }
}

async function countAllowed(targets: string[], attempt: (target: string) => Promise<unknown>): Promise<number> {
  let allowed = 0;
  for (const target of targets)
    try {
      await attempt(target);
      allowed += 1;
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && REFUSALS.includes(error.code))) throw error;
    }
  return allowed;
}
