import { topics } from '@tradewind/contracts/topology.ts';
import type { SystemMemory } from '@tradewind/declaration/runtime/memory-ports.ts';
import { DurableNotifications, memoryNotifications } from '@tradewind/notifications/model/memory/model.ts';
import { notificationModel } from '@tradewind/notifications/service.ts';
import { DurableReadModel } from '@tradewind/order-history/read-model/memory/generations.ts';
import { memoryReadModel } from '@tradewind/order-history/read-model/memory/read-model.ts';
import { readModel } from '@tradewind/order-history/service.ts';
import { createMemoryChargeStore } from '@tradewind/payments/simulated-provider/memory/charge-store.ts';
import { simulatedProvider } from '@tradewind/payments/simulated-provider/port.ts';
import type { ShopReaders } from './readers.ts';

const PAGE = 1_000;

/** Creates the memory adapters of the shop's own ports, on the state that the services' processes share. */
export function memoryAdapters(memory: SystemMemory) {
  return {
    book: memory.keptBy('payments', simulatedProvider, createMemoryChargeStore),
    history: memoryReadModel(memory.keptBy('order-history', readModel, () => new DurableReadModel())),
    notices: memoryNotifications(memory.keptBy('notifications', notificationModel, () => new DurableNotifications())),
  };
}

export function memoryReaders(memory: SystemMemory): ShopReaders {
  const { book, history, notices } = memoryAdapters(memory);
  const entries = () =>
    pages(async (after: string | undefined) => {
      const rows = await book.list(after ?? '', PAGE);
      return { rows, next: rows.at(-1)?.key };
    });
  return {
    provider: {
      entries,
      async *partRefunds() {
        for await (const { key } of entries()) yield* await book.partRefunds(key);
      },
    },
    orderHistory: {
      positions: async () => (await history.positions()).filter(({ topic }) => topic === topics.orders),
      rows: () =>
        pages(async (cursor: Parameters<typeof history.list>[1]) => {
          const { orders: rows, next } = await history.list({}, cursor, PAGE);
          return { rows, next };
        }),
    },
    notifications: {
      rows: () =>
        pages(async (cursor: Parameters<typeof notices.list>[1]) => {
          const { notifications: rows, next } = await notices.list({}, cursor, PAGE);
          return { rows, next };
        }),
    },
  };
}

async function* pages<Cursor, Row>(
  page: (cursor: Cursor | undefined) => Promise<{ rows: Row[]; next: Cursor | undefined }>,
): AsyncIterable<Row> {
  let cursor: Cursor | undefined;
  do {
    const { rows, next } = await page(cursor);
    yield* rows;
    cursor = next;
  } while (cursor !== undefined);
}
