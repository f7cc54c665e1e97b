import { aggregate, id, saga, schedule } from 'tradewind';
import { billing, payer, sales } from './contracts.ts';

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
        .step(billing.Charge, { data: feeOf, done: billing.Charged, tolerated: billing.Declined, attempts: Infinity }),
    { until: billing.Charged, atMost: TRIES, tolerated: true },
  )
  .step(sales.Unsubscribe, { when: billing.Declined, done: sales.Unsubscribed, attempts: Infinity });

export const monthly = schedule('monthly', {
  key: 'customerId',
  startOn: sales.Subscribed,
  endOn: sales.Unsubscribed,
  every: 'month',
  atStart: true,
  missed: 'all',
  start: renewal,
});
