import { notifications } from '@tradewind/contracts/notifications.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { keyOf, type Notification } from '@tradewind/notifications/domain/notification.ts';
import { createMemoryChargeStore } from '@tradewind/payments/simulated-provider/memory/charge-store.ts';
import { simulatedProvider } from '@tradewind/payments/simulated-provider/port.ts';
import type { NotificationRow, ShopReaders } from './readers.ts';

const PAGE = 1_000;

/** Creates the memory adapters of the shop's own ports, on the state that the services' processes share. */
export function memoryAdapters(memory: SystemMemory) {
  return {
    book: memory.keptBy('payments', simulatedProvider, createMemoryChargeStore),
  };
}

export function memoryReaders(memory: SystemMemory): ShopReaders {
  const { book } = memoryAdapters(memory);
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
    notifications: { rows: () => readNotifications(memory) },
  };
}

async function* readNotifications(memory: SystemMemory): AsyncIterable<NotificationRow> {
  const told = [...memory.of('notifications').store.streams.values()]
    .flat()
    .filter(({ type }) => type.startsWith(`${notifications.CustomerNotified.definition.type}.`))
    .map(({ data }) => data as Notification);
  for (const [key, { orderId, at }] of new Map(told.reverse().map((each) => [keyOf(each), each])))
    yield { orderId, kind: key.slice(orderId.length + 1), at: Date.parse(at) };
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
