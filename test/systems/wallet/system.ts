import { aggregate, contract, id, post, saga, service, system, workload, z } from 'tradewind';

// Buyers place a cart, and approve it in another service at once, so the approval may overtake the start of its saga.
// Payers spend a price and a fee from a wallet, and get both back since nobody approves. Some name the wallet of another.

const owned = z.object({ walletId: id, customerId: id });
const order = owned.extend({ orderId: id, cents: z.int() });
const approval = z.object({ orderId: id });
const bank = contract('bank', {
  commands: { Open: owned, Take: order, Give: order, Approve: approval },
  events: { Opened: owned, Taken: order, Given: order, Approved: approval },
});
const carts = contract('carts', { commands: { Place: order }, events: { Placed: order } });
const orders = contract('orders', {});

const wallet = aggregate(bank, 'wallet', {
  id: 'walletId',
  initial: { customerId: '', spent: 0 },
  decide: { Open: bank.Opened, Take: bank.Taken, Give: bank.Given },
  evolve: {
    Opened: (state, { customerId }) => ({ ...state, customerId }),
    Taken: (state, { cents }) => ({ ...state, spent: state.spent + cents }),
    Given: (state, { cents }) => ({ ...state, spent: state.spent - cents }),
  },
});
const mandate = aggregate(bank, 'mandate', {
  id: 'orderId',
  initial: {},
  decide: { Approve: bank.Approved },
  evolve: {},
});
const cart = aggregate(carts, 'cart', { id: 'orderId', initial: {}, decide: { Place: carts.Placed }, evolve: {} });

const withFee = (input: z.output<typeof order>) => ({ ...input, cents: input.cents + 50 });

const paying = saga(orders, 'payment', { input: order, id: 'orderId' })
  .step(bank.Take, { done: bank.Taken, data: withFee })
  .undo(bank.Give, { done: bank.Given, data: withFee })
  .waitFor(bank.Approved, { key: 'orderId', timeout: '5s' });

const approving = saga(orders, 'approval', { input: order, id: 'orderId' })
  .startOn(carts.Placed, (placed) => placed)
  .waitFor(bank.Approved, { key: 'orderId', timeout: '1d' });

const OWN = { owner: 'customerId', takes: 'all' } as const;

export default system('wallet', {
  services: [
    service(bank, [
      wallet,
      mandate,
      post('/wallets', bank.Open, { ...OWN, shows: 'all' }),
      post('/approvals', bank.Approve),
    ]),
    service(carts, [cart, post('/carts', carts.Place)]),
    service(orders, [approving, post('/payments', paying, OWN)]),
  ],
  workload: workload({
    visits: {
      async buyer({ id: orderId, post }) {
        await post('/carts', { orderId, walletId: 'none', customerId: 'ada', cents: 100 });
        await post('/approvals', { orderId });
      },
      async payer({ id, post, random }) {
        await post('/wallets', { walletId: id }, { customer: 'ada' });
        await post('/payments', { orderId: id, walletId: id, cents: 100 }, { customer: random.pick(['ada', 'eve']) });
      },
    },
  }),
});
