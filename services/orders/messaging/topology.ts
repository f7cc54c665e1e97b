import { exchangeDeclaration, exchanges, consumerGroups, topics } from '@tradewind/contracts/topology.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import type { TopicSpec } from '@tradewind/log/port.ts';
import type { Topology } from '@tradewind/tasks/port.ts';

/** Consumer group of the sagas, and consumer in their inbox. */
export const SAGA_GROUP = consumerGroups.sagas;

/** The saga reads all topics: any service may take part in it. This service writes `topics.orders`. */
export const sagaTopics: TopicSpec[] = Object.values(topics).map((name) => ({ name, partitions: PARTITIONS }));

/** Exchanges that orders publishes to, and this replica's queue for changes of the catalogue. */
export function topology(catalogueQueue: string): Topology {
  return {
    exchanges: [
      exchangeDeclaration('commands'),
      exchangeDeclaration('notifications'),
      exchangeDeclaration('broadcast'),
    ],
    queues: [{ name: catalogueQueue, temporary: true }],
    bindings: [{ exchange: exchanges.broadcast, queue: catalogueQueue, pattern: '' }],
  };
}
