import { aggregate, id, saga, schedule, webhook, z } from 'tradewind';
import { billing, payer, sales } from './contracts.ts';
import { bank } from './ports.ts';

const FEE = 900;
const TRIES = 3;

export const member = aggregate(sales, 'member', {
  id: 'customerId',
  initial: { isMember: false },
  decide: {
    Subscribe: (data, { isMember }) => (isMember ? [] : sales.Subscribed(data)),
    Unsubscribe: (data, { isMember }) => (isMember ? sales.Unsubscribed(data) : []),
  },
  evolve: { Subscribed: () => ({ isMember: true }), Unsubscribed: () => ({ isMember: false }) },
});

const feeOf = <Run extends { runId: string }>(run: Run) => ({ ...run, paymentId: run.runId, amount: FEE });

const renewal = saga(sales, 'renewal', { input: payer.extend({ runId: id }), id: 'runId' })
  .repeat(
    'dunning',
    (steps) =>
      steps
        .wait((_, __, { round }) => `${2 * round}d`, { when: (_, __, { round }) => round > 1 })
        .step(billing.Charge, { data: feeOf, done: billing.Charged, tolerated: billing.Declined, mayStay: true }),
    { until: billing.Charged, atMost: TRIES, tolerated: true },
  )
  .step(sales.Unsubscribe, { when: billing.Declined, done: sales.Unsubscribed, pivot: true });

export const monthly = schedule('monthly', {
  key: 'customerId',
  startOn: sales.Subscribed,
  endOn: sales.Unsubscribed,
  every: 'month',
  atStart: true,
  missed: 'all',
  start: renewal,
});

const notice = z.object({ noticeId: z.string(), venue: z.string(), customerId: id });

/** The bank tells of a card that it has blocked, which ends the subscription. */
export const cardBlocked = webhook(sales, 'card-blocked', {
  path: '/webhooks/card-blocked',
  headers: ['Bank-Signature'],
  uses: [bank],
  verify: ({ body, headers }, { use }) =>
    use(bank).hasSigned(body, headers['Bank-Signature']) && notice.parse(JSON.parse(body.toString())),
  id: ({ noticeId }) => noticeId,
  tenant: ({ venue }) => venue,
  handle: sales.Unsubscribe,
});
