import type { OwnSource } from '@tradewind/ledger/sources.ts';
import { postgresBook, postgresNotifications, postgresOrderHistory } from '../postgres/read-models.ts';
import { memoryReaders } from './memory.ts';
import type { ShopReaders } from './readers.ts';

export const shopSources: OwnSource<ShopReaders> = {
  postgres: (url) => ({
    provider: postgresBook(url('provider')),
    orderHistory: postgresOrderHistory(url('order_history')),
    notifications: postgresNotifications(url('notifications')),
  }),
  memory: memoryReaders,
};
