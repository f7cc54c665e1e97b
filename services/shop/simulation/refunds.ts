import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import type { Clients } from '@tradewind/simulation/client/clients.ts';
import type { GatewayReply } from '@tradewind/simulation/client/gateway-client.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import type { PlannedOrder, PlannedRefund } from './workload.ts';

/** How often, and how far apart, an operator asks for the refund of an order that is not settled yet. */
const ASKING = { times: 4, everyMs: 1_000 };

/** An operator who refunds orders, and remembers what the platform accepted. */
export class SimulatedRefunds {
  /** The id of each refund that was accepted, by its idempotency key. */
  readonly accepted = new Map<string, string>();
  readonly #clients: Clients;

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  async perform({ orderId, lines }: PlannedOrder, { how, restock, afterMs }: PlannedRefund): Promise<void> {
    const ask = (key: string, units?: PlannedOrder['lines']) => this.#ask(orderId, key, { restock, lines: units });
    const oneUnit = lines.slice(0, 1).map(({ productId }) => ({ productId, quantity: 1 }));
    await this.#clients.sleep(afterMs);
    switch (how) {
      case 'whole':
        return void (await ask('all'));
      case 'part-then-rest':
        await ask('part', oneUnit);
        return void (await ask('rest'));
      case 'two-at-once':
        return void (await Promise.all([ask('one'), ask('other')]));
      case 'twice':
        return void (await Promise.all([ask('part', oneUnit), ask('part', oneUnit)]));
      case 'too-much': {
        const tooMany = lines.map((line) => ({ ...line, quantity: line.quantity + 1 }));
        return this.#clients.expectStatus(await ask('more', tooMany), [409], `refunding more than ${orderId} has`);
      }
    }
  }

  /** Checks that the store of orders has one refund for each key that was accepted, and no other. */
  *findBreaches({ durable }: Simulation): Iterable<Breach> {
    const stored = durable
      .of('orders')
      .store.events.filter(({ event }) => decodeEventName(event) === 'RefundRequested')
      .map(({ event }) => decodeEvent<'RefundRequested'>(event).data.refundId);
    const [are, were] = [stored, [...this.accepted.values()]].map((ids) => ids.sort().join(' '));
    if (are !== were)
      yield {
        invariant: 'refunds-count-once',
        subject: 'refunds',
        detail: `accepted: ${were}; stored: ${are}`,
        ...(stored.every((id) => [...this.accepted.values()].includes(id)) && { ofAnswer: true }),
      };
  }

  async #ask(orderId: string, name: string, body: object): Promise<GatewayReply> {
    const path = `/orders/${orderId}/refunds`;
    for (let times = 1; ; times += 1) {
      const key = `refund-${orderId}-${name}-${times}`;
      const reply = await this.#clients.gateway.send({
        method: 'POST',
        path,
        as: 'operator:olga',
        who: 'operator',
        key,
        body,
      });
      this.#clients.expectStatus(reply, [202, 409], `POST ${path}`);
      if (reply.status === 202) this.accepted.set(key, String(reply.body['refundId']));
      if (reply.body['code'] !== 'order-not-settled' || times === ASKING.times) return reply;
      await this.#clients.sleep(ASKING.everyMs);
    }
  }
}
