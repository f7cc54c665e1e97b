import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Client } from '../../test/bed/client.ts';

export interface LogPage {
  events: Envelope[];
  nextCursor: string;
  more: boolean;
}

/** Reads a service's log over HTTP to its end, as one page. */
export async function readLog(client: Client, service: string, cursor?: string): Promise<LogPage> {
  const page = await client.call<LogPage>(`/log/${service}?limit=500${cursor ? `&cursor=${cursor}` : ''}`);
  if (!page.more) return page;
  const rest = await readLog(client, service, page.nextCursor);
  return { ...rest, events: [...page.events, ...rest.events] };
}
