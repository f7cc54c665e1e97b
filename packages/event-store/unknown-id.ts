import { askIfMeant, findNearNames } from '@tradewind/messages/near-names.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import type { EventStore } from './port.ts';

/** So many names are read at each place of the index. */
const NEIGHBOURS = 50;

/**
 * Tells an operator why an id has no stream: it has expired, or it is like an id that has one. It reads a few names of the
 * same tenant from the index, and no event, so it may miss a slip at the beginning of an id.
 * @param streams the name of the saga's or the aggregate's streams
 * @returns a sentence with a space before it, or nothing
 */
export async function explainUnknownId(
  store: EventStore,
  streams: string,
  tenant: string | undefined,
  id: string,
): Promise<string> {
  const prefix = `${streams}-${scopedId(tenant, '')}`;
  if ((await store.findTombstones?.([prefix + id]))?.length) return ' It has expired, and its id cannot be used again.';
  const bare = id.startsWith(`${streams}-`) ? id.slice(streams.length + 1) : id;
  const beginnings = [
    bare,
    bare.toLowerCase(),
    bare.toUpperCase(),
    bare.slice(0, -1),
    bare.slice(0, bare.length >> 1),
    '',
  ];
  const ids: string[] = [];
  for (const beginning of new Set(beginnings))
    for (const { stream } of await store.listStreams(prefix + beginning, '', NEIGHBOURS))
      ids.push(stream.slice(prefix.length));
  // The streams of all other tenants lie among those of a first tenant.
  const own = ids.filter((each) => !each.includes('/'));
  const near = own.includes(bare) ? [bare] : findNearNames(id, own);
  return askIfMeant(near.map((each) => scopedId(tenant, each)));
}
