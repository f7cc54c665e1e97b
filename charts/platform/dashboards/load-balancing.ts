import { byProcess, called, dashboard, rate, select, type Graph } from './panels.ts';

const byEndpoint = 'by (service, endpoint)';
const requests = called(rate('balancer_requests_total'));

export const processes: Graph[] = [
  {
    title: 'Gateways',
    about: '1 for each gateway that takes requests. Where gateways share a port, one does, and the others stand by.',
    unit: 'short',
    queries: { '{{process}}': `max by (process) (${byProcess(select('service_active', 'service="gateway"'))})` },
  },
  {
    title: 'Processes that take requests',
    about: 'Ready processes, by service. A process that hangs or is gone is not counted.',
    unit: 'short',
    queries: { '{{service}}': `sum by (service) (${select('service_active')})` },
  },
];

export const loadBalancing = dashboard({
  uid: 'tradewind-load-balancing',
  title: 'Tradewind / Load balancing',
  about:
    'How gateway and services spread their requests over the replicas of other services and of programs, as the callers see it.',
  rows: {
    Replicas: [
      {
        title: 'Share of the traffic',
        about: 'Part of the requests to a service that each of its replicas gets. Equal replicas get equal parts.',
        unit: 'percentunit',
        queries: {
          '{{service}} {{endpoint}}': `sum ${byEndpoint} (${requests}) / on (service) group_left sum by (service) (${requests})`,
        },
      },
      {
        title: 'Active',
        about: '1 while a replica gets requests; 0 while a caller has ejected it, or it is silent or about to stop.',
        unit: 'short',
        queries: { '{{service}} {{endpoint}}': `min ${byEndpoint} (${called(select('balancer_endpoint_active'))})` },
      },
    ],
    Load: [
      {
        title: 'In flight',
        about: 'Requests without an answer so far. A replica that hangs keeps its own.',
        unit: 'short',
        queries: { '{{service}} {{endpoint}}': `sum ${byEndpoint} (${called(select('balancer_requests_in_flight'))})` },
      },
      {
        title: 'Latency',
        about: 'Recent latency of each replica.',
        unit: 's',
        queries: {
          '{{service}} {{endpoint}}': `max ${byEndpoint} (${called(select('balancer_endpoint_latency_seconds'))})`,
        },
      },
    ],
    Protection: [
      {
        title: 'Breakers',
        about: '1 while a caller has stopped sending to a service (open), or tries whether it is back (half-open).',
        unit: 'short',
        queries: {
          '{{service}} {{state}}': `max by (service, state) (${called(select('balancer_breaker_state', 'state!="closed"'))})`,
        },
      },
      {
        title: 'Refused',
        about: 'Requests a second that were not sent: the breaker is open, or too many are in flight.',
        unit: 'reqps',
        queries: { '{{service}} {{reason}}': `sum by (service, reason) (${called(rate('balancer_refused_total'))})` },
      },
    ],
    Repeats: [
      {
        title: 'Repeated',
        about: 'Extra attempts a second: after a failure (retry), or because the first is slow (hedge).',
        unit: 'reqps',
        queries: { '{{service}} {{reason}}': `sum by (service, reason) (${called(rate('balancer_repeats_total'))})` },
      },
      {
        title: 'Budget of repeats',
        about:
          'Retries and hedges that a caller has left. At 0 it makes none, so that a service in trouble is not flooded.',
        unit: 'short',
        queries: { '{{service}}': `min by (service) (${called(select('balancer_retry_budget'))})` },
      },
    ],
    Processes: processes,
  },
});
