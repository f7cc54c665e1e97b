import path from 'node:path';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { nodeOf, type Version } from '../../test/bed/versions.ts';
import type { Shop } from '../data/clients/shop.ts';
import { isBefore } from '../releases.ts';
import type { Publication } from './publish-program.ts';
import type { RunningVersion } from './running-version.ts';

export const POISONED_QUEUE = 'payments.take-payment';

export interface ParkedRecord {
  id: string;
  key: string;
  code: string;
  attempts: number;
}

export interface DeadLetter {
  queue: string;
  id: string;
  at: number;
  reason: string;
  envelope: Envelope;
}

/** Lists the groups that park the event in a release. */
export function groupsOf({ name }: Version): string[] {
  const views = ['order-history.view.orders.v1', 'order-history.view.audit-trail.v1'];
  return [...(isBefore(name, '0.9.0') ? ['order-history'] : views), 'orders.saga'];
}

/**
 * Publishes an event and a command of a version that no program knows: the groups park the event, and the command
 * becomes a dead letter.
 */
export async function publishPoison(running: RunningVersion, orderId: string): Promise<void> {
  const envelope = (type: string): Envelope => ({
    specversion: '1.0',
    id: `${type}-${orderId}`,
    source: '/tradewind/elsewhere',
    type,
    subject: `order-${orderId}`,
    time: new Date().toISOString(),
    datacontenttype: 'application/json',
    partitionkey: orderId,
    correlationid: orderId,
    causationid: 'by-hand',
    data: { orderId },
  });
  const publication: Publication = {
    root: running.version.root,
    url: running.databaseUrl('brokers'),
    topic: 'tradewind.orders',
    records: [{ key: orderId, envelope: envelope('tradewind.order.placed.v99') }],
    tasks: [
      { exchange: 'tradewind.commands', routingKey: POISONED_QUEUE, envelope: envelope('tradewind.payment.take.v99') },
    ],
  };
  const args = [path.join(import.meta.dirname, 'publish-program.ts'), JSON.stringify(publication)];
  await running.shell.run(nodeOf(running.version), ...args);
}

/** Polls a group's parked records until `fits` accepts them, and returns them. */
export async function waitForParked(shop: Shop, group: string, fits: (records: ParkedRecord[]) => boolean) {
  const path = `/parked/${group}?state=parked`;
  const reply = await shop.operator.poll<{ records: ParkedRecord[] }>(path, (lot) => fits(lot.records));
  return reply.body.records;
}

export function listDeadLetters(shop: Shop): Promise<DeadLetter[]> {
  return shop.json('dead-letters', 'list');
}
