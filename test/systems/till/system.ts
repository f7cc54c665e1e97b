import Stripe from 'stripe';
import { aggregate, contract, get, id, post, Refusal, saga, service, settings, system, webhook, z } from 'tradewind';

export const SECRET = 'whsec_of_the_tests';

const sale = z.object({ saleId: id });
const dispute = z.object({ disputeId: id });
export const till = contract('till', {
  commands: { Open: dispute, Note: dispute },
  events: { Paid: sale.extend({ amount: z.int() }), Opened: dispute, Noted: dispute },
});

const disputes = aggregate(till, 'dispute', {
  id: 'disputeId',
  initial: { isOpen: false, notes: 0 },
  decide: {
    Open(data, { isOpen }) {
      if (isOpen) throw new Refusal('dispute-open', 'The dispute is open.');
      return till.Opened(data);
    },
    Note(data, { isOpen }) {
      if (!isOpen) throw new Refusal('dispute-unknown', 'The dispute is not open.');
      return till.Noted(data);
    },
  },
  evolve: {
    Opened: (state) => ({ ...state, isOpen: true }),
    Noted: (state) => ({ ...state, notes: state.notes + 1 }),
  },
});

/** A sale is paid in two instalments, so a delivery that counted twice would confirm it. */
const instalments = saga(till, 'sale', { input: sale, id: 'saleId' })
  .wait('2s')
  .waitFor(till.Paid, { name: 'deposit', key: 'saleId', timeout: '30d' })
  .waitFor(till.Paid, { name: 'balance', key: 'saleId', timeout: '30d' });

const secrets = settings({ STRIPE_WEBHOOK_SECRET: z.string().default(SECRET) });

const stripe = webhook(till, 'stripe', {
  path: '/webhooks/stripe',
  headers: ['Stripe-Signature'],
  uses: [secrets],
  verify: ({ body, headers }, { use, now }) =>
    Stripe.webhooks.constructEvent(
      body,
      headers['Stripe-Signature'],
      use(secrets).STRIPE_WEBHOOK_SECRET,
      300,
      undefined,
      now,
    ),
  id: (event) => event.id,
  key: 'saleId',
  handle({ type, data }) {
    if (type === 'payment_intent.succeeded')
      return till.Paid({ saleId: data.object.metadata.saleId ?? '', amount: data.object.amount });
    if (type === 'charge.dispute.created') return till.Open({ disputeId: data.object.id });
    return type === 'charge.dispute.updated' ? till.Note({ disputeId: data.object.id }) : undefined;
  },
});

export const tillService = service(till, [
  stripe,
  disputes,
  post('/sales', instalments),
  get('/sales/{id}', instalments),
  get('/disputes/{id}', disputes),
]);

export default system('market', { services: [tillService], workload: './workload.ts' });
