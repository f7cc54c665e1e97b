import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import { storeErrors, type EventStore, type StreamRead } from '../port.ts';
import type { Database } from './database.ts';
import { findEventIds, findHandled, findLevels, loadStreams } from './read.ts';

/** Streams, and levels, ids or inbox rows, that one statement reads, at most. A single call may ask for more. */
const MAX_STREAMS = 50;
const MAX_LEVELS = 1_000;

/**
 * Batches concurrent reads into one round trip. A read never joins a statement that is in flight already, so it sees
 * all commits made before the call.
 */
export function shareReads(
  database: Database,
): Pick<EventStore, 'load' | 'findLevels' | 'findHandled' | 'findEventIds'> {
  const inboxes = new Map<string, (messageIds: string[]) => Promise<string[]>>();
  const shareInbox = (consumer: string) =>
    share(MAX_LEVELS, async (calls: string[][]) => {
      const found = new Set(await findHandled(database, consumer, calls.flat()));
      return calls.map((messageIds) => [...new Set(messageIds)].filter((id) => found.has(id)));
    });
  return {
    findHandled(consumer, messageIds) {
      const find = inboxes.get(consumer) ?? shareInbox(consumer);
      inboxes.set(consumer, find);
      return find(messageIds);
    },
    load: share(MAX_STREAMS, async (calls: StreamRead[][]) => {
      const loaded = await loadStreams(database, calls.flat());
      return calls.map((wanted) => loaded.splice(0, wanted.length));
    }),
    findEventIds: share(MAX_LEVELS, async (calls: Parameters<EventStore['findEventIds']>[0][]) => {
      const ids = await findEventIds(database, calls.flat());
      return calls.map((places) => ids.splice(0, places.length));
    }),
    findLevels: share(MAX_LEVELS, async (calls: string[][]) => {
      const levels = await findLevels(database, [...new Set(calls.flat())]);
      return calls.map((names) => new Set(names)).map((names) => levels.filter(({ name }) => names.has(name)));
    }),
  };
}

/**
 * Lets concurrent calls share one statement. If the server refuses a statement, each of its calls is sent by itself:
 * only the one at fault fails.
 */
function share<Wanted, Found>(maxWeight: number, send: (calls: Wanted[][]) => Promise<Found[][]>) {
  const batcher = new Batcher({ send, weigh: (wanted: Wanted[]) => wanted.length, maxWeight });
  return (wanted: Wanted[]): Promise<Found[]> =>
    batcher.add(wanted).catch(async (error: unknown) => {
      if (!storeErrors.is(error, 'event-invalid')) throw error;
      return (await send([wanted])).flat();
    });
}
