import type { OwnSource } from '@tradewind/upkeep/ledger/sources.ts';
import { postgresNotifications } from '../postgres/notifications.ts';
import { postgresBook } from '../postgres/read-models.ts';
import { memoryReaders } from './memory.ts';
import type { ShopReaders } from './readers.ts';

export const shopSources: OwnSource<ShopReaders> = {
  postgres: (url) => ({
    // A system with a provider of its own has no such database, and does not read this.
    provider: {
      entries: (selection) => postgresBook(url('provider')).entries(selection),
      partRefunds: (selection) => postgresBook(url('provider')).partRefunds(selection),
    },
    notifications: postgresNotifications(url('notifications')),
  }),
  memory: memoryReaders,
};
