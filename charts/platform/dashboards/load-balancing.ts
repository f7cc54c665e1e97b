import { byProcess, byReplica, called, dashboard, increase, ofCalled, rate, select, type Graph } from './panels.ts';

const byEndpoint = 'by (service, endpoint)';
const requests = ofCalled(rate, 'balancer_requests_total');
const shares = `sum ${byEndpoint} (${requests}) / on (service) group_left sum by (service) (${requests})`;
const replicated = `count by (service) (sum ${byEndpoint} (${requests})) > 1`;
/** A standby on Kubernetes is ready too, so only the operator knows that it takes no requests. */
const gateways = `${byProcess(select('service_active', 'service="gateway"'))} or ${select('failover_active', 'deployment="gateway"')}`;

export const processes: Graph[] = [
  {
    title: 'Gateways',
    about: '1 for each gateway that takes requests, and 0 for one that stands by.',
    unit: 'short',
    queries: { '{{process}}': `min by (process) (${gateways})` },
  },
  {
    title: 'Processes that take requests',
    about: 'Ready processes, by service. A process that hangs or is gone is not counted.',
    unit: 'short',
    queries: { '{{service}}': `sum by (service) (${select('service_active', 'service=~"$service"')})` },
  },
];

export const loadBalancing = dashboard({
  uid: 'tradewind-load-balancing',
  title: 'Tradewind / Load balancing',
  about:
    'How gateway and services spread their requests over the replicas of other services and of programs, as the callers see it.',
  services: called(select('balancer_calls_in_flight')),
  rows: {
    Replicas: [
      {
        title: 'Share of the traffic',
        about:
          'Part of the requests to a service that each of its replicas gets. Equal replicas get equal parts. A service with one replica is left out.',
        unit: 'percentunit',
        queries: {
          '{{service}} {{replica}}': byReplica(`${shares} and on (service) ${replicated}`),
        },
      },
      {
        title: 'Active',
        about: '1 while a replica gets requests; 0 while a caller has ejected it, or it is silent or about to stop.',
        unit: 'short',
        queries: {
          '{{service}} {{replica}}': byReplica(`min ${byEndpoint} (${ofCalled(select, 'balancer_endpoint_active')})`),
        },
      },
    ],
    Load: [
      {
        title: 'In flight',
        about: 'Requests without an answer so far. A replica that hangs keeps its own.',
        unit: 'short',
        queries: {
          '{{service}} {{replica}}': byReplica(
            `sum ${byEndpoint} (${ofCalled(select, 'balancer_requests_in_flight')})`,
          ),
        },
      },
      {
        title: 'Latency',
        about: 'Recent latency of each replica.',
        unit: 's',
        queries: {
          '{{service}} {{replica}}': byReplica(
            `max ${byEndpoint} (${ofCalled(select, 'balancer_endpoint_latency_seconds')})`,
          ),
        },
      },
    ],
    Protection: [
      {
        title: 'Breakers',
        about:
          '1 while a caller has stopped sending to a service (open), or tries whether it is back (half-open). `opened` also shows one that has closed again between two scrapes.',
        unit: 'short',
        queries: {
          '{{service}} {{state}}': `max by (service, state) (${ofCalled(select, 'balancer_breaker_state', 'state!="closed"')})`,
          '{{service}} opened': `sum by (service) (${ofCalled(increase, 'balancer_breaker_openings_total')}) > bool 0`,
        },
      },
      {
        title: 'Refused',
        about:
          'Requests a second that were not sent: the breaker is open, too many are in flight, or a client is over its rate limit (429).',
        unit: 'reqps',
        queries: {
          '{{service}} {{reason}}': `sum by (service, reason) (${ofCalled(rate, 'balancer_refused_total')})`,
          'rate limit': `sum(${rate('http_requests_total', 'service="gateway"', 'status="429"')}) or vector(0)`,
        },
      },
    ],
    Repeats: [
      {
        title: 'Repeated',
        about: 'Extra attempts a second: after a failure (retry), or because the first is slow (hedge).',
        unit: 'reqps',
        queries: { '{{service}} {{reason}}': `sum by (service, reason) (${ofCalled(rate, 'balancer_repeats_total')})` },
      },
      {
        title: 'Budget of repeats',
        about:
          'Retries and hedges that a caller has left. At 0 it makes none, so that a service in trouble is not flooded.',
        unit: 'short',
        queries: { '{{service}}': `min by (service) (${ofCalled(select, 'balancer_retry_budget')})` },
      },
    ],
    Processes: processes,
  },
});
