import { dashboard, rate, rowsOfChosen, select, shared, type Graph } from './panels.ts';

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

function queues(title: string, state: string, about: string): Graph {
  return {
    title,
    about,
    unit: 'short',
    queries: { '{{queue}}': shared(['queue'], 'tasks_messages', `state="${state}"`) },
  };
}

export const brokers = dashboard({
  uid: 'tradewind-brokers',
  title: 'Tradewind / Brokers',
  about: 'Log, work queues and databases, as the services that use them see them.',
  services: select('service_active'),
  rows: rowsOfChosen({
    Log: [
      {
        title: 'Consumer lag',
        about:
          'Records that a consumer group or a source has not handled yet. A rising line means that the service is too slow, or down.',
        unit: 'short',
        queries: { '{{group}} {{topic}}': shared(['group', 'topic'], 'log_consumer_lag') },
      },
      {
        title: 'Published',
        about: 'Events (log) and commands (tasks) a second that their broker has taken.',
        unit: 'ops',
        queries: { '{{service}} {{lane}}': `sum by (service, lane) (${rate('outbox_published_total')})` },
      },
      {
        title: 'Failures to publish',
        about: 'Attempts a second that failed. The messages stay in the outbox, and are sent again.',
        unit: 'ops',
        queries: { '{{service}} {{lane}}': `sum by (service, lane) (${rate('outbox_failures_total')})` },
      },
    ],
    'Work queues': [
      queues('Ready', 'ready', 'Commands and notifications that no consumer has taken yet.'),
      queues(
        'Unacknowledged',
        'unsettled',
        'Messages that a consumer holds and has not settled; the maximum over all consumers.',
      ),
      queues('Delayed', 'retrying', 'Messages that failed and wait for a retry.'),
      queues('Dead letters', 'dead', 'Messages that were given up: `tradewind dead-letters list`.'),
    ],
    Outbox: outbox,
    Connections: [
      {
        title: 'Connections',
        about: 'Open connections, by service and server. At 0, the server is down or refuses them.',
        unit: 'short',
        queries: { '{{service}} {{server}}': `sum by (service, server) (${select('server_connections')})` },
      },
      {
        title: 'PostgreSQL: in use',
        about: 'Connections with a statement under way.',
        unit: 'short',
        queries: {
          '{{service}}': `sum by (service) (${select('server_connections', 'server="postgres"', 'state="busy"')})`,
        },
      },
      {
        title: 'PostgreSQL: waiting',
        about:
          'Statements that wait for a connection. Some at times are normal; a line that stays up: the database is the bottleneck.',
        unit: 'short',
        queries: { '{{service}}': `sum by (service) (${select('server_connections_awaited', 'server="postgres"')})` },
      },
    ],
  }),
});
