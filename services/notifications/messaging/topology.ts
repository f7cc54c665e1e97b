import { exchangeDeclaration, exchanges, notificationsQueue } from '@tradewind/contracts/topology.ts';
import type { Topology } from '@tradewind/tasks/port.ts';

export const topology: Topology = {
  exchanges: [exchangeDeclaration('notifications')],
  queues: [{ name: notificationsQueue }],
  bindings: ['order.confirmed.*', 'order.cancelled.*'].map((pattern) => ({
    exchange: exchanges.notifications,
    queue: notificationsQueue,
    pattern,
  })),
};
