import { topics } from '@tradewind/contracts/topology.ts';
import { timeline } from '../domain/timeline.ts';
import { Projector } from '../messaging/projector.ts';
import type { ReadModel } from '../read-model/port.ts';
import type { Projection } from '../read-model/projection.ts';
import { envelopesOfTopic, toLogRecords, type PublishedEvent } from './order-events.ts';

/** Folds all events, each topic as one batch of one partition. */
export async function foldAll(model: Projection, published: PublishedEvent[]): Promise<void> {
  const projector = new Projector(model, { read: () => Promise.resolve([]) });
  for (const topic of Object.values(topics))
    await projector.project(toLogRecords(topic, envelopesOfTopic(topic, published)));
}

/** Reads everything that a read model shows to its readers. */
export async function readEverything(model: ReadModel) {
  const { orders } = await model.list({}, undefined, 1_000);
  const trails = await Promise.all(orders.map(async (order) => timeline(await model.audit(order.orderId), order)));
  return { orders, trails, counts: await model.counts() };
}
