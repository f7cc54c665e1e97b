import { processes } from './load-balancing.ts';
import { outbox } from './brokers.ts';
import { byProcess, dashboard, increase, ofCalled, ofChosen, select, type Graph } from './panels.ts';

/** A pattern for the saga steps that wait for each service. */
const steps = { customers: '.+-credit', inventory: '.+-stock', payments: '.+-payment' };
const oldestSteps = Object.entries(steps).reduce(
  (expression, [service, named]) => `label_replace(${expression}, "service", "${service}", "step", "${named}")`,
  select('saga_oldest_step_seconds'),
);

const failoverWith = (oldestWork: Graph) =>
  dashboard({
    uid: 'tradewind-failover',
    title: 'Tradewind / Failover',
    about: 'Who is active, who takes over from whom, and what waits meanwhile.',
    services: select('service_active'),
    rows: {
      'Who takes requests': processes,
      'Who does what only one process may do': ofChosen([
        {
          title: 'Leaders',
          about:
            'Jobs that one of the replicas does for all: a service has one to publish events, and one to publish commands. What one loses, another one gets.',
          unit: 'short',
          queries: { '{{process}}': `sum by (process) (${byProcess(select('outbox_leader'))})` },
        },
        {
          title: 'Takeovers',
          about:
            'A process that stood by began to publish events (log) or commands (tasks): the one before is gone, or hung.',
          unit: 'short',
          queries: { '{{service}} {{lane}}': `sum by (service, lane) (${increase('outbox_takeovers_total')})` },
        },
        {
          title: 'Readers of the log',
          about:
            'Partitions that each process reads. Those of a process that is gone belong to others some seconds later.',
          unit: 'short',
          queries: {
            '{{group}} {{process}}': `sum by (group, process) (${byProcess(select('log_partitions_assigned'))})`,
          },
        },
      ]),
      'What callers notice': [
        {
          title: 'Ejections',
          about: 'Replicas that callers stopped sending to, since they failed or did not answer.',
          unit: 'short',
          queries: { '{{service}}': `sum by (service) (${ofCalled(increase, 'balancer_ejections_total')})` },
        },
        {
          title: 'Breakers opened',
          about: 'Callers stopped sending to a whole service, because hardly any request succeeded.',
          unit: 'short',
          queries: { '{{service}}': `sum by (service) (${ofCalled(increase, 'balancer_breaker_openings_total')})` },
        },
        {
          title: 'Connections lost',
          about: 'Lost connections to databases and brokers. Each is replaced as soon as the server answers again.',
          unit: 'short',
          queries: {
            '{{service}} {{server}}': `sum by (service, server) (${increase('server_connections_lost_total', 'service=~"$service"')})`,
          },
        },
      ],
      'What waits': [oldestWork, ...ofChosen(outbox.slice(1))],
    },
  });

export const failover = failoverWith({
  title: 'Oldest work',
  about:
    'How long an order has waited for an answer of each service, and an event for the read model. It climbs while a service is away, and falls once it has caught up.',
  unit: 's',
  queries: {
    '{{service}}': `max by (service) (${oldestSteps})`,
    'order-history': `max(${select('view_staleness_seconds')})`,
  },
});

export const generalFailover = failoverWith({
  title: 'Oldest work',
  about: 'How long a saga has waited for the answer to each step. It climbs while a service is away.',
  unit: 's',
  queries: { '{{step}}': `max by (step) (${select('saga_oldest_step_seconds')})` },
});
