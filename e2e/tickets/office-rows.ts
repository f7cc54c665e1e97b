import type { Client } from '../../test/bed/client.ts';
import { readLog } from '../harness/read-log.ts';

interface Fields {
  orderId: string;
  customerId: string;
  showId: string;
  title: string;
  price: number;
}

/**
 * Works out the lines of a venue's back-office list from the start of the log, without the projection's code.
 * @param nameOf gives a customer's last name, since the log has it sealed.
 */
export async function foldOfficeRows(client: Client, venue: string, nameOf: (id: string) => string): Promise<string[]> {
  const logged = [await readLog(client, 'shows'), await readLog(client, 'sales')].flatMap(({ events }) => events);
  const events = [...new Map(logged.map((each) => [each.id, each])).values()].filter(({ tenant }) => tenant === venue);
  const dataOf = (type: string) =>
    events.flatMap((each) => (each.type === `tradewind.${type}.v1` ? (each.data as Fields) : []));
  const titles = new Map(dataOf('shows.announced').map(({ showId, title }) => [showId, title]));
  const held = Map.groupBy(dataOf('shows.held'), ({ orderId }) => orderId);
  const linesOf = (orderId: string) =>
    [...Map.groupBy(held.get(orderId) ?? [], ({ showId }) => showId)].map(([showId, seats]) => [
      titles.get(showId),
      seats.length,
      seats.reduce((sum, { price }) => sum + price, 0),
    ]);
  const rows = ['confirmed', 'cancelled'].flatMap((status) =>
    dataOf(`sales.${status}`).flatMap(({ orderId, customerId }) =>
      (held.has(orderId) ? linesOf(orderId) : [['', '', '']]).map((line) =>
        [orderId, nameOf(customerId), ...line, status].join(),
      ),
    ),
  );
  return rows.sort();
}
