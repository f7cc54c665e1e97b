import { aggregate, id, saga, schedule, service, worker, z } from 'tradewind';
import { billing, venues } from './contracts.ts';
import { bank } from './ports.ts';

const charge = worker(billing.Charge, {
  uses: [bank],
  limits: { perSecond: 50, each: { by: 'customerId', atOnce: 1 } },
  run: async (payment, { use, key, tenant }) =>
    (await use(bank).charge(key, tenant, payment)) ? billing.Charged(payment) : billing.Declined(payment),
});

const refund = worker(billing.Refund, {
  uses: [bank],
  run: (payment, { use, undoes = '' }) =>
    use(bank)
      .refund(undoes)
      .then(() => billing.Refunded(payment)),
});

const transfer = worker(billing.Transfer, {
  uses: [bank],
  run: (share, { use, key, tenant }) =>
    use(bank)
      .transfer(key, tenant, share)
      .then(() => billing.Transferred(share)),
});

/** What each show of a venue has earned since the last payout. */
const till = aggregate(billing, 'till', {
  id: 'tillId',
  initial: { isOpen: false, earned: new Map<string, number>() },
  snapshots: 'opened',
  decide: {
    Credit: (credit, { isOpen }) => [...(isOpen ? [] : [billing.Opened(credit)]), billing.Credited(credit)],
    Empty: (_, { earned }) =>
      earned.size > 0 ? billing.Emptied({ shares: [...earned].map(([showId, amount]) => ({ showId, amount })) }) : [],
  },
  evolve: {
    Credited: ({ earned }, { showId, amount }) => ({
      isOpen: true,
      earned: new Map(earned).set(showId, (earned.get(showId) ?? 0) + amount),
    }),
    Emptied: () => ({ isOpen: true, earned: new Map() }),
  },
});

const payout = saga(billing, 'payout', { input: z.object({ runId: id }), id: 'runId' })
  .step(billing.Empty, { data: () => ({ tillId: 'main' }), done: billing.Emptied, pivot: true })
  .confirm()
  .step(billing.Transfer, {
    when: billing.Emptied,
    each: (_, { Emptied }) => Emptied.shares,
    by: 'showId',
    atOnce: 5,
    done: billing.Transferred,
  });

const nightly = schedule('nightly', {
  key: 'tillId',
  startOn: billing.Opened,
  cron: '0 3 * * *',
  zone: 'Europe/Berlin',
  missed: 'latest',
  start: payout,
});

export default service(billing, [charge, refund, transfer, till, nightly], venues);
