import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { EventStore, LoadedStream, StreamRead } from './port.ts';

type Loader = Pick<EventStore, 'load'>;

/** A first page may have a few events however large they are, so only this many streams share one load. */
const STREAMS_AT_ONCE = 10;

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

/**
 * Yields many streams in turn, each as a whole. Of the next ones, only the first pages are in memory.
 * @param keep returns what to keep of an event
 */
export async function* loadEach(
  store: Loader,
  streams: string[],
  keep = (event: Envelope) => event,
): AsyncGenerator<LoadedStream> {
  for (let at = 0; at < streams.length; at += STREAMS_AT_ONCE) {
    const wanted = streams.slice(at, at + STREAMS_AT_ONCE).map((stream) => ({ stream, isPaged: true }));
    for (const first of await store.load(wanted)) {
      const pages: Envelope[][] = [];
      for await (const { events } of pagesFrom(store, first)) pages.push(events.map(keep));
      yield { ...first, events: pages.flat() };
    }
  }
}
