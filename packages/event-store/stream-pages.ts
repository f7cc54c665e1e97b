import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { EventStore, LoadedStream, StreamRead } from './port.ts';

type Loader = Pick<EventStore, 'load'>;

/** Returns the version up to which a load has come. */
export function versionReached({ version, events }: LoadedStream): number {
  return events.at(-1)?.streamversion ?? version;
}

/** Yields a stream's first page, and then loads the further ones, at least up to the version that the first one names. */
export async function* pagesFrom(store: Loader, first: LoadedStream): AsyncGenerator<LoadedStream> {
  for (let page: LoadedStream | undefined = first; page;) {
    yield page;
    const after: number = versionReached(page);
    if (after >= Math.min(first.version, page.version)) return;
    [page] = await store.load([{ stream: first.stream, after, isPaged: true }]);
  }
}

/** Loads a stream page by page. */
export async function* loadPages(store: Loader, wanted: StreamRead): AsyncGenerator<LoadedStream> {
  for (const first of await store.load([{ ...wanted, isPaged: true }])) yield* pagesFrom(store, first);
}

/** Yields the events of a stream, and holds one page of them at a time. */
export async function* eventsOf(store: Loader, stream: string): AsyncGenerator<Envelope> {
  for await (const { events } of loadPages(store, { stream })) yield* events;
}
