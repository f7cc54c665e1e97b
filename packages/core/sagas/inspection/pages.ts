import type { EventStore } from '@tradewind/event-store/port.ts';

/**
 * A place in a list of sagas. Open sagas are ordered by `since` and id. All others are ordered by id, or by the position of
 * their first event, which `since` then holds.
 */
export interface ListCursor {
  id: string;
  since: number;
}

/** The ids of some sagas, and the place after which more may follow. */
interface PageOfIds {
  places: ListCursor[];
  next: ListCursor | undefined;
}

export async function readByIds(
  store: EventStore,
  prefix: string,
  after: ListCursor | undefined,
  limit: number,
): Promise<PageOfIds> {
  const streams = await store.listStreams(prefix, prefix + (after?.id ?? ''), limit);
  const places = streams.map(({ stream }) => ({ id: stream.slice(prefix.length), since: 0 }));
  return { places, next: places.at(-1) };
}

export async function readNewest(
  store: EventStore,
  prefix: string,
  after: ListCursor | undefined,
  limit: number,
): Promise<PageOfIds> {
  const { streams, next } = await store.listNewestStreams(prefix, after?.since ?? Number.MAX_SAFE_INTEGER, limit);
  return {
    places: streams.map(({ stream, position }) => ({ id: stream.slice(prefix.length), since: position })),
    next: next === undefined ? undefined : { id: '-', since: next },
  };
}
