import { setTimeout as sleep } from 'node:timers/promises';
import type { Role } from '../peers/processes.ts';
import { PROVIDER_MS, type Order } from '../peers/serve.ts';
import type { Tally } from '../peers/tally.ts';
import type { Brokers } from './brokers.ts';
import type { Change, Commit } from './database.ts';
import { toRow, type FloorMessage, type Messages } from './messages.ts';

export interface Ports {
  commit: Commit;
  brokers: Brokers;
  messages: Messages;
}

const euros = (amount: number) => ({ amount, currency: 'EUR' });
/** No step waits for the events of the orders, so they are published this seldom. */
const PUBLISH_EVERY_MS = 250;
/** The commands that the saga sends after so many answers. Each has the name of the event that answers it. */
const COMMANDS: Record<number, [to: Role, type: string][]> = {
  0: [['customers', 'credit.reserved']],
  1: [['inventory', 'stock.reserved']],
  2: [['payments', 'payment.taken']],
  3: [
    ['customers', 'credit.used'],
    ['inventory', 'stock.sold'],
    ['notifications', 'customer.notified'],
  ],
};
const [CONFIRMED_AFTER, ENDED_AFTER] = [3, 5];

/** Runs the sagas, whose state is only in memory. @returns the function that places an order */
export async function startOrders({ commit, brokers, messages }: Ports): Promise<(order: Order) => Promise<void>> {
  const sagas = new Map<string, { order: Order; answers: number }>();
  const unpublished: FloorMessage[] = [];
  setInterval(() => brokers.publish(unpublished.splice(0)), PUBLISH_EVERY_MS);

  async function advance(order: Order, answers: number, events: FloorMessage[], more: Change): Promise<void> {
    await commit({ ...more, events: events.map(toRow) });
    unpublished.push(...events);
    const { orderId, customerId, lines } = order;
    for (const [to, type] of COMMANDS[answers] ?? []) {
      const data = to === 'inventory' ? { orderId, lines } : { orderId, customerId, amount: euros(12_345) };
      brokers.send(to, messages.make(type, 'commands', data));
    }
  }

  function takeAnswer({ id, type, data: { orderId } }: FloorMessage): Promise<void> | undefined {
    const saga = sagas.get(orderId);
    if (!saga) return undefined;
    saga.answers += 1;
    const done = { orderId, step: type };
    const events = [messages.make('saga.step-done', `saga-${orderId}`, done, id)];
    if (saga.answers === CONFIRMED_AFTER)
      events.push(messages.make('order.confirmed', `order-${orderId}`, { orderId }, id));
    if (saga.answers < ENDED_AFTER) return advance(saga.order, saga.answers, events, {});
    sagas.delete(orderId);
    events.push(messages.make('saga.ended', `saga-${orderId}`, { orderId }, id));
    return advance(saga.order, saga.answers, events, { endedTimers: [orderId] });
  }

  await brokers.subscribe(['customers', 'inventory', 'payments'], false, (events) =>
    Promise.all(events.flatMap((each) => takeAnswer(each) ?? [])),
  );
  return (order) => {
    const { orderId } = order;
    const placed = {
      ...order,
      lines: order.lines.map((line) => ({ ...line, name: 'Brass Lantern', unitPrice: euros(1_234) })),
    };
    sagas.set(orderId, { order, answers: 0 });
    const events = [
      messages.make('order.placed', `order-${orderId}`, placed),
      messages.make('saga.started', `saga-${orderId}`, order),
    ];
    const timers = [{ id: orderId, due: Date.now() + 5_000 }];
    return advance(order, 0, events, { receipts: [{ id: `place-${orderId}`, answer: { orderId } }], timers });
  };
}

/** Answers each command with one event. */
export function startParticipant(role: Role, { commit, brokers, messages }: Ports): Promise<void> {
  return brokers.consume(async ({ id, type, data }) => {
    const { orderId, customerId, lines } = data as Partial<Order> & { orderId: string };
    if (role === 'payments') {
      await sleep(PROVIDER_MS * Math.random());
      await commit({ receipts: [{ id: `provider-${orderId}`, answer: data }] });
    }
    const event = messages.make(type, role === 'customers' ? `customer-${customerId}` : `${role}-${orderId}`, data, id);
    const [free, held] = type === 'stock.sold' ? [0, -1] : [-1, 1];
    const stock = lines?.map(({ productId, quantity }) => ({
      productId,
      free: free * quantity,
      held: held * quantity,
    }));
    await commit({ events: [toRow(event)], stock, receipts: role === 'customers' ? [{ id }] : [] });
    brokers.publish([event]);
  });
}

/** Keeps a row for each order, and a row of the trail for each event. */
export function startHistory({ commit, brokers }: Ports, tally: Tally): Promise<void> {
  const orders = new Map<string, Record<string, unknown>>();
  return brokers.subscribe(['orders', 'customers', 'inventory', 'payments'], true, async (events) => {
    const rows = new Map<string, unknown>();
    for (const { subject, streamversion, id, type, time, causationid, data } of events) {
      const { orderId } = data;
      rows.set(`${orderId}/${subject}/${streamversion}`, {
        id,
        type,
        time,
        causationid,
        summary: `The step ${type} was done`,
      });
      if (!/^(order|saga)\./.test(type)) continue;
      const order = { ...orders.get(orderId), ...(type === 'order.placed' && data), [type]: time };
      orders.set(orderId, order);
      rows.set(orderId, order);
    }
    await commit({ rows: [...rows].map(([key, data]) => ({ key, data })) });
    for (const { data } of events.filter(({ type }) => type === 'saga.ended')) {
      const order = orders.get(data.orderId);
      tally.add(data.orderId, String(order?.['order.placed']), String(order?.['order.confirmed']));
      orders.delete(data.orderId);
    }
  });
}
