import type { RequestListener } from 'node:http';
import type { OrderView } from '@tradewind/shop/demo/outcomes.ts';

/** Answers the two questions of the load from memory: how many orders have ended, and how long they took. */
export class Tally {
  readonly #ended: OrderView[] = [];

  /** Call it once the end of the order is stored. */
  add(orderId: string, placedAt: string, settledAt: string): void {
    this.#ended.push({ orderId, status: 'confirmed', placedAt, settledAt });
  }

  readonly handle: RequestListener = ({ url = '' }, response) => {
    const since = new URL(url, 'http://localhost').searchParams.get('placedAfter');
    const body =
      since === null
        ? { sagas: { ended: this.#ended.length } }
        : { items: this.#ended.filter(({ placedAt }) => placedAt >= since) };
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };
}
