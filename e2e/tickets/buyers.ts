import { describeFailures, type Answer, type Client } from '../../test/bed/client.ts';
import type { Verdict } from '../../test/bed/experiment.ts';
import { startLoad } from '../../test/bed/load.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

/** A show begins a day and this long after it is announced, so that its reminders are due while processes are killed. */
const REMINDED_AFTER_MS = 10_000;
const CARDS = ['visa', 'visa', 'visa', 'expired'];

interface SagaList {
  counts: Record<string, number>;
  sagas: unknown[];
  nextCursor?: string;
}

const VENUES = ['north', 'south'];

/** The clients of examples/tickets. Two venues get the same ids and keys. They retry each request with its key. */
export class Buyers {
  /** The ids of the accepted orders. */
  readonly orders: string[] = [];
  readonly #client: Client;
  readonly #failures: Answer[] = [];
  #members = 0;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Starts visits at a steady rate. @returns what ends that */
  start(perSecond: number): () => Promise<unknown> {
    return startLoad({ perSecond }, (turn) => this.#visit(turn));
  }

  /** Waits until all sagas have ended, and compares their numbers with the requests that were accepted. */
  async judge(): Promise<Verdict> {
    const list = (saga: string) => this.#client.call<SagaList>(`/sagas/${saga}?limit=0`);
    const read = () => Promise.all([list('order'), list('reminder'), list('renewal')]);
    const haveEnded = async () =>
      (await read()).every(({ counts }) => Object.values(counts).every((open) => open === 0));
    await waitUntil('all sagas have ended', haveEnded, { withinMs: 240_000, everyMs: 2_000 });
    const confirmed = await this.#count('order?state=confirmed');
    const cancelled = await this.#count('order?state=cancelled');
    const late = await this.#count('order?state=cancelled&reason=step-timed-out');
    const reminders = await this.#count('reminder?state=confirmed');
    const renewals = await this.#count('renewal?state=confirmed');
    const expected = [this.orders.length, 2 * confirmed, this.#members, 0];
    const found = [confirmed + cancelled, reminders, renewals, this.#failures.length];
    return {
      holds: expected.join() === found.join(),
      says:
        `${this.orders.length} orders accepted, ${confirmed} confirmed and ${cancelled} cancelled, ` +
        `${late} of them by a timeout; ` +
        `${reminders} reminders for two shows each; ${renewals} first fees of ${this.#members} members; ` +
        `failed requests: ${describeFailures(this.#failures)}`,
    };
  }

  /** Counts sagas page by page, since `countEnded` gives up after two seconds. */
  async #count(query: string, cursor?: string): Promise<number> {
    const page = await this.#client.call<SagaList>(`/sagas/${query}&limit=200${cursor ? `&cursor=${cursor}` : ''}`);
    return page.sagas.length + (page.nextCursor ? await this.#count(query, page.nextCursor) : 0);
  }

  /** Compares each order's row, and the seats of its shows, with what follows from its number. */
  async judgeRows(): Promise<Verdict> {
    const wrong: string[] = [];
    for (const order of this.orders) {
      const [venue, orderId = ''] = order.split('/');
      const number = Number(orderId.slice('order-'.length));
      const read = (path: string) => this.#client.call(`${path}tenant=${venue}`);
      const { items } = (await read(`/orders?customerId=customer-${number}&`)) as { items: { status: string }[] };
      const { taken, last } = (await read(`/shows/opera-${number}/seats?`)) as { taken: number[]; last?: string };
      const isDeclined = CARDS[number % CARDS.length] === 'expired' && number % 6 !== 0;
      const isConfirmed = number % 5 !== 0 && !isDeclined;
      const expected = [[isConfirmed], isConfirmed ? [1] : [], `${number % 2 === 0 ? 0 : 4_000} EUR`];
      const found = [
        items.map(({ status }) => status === 'confirmed'),
        taken,
        last ?? (isConfirmed ? '' : expected[2]),
      ];
      if (JSON.stringify(found) !== JSON.stringify(expected))
        wrong.push(`${order}: ${JSON.stringify([items, taken, last])}`);
    }
    const says = `${wrong.length} of ${this.orders.length} orders have a wrong row. ${wrong.slice(0, 3).join(' ')}`;
    return { holds: wrong.length === 0, says };
  }

  /** Announces two shows, and orders three seats in them. Each fifth order asks for a seat twice, and each third buyer subscribes. */
  async #visit(turn: number): Promise<void> {
    const [number, venue] = [Math.floor(turn / VENUES.length), VENUES[turn % VENUES.length]];
    const post = (path: string, key: string, body: object) => this.#post(`${path}?tenant=${venue}`, key, body);
    const [first, second, customerId] = [`opera-${number}`, `jazz-${number}`, `customer-${number}`];
    const startsAt = new Date(Date.now() + 86_400_000 + REMINDED_AFTER_MS).toISOString();
    await post('/shows', first, { showId: first, title: first, startsAt, price: number % 2 === 0 ? 0 : 4_000 });
    await post('/shows', second, { showId: second, title: second, startsAt, price: number % 6 === 0 ? 0 : 1_500 });
    const seats = [
      { showId: first, seat: 1 },
      { showId: second, seat: 1 },
      { showId: second, seat: number % 5 === 0 ? 1 : 2 },
    ];
    const orderId = `order-${number}`;
    if (await post('/orders', orderId, { orderId, customerId, seats, card: CARDS[number % CARDS.length] }))
      this.orders.push(`${venue}/${orderId}`);
    if (number % 3 === 0 && (await post('/subscriptions', customerId, { customerId, card: 'visa' })))
      this.#members += 1;
  }

  async #post(path: string, key: string, body: object): Promise<boolean> {
    const answer = await this.#client.send(path, body, { key });
    if (!answer.ok) this.#failures.push(answer);
    return answer.ok;
  }
}
