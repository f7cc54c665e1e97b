import { expect } from '@jest/globals';
import type { Checks } from './client.ts';
import { euros, Shop, type Order } from './shop.ts';

const words = (line: string) => line.split(' ');

/** The checks of the command line's behaviour that users' scripts rely on, shared by the clients of all releases. */
export const commandLineChecks: Checks = {
  async 'a script registers, orders and lists, and reads the JSON'(shop) {
    const [customer, product] = await Promise.all([
      shop.json(...words('customers register --id script --name Ada --credit-limit 50')),
      shop.json(...words('products register --id rope --name Rope --price 2.50 --stock 9')),
    ]);
    expect(customer).toMatchObject({ customerId: 'script', available: euros(5_000) });
    expect(product).toMatchObject({ productId: 'rope', price: euros(250), available: 9 });
    const { orderId, ...placed } = await shop.json<Order>(...words('orders place --customer script --line rope:2'));
    expect(placed).toMatchObject({ status: 'placed', version: 1, total: euros(500) });
    const watched = await shop.target.tradewind(...words(`orders watch ${orderId} --wait 120s --json`));
    expect(watched).toMatchObject({ code: 0 });
    expect(JSON.parse(watched.out.split('\n').at(-1) ?? '')).toMatchObject({ status: 'confirmed', saga: 'ended' });
    expect(await shop.json(...words('orders list --customer script'))).toMatchObject([{ orderId }]);
  },

  async 'the exit code is 1 for a cancelled order, and 2 with one line for a refusal'({ target }) {
    const order = `--customer ${Shop.customerId} --line ${Shop.productId} --payment-method card-declined`;
    const [declined, unknown] = await Promise.all([
      target.tradewind(...words(`orders place ${order} --wait 120s`)),
      target.tradewind(...words('orders cancel never-placed')),
    ]);
    expect(declined).toMatchObject({ code: 1 });
    expect(unknown).toEqual({ code: 2, out: '', err: expect.stringMatching(/^.*order-unknown.*$/) });
  },

  async 'the ledger check ends with 0 once everything has settled'(shop) {
    expect(await shop.json(...words('ledger check --wait 120s'))).toMatchObject({ holds: true, inFlight: 0 });
  },
};
