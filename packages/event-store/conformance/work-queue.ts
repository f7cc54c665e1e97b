import { afterEach, beforeEach } from '@jest/globals';
import type { Delivery, DeliveryOutcome } from '@tradewind/tasks/port.ts';
import type pg from 'pg';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';

export const DONE: DeliveryOutcome = { type: 'done' };
export const TOPOLOGY = {
  exchanges: [{ name: 'commands', kind: 'topic' as const }],
  queues: [{ name: 'work', retry: { attempts: 2, delayMs: 1, factor: 1, maxDelayMs: 1 } }],
  bindings: [{ exchange: 'commands', queue: 'work', pattern: '#' }],
};

export const numberOf = ({ envelope }: Delivery) => (envelope.data as { n: number }).n;

/** Gives each test a new database and a connection to it. What a test adds to `closing` runs after it, the last first. */
export function useDatabase() {
  const current = {} as { url: string; admin: pg.Client; closing: (() => unknown)[] };
  beforeEach(async () => {
    const { url, drop } = await testDatabase();
    const admin = await connectTo(url);
    Object.assign(current, { url, admin, closing: [drop, () => admin.end()] });
  });
  afterEach(async () => {
    for (const close of current.closing.reverse()) await close();
  });
  return current;
}
