import type { Objective } from '@tradewind/core/services/objective.ts';

const settlement: Objective = {
  name: 'settlement',
  description: 'Percentage of orders that are confirmed or cancelled within `withinSeconds`.',
  percent: 99,
  within: {
    seconds: 10,
    description: 'Time limit for settling an order, in seconds after it was placed.',
    choices: [0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 300],
  },
  alert: 'TradewindSettlementBudgetBurns',
  summary: 'Orders settle late',
  measure({ namespace, withinSeconds }) {
    const settled = `sum(rate(order_settlement_seconds_count{namespace="${namespace}"}[5m]))`;
    // Prometheus 3 writes a bucket's bound 10 as `le="10.0"`, so both forms are matched.
    const inTime = `sum(rate(order_settlement_seconds_bucket{namespace="${namespace}", le=~"${withinSeconds}([.]0)?"}[5m]))`;
    return { events: settled, errors: `${settled} - ${inTime}` };
  },
};

const readModel: Objective = {
  name: 'read-model',
  description: 'Percentage of the time in which readers see all events older than `withinSeconds`.',
  percent: 99,
  within: { seconds: 10, description: 'Longest acceptable lag of the read model, in seconds.' },
  alert: 'TradewindReadModelBudgetBurns',
  summary: 'Readers see old orders',
  measuresTime: true,
  measure({ namespace, withinSeconds }) {
    const staleness = `max(view_staleness_seconds{namespace="${namespace}"})`;
    return {
      events: `${staleness} >= bool 0`,
      errors: `avg_over_time((${staleness} > bool ${withinSeconds})[5m:15s])`,
    };
  },
};

/** The shop's service level objectives, in addition to the gateway's availability. */
export const shopObjectives = [settlement, readModel];
