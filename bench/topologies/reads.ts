import { isDeepStrictEqual } from 'node:util';
import { streamName } from '@tradewind/contracts/ids.ts';
import { termOf } from '@tradewind/core/views/fold/terms.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { restoreEnvelope } from '@tradewind/messages/stored-envelope.ts';
import type { OrderRow } from '@tradewind/order-history/domain/order.ts';
import { orderView } from '@tradewind/order-history/views/orders.ts';
import { requireDatabaseUrl } from '@tradewind/run/running-system/brokers.ts';
import type { Client } from 'pg';
import { withClient } from '../../test/harness/database.ts';
import type { Benchmark } from '../benchmark.ts';
import { row } from '../result.ts';
import { summarize } from '../statistics.ts';
import { barPicture, middle } from './comparison.ts';
import { tryRights } from './rights.ts';
import { startAsServices } from './topology.ts';
import { FULL_LOAD, inTurns, runTrial, turnsOf, type Trial } from './trial.ts';
import { sum } from './usage.ts';

const LONG = { orders: 1_000, questions: 30 };
const SHORT = { orders: 80, questions: 5 };

interface Order {
  orderId: string;
  customerId?: string | undefined;
  status?: string | undefined;
}

/** A way to answer the benchmark's two queries, one order and a customer's orders: from the view, or by replay. */
interface Reader {
  order(asked: Order): Promise<Order[]>;
  ofCustomer(asked: Order): Promise<Order[]>;
}

const QUESTIONS = [
  ['order', 'one order'],
  ['ofCustomer', 'a customer’s orders'],
] as const;

/** Compares reads from the view with a replay of events, and tests what order-history's credentials permit. */
export const reads: Benchmark = async (options) => {
  const { measured, acknowledged } = await runTrial(startAsServices, options, async (trial) => ({
    turns: await measureReads(trial),
    attempts: await tryRights(trial.topology),
  }));
  const { turns, attempts } = measured;
  const timesOf = (question: keyof Reader) => ({
    view: turns.map((turn) => turn[question].view),
    replay: turns.map((turn) => turn[question].replay),
  });
  const writes = attempts.filter((each) => each.writes);
  const [tried, allowed] = [sum(writes.map((each) => each.tried)), sum(writes.map((each) => each.allowed))];
  const list = timesOf('ofCustomer');
  return {
    title: 'A view beside a replay, and the reader’s rights',
    finding:
      `Among ${acknowledged.toLocaleString('en')} orders, the view finds a customer’s in ${middle(list.view)} ms, and a replay in ${middle(list.replay)} ms. ` +
      `The servers refused ${tried - allowed} of the reading side’s ${tried} attempts to write events.`,
    method,
    limits,
    runs: turnsOf(options),
    rows: QUESTIONS.map(([question, what]) => {
      const { view, replay } = timesOf(question);
      const peer = { name: 'replay', values: replay };
      return row({ what: `${what}, from the view`, unit: 'ms', better: 'lower', ours: view, peer, unpaired: true });
    }),
    table: [
      ['the user of order-history tries to', 'attempts', 'allowed'],
      ...attempts.map((each) => [each.what, String(each.tried), String(each.allowed)]),
    ],
    pictures: [
      barPicture({
        name: 'topologies-reads',
        alt: 'The time to read one order and a customer’s orders, by a replay of events and from the view',
        columns: 2,
        bars: QUESTIONS.flatMap(([question, what]) =>
          (['replay', 'view'] as const).map((side) => ({
            panel: `${what} (ms)`,
            label: '',
            side,
            values: timesOf(question)[side],
          })),
        ),
      }),
    ],
  };
};

async function measureReads(trial: Trial) {
  const sizes = trial.short ? SHORT : LONG;
  const load = await trial.prepareLoad();
  while (load.settled < sizes.orders) await load.runFor(500, FULL_LOAD);
  await load.drain(60_000);
  const urlOf = (name: string) => requireDatabaseUrl(trial.topology.reach.databases, name);
  return withClient(urlOf('order_history'), (history) =>
    withClient(urlOf('orders'), async (store) => {
      const readers = { view: fromView(history), replay: byReplay(store) };
      const asked = await selectRows(history, `true order by md5(key) limit ${sizes.questions}`);
      const turn = async () => ({
        order: await ask(readers, 'order', asked),
        ofCustomer: await ask(readers, 'ofCustomer', asked),
      });
      await turn(); // The first turn warms up the code and the caches, and does not count.
      return inTurns(trial, turn);
    }),
  );
}

/**
 * Asks both readers about each order.
 * @returns the median time of each, in ms
 * @throws Error if their answers differ
 */
async function ask(readers: Record<'view' | 'replay', Reader>, question: keyof Reader, asked: Order[]) {
  const times = { view: [] as number[], replay: [] as number[] };
  const answer = async (side: keyof typeof readers, order: Order) => {
    const begun = performance.now();
    const found = await readers[side][question](order);
    times[side].push(performance.now() - begun);
    return found.map(({ orderId, status }) => `${orderId} ${status}`).sort();
  };
  for (const order of asked) {
    const [viewed, replayed] = [await answer('view', order), await answer('replay', order)];
    if (!isDeepStrictEqual(viewed, replayed))
      throw new Error(`The view has ${viewed.join(', ')}, and the replay ${replayed.join(', ')}.`);
  }
  return { view: summarize(times.view).median, replay: summarize(times.replay).median };
}

const LIVE = `(select live from views.catalogues where view = '${orderView.storedAs}')`;

async function selectRows(client: Client, condition: string, ...values: unknown[]): Promise<Order[]> {
  const text = `select data from views.rows where generation = ${LIVE} and ${condition}`;
  return (await client.query<{ data: Order }>(text, values)).rows.map(({ data }) => data);
}

function fromView(client: Client): Reader {
  const indexed = `key = any (array(select key from views.terms where generation = ${LIVE} and term = $1))`;
  return {
    order: ({ orderId }) => selectRows(client, 'key = $1', orderId),
    ofCustomer: ({ customerId = '' }) => selectRows(client, indexed, termOf('customerId', customerId)),
  };
}

function byReplay(client: Client): Reader {
  const replay = async (operator: '=' | 'like', streams: string): Promise<Order[]> => {
    const { rows } = await client.query<{ stream: string; version: number; envelope: Envelope }>(
      `select stream, version, envelope from events where stream ${operator} $1 order by stream, version`,
      [streams],
    );
    const orders = new Map<string, OrderRow | undefined>();
    for (const { envelope, stream, version } of rows)
      orders.set(stream, orderView.evolve(orders.get(stream), restoreEnvelope(envelope, stream, version)));
    return [...orders.values()].flatMap((order) => order ?? []);
  };
  return {
    order: ({ orderId }) => replay('=', streamName.order(orderId)),
    ofCustomer: async ({ customerId }) =>
      (await replay('like', streamName.order('%'))).filter((each) => each.customerId === customerId),
  };
}

const method =
  `The services take about ${LONG.orders.toLocaleString('en')} orders. The benchmark then asks ${LONG.questions} questions of each kind a turn, straight from PostgreSQL: ` +
  'once from the view, and once by loading the orders’ streams and folding them with the code of order-history. Both answers must agree. ' +
  'It then tries to read and write with the credentials of order-history, and ends by asking the ledger.';

const limits =
  'An order’s stream has two events, so a replay of one order is cheap. A question across orders has to replay all of them, and its time grows with their number. ' +
  'The monolith has the same view. It cannot have the separate rights, since its one process holds the credentials of all services.';
