import { dashboard, ofChosen, quantile, rate, select, type Graph } from './panels.ts';

const gateway = 'service="gateway"';
const byRoute = `sum by (method, route) (${rate('http_requests_total', gateway)})`;

export const gatewayRequests: Graph[] = [
  {
    title: 'Requests',
    about: 'Requests a second, by route.',
    unit: 'reqps',
    queries: { '{{method}} {{route}}': byRoute },
  },
  {
    title: 'Errors',
    about: 'Share of the requests that the platform failed to answer (status 5xx), by route.',
    unit: 'percentunit',
    queries: {
      '{{method}} {{route}}': `(sum by (method, route) (${rate('http_requests_total', gateway, 'status=~"5.."')}) or 0 * ${byRoute}) / ${byRoute}`,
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
];

export const requests = dashboard({
  uid: 'tradewind-requests',
  title: 'Tradewind / Requests',
  about: 'What clients ask, and how soon they get which answer. A dot in a graph of durations leads to a trace.',
  services: select('http_requests_total'),
  rows: {
    'All routes': [
      {
        title: 'Answers',
        about: 'Answers a second, by status.',
        unit: 'reqps',
        queries: { '{{status}}': `sum by (status) (${rate('http_requests_total', gateway)})` },
      },
      {
        title: 'Latency',
        about:
          'Response time at the gateway. It includes the time for which a client has asked to wait for an outcome.',
        unit: 's',
        queries: {
          half: quantile(0.5, [], 'http_request_duration_seconds', gateway),
          '95 of 100': quantile(0.95, [], 'http_request_duration_seconds', gateway),
          '99 of 100': quantile(0.99, [], 'http_request_duration_seconds', gateway),
        },
      },
    ],
    'By route': gatewayRequests,
    'By service': ofChosen([
      {
        title: 'Requests of each service',
        about: 'Requests a second, from the gateway and from other services.',
        unit: 'reqps',
        queries: { '{{service}}': `sum by (service) (${rate('http_requests_total')})` },
      },
      {
        title: 'Latency of each service',
        about: '95th percentile of the response time, as the service measures it.',
        unit: 's',
        queries: { '{{service}}': quantile(0.95, ['service'], 'http_request_duration_seconds') },
      },
    ]),
  },
});
