import { dashboard, quantile, rate, select, shared, type Graph } from './panels.ts';

const gateway = 'service="gateway"';
const requests = `sum by (method, route) (${rate('http_requests_total', gateway)})`;

export const outbox: Graph[] = [
  {
    title: 'Outbox',
    about: 'Events (log) and commands (tasks) that are committed and not yet with their broker.',
    unit: 'short',
    queries: { '{{service}} {{lane}}': shared(['service', 'lane'], 'outbox_rows') },
  },
  {
    title: 'Oldest in the outbox',
    about: 'A steadily rising line means that the broker takes no messages, or no relay runs.',
    unit: 's',
    queries: { '{{service}} {{lane}}': `max by (service, lane) (${select('outbox_oldest_seconds')})` },
  },
];

export const parkedRecords: Graph = {
  title: 'Parked records',
  about: 'Records of the log that cannot be handled, and those behind them: `tradewind parked list`.',
  unit: 'short',
  queries: { '{{group}}': shared(['group'], 'parked_records') },
};

export const orders = dashboard({
  uid: 'tradewind-orders',
  title: 'Tradewind / Orders',
  about: 'Orders from the gateway to the read model.',
  rows: {
    Gateway: [
      {
        title: 'Requests',
        about: 'Requests a second, by route.',
        unit: 'reqps',
        queries: { '{{method}} {{route}}': requests },
      },
      {
        title: 'Errors',
        about: 'Share of the requests that the platform failed to answer (status 5xx), by route.',
        unit: 'percentunit',
        queries: {
          '{{method}} {{route}}': `(sum by (method, route) (${rate('http_requests_total', gateway, 'status=~"5.."')}) or 0 * ${requests}) / ${requests}`,
        },
      },
      {
        title: 'Duration',
        about: '95th percentile of the response time, by route.',
        unit: 's',
        queries: {
          '{{method}} {{route}}': quantile(0.95, ['method', 'route'], 'http_request_duration_seconds', gateway),
        },
      },
    ],
    Orders: [
      {
        title: 'Placed and settled',
        about: 'Orders a second. In the long run, as many are confirmed or cancelled as are placed.',
        unit: 'ops',
        queries: {
          placed: `sum(${rate('orders_placed_total')})`,
          confirmed: `sum(${rate('orders_confirmed_total')})`,
          '{{reason}}': `sum by (reason) (${rate('orders_cancelled_total')})`,
        },
      },
      {
        title: 'From placed to settled',
        about: 'How long it takes until an order is confirmed or cancelled: median and 95th percentile.',
        unit: 's',
        queries: {
          half: quantile(0.5, [], 'order_settlement_seconds'),
          '95 of 100': quantile(0.95, [], 'order_settlement_seconds'),
        },
      },
    ],
    Sagas: [
      {
        title: 'In progress',
        about: 'Sagas that wait for an answer, by step. One step that grows alone has a service that does not keep up.',
        unit: 'short',
        queries: { '{{step}}': shared(['step'], 'sagas_in_progress', 'waits_for="answer"') },
      },
      {
        title: 'Oldest step',
        about:
          'How long the saga that waits longest has been at its step. Above 10 s, its command has been sent again.',
        unit: 's',
        queries: { '{{step}}': `max by (step) (${select('saga_oldest_step_seconds')})` },
      },
      {
        title: 'Waiting for a person',
        about: 'Sagas whose compensation failed for good: `tradewind sagas list` tells why.',
        unit: 'short',
        queries: { '{{step}}': shared(['step'], 'sagas_in_progress', 'waits_for="operator"') },
      },
    ],
    Messages: outbox,
    'Left behind': [
      {
        title: 'Dead letters',
        about: 'Commands and notifications that were given up: `tradewind dead-letters list`.',
        unit: 'short',
        queries: { '{{queue}}': shared(['queue'], 'tasks_messages', 'state="dead"') },
      },
      parkedRecords,
      {
        title: 'Read model behind the log',
        about: 'How old an event is when readers see it, and the oldest that they cannot see yet.',
        unit: 's',
        queries: {
          'oldest missing': `max(${select('tradewind_history_staleness_seconds')})`,
          '95 of 100': quantile(0.95, [], 'tradewind_history_delay_seconds'),
        },
      },
    ],
  },
});
