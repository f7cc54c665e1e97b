import { formatNumber, type OwnProjection } from '@tradewind/cli/index.ts';
import { consumerGroups } from '@tradewind/contracts/topology.ts';

interface Totals {
  counts: { orders: Record<string, number> };
  entries: number;
  digest: string;
}

/** The shop's read model, for `tradewind projections`. */
export const orderHistory: OwnProjection = {
  name: 'order-history',
  path: '/history',
  group: consumerGroups.history,
  row: 'order',
  summarise: ({ counts, entries, digest }: Totals) =>
    [
      ...Object.entries(counts.orders).map(([status, count]) => `${formatNumber(count)} ${status}`),
      `${formatNumber(entries)} audit ${entries === 1 ? 'entry' : 'entries'}`,
      `digest ${digest}`,
    ].join(', '),
};
