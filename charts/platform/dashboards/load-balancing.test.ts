import { expect, test } from '@jest/globals';
import { describeWith } from '../../../test/harness/describe-with.ts';
import { readQueries } from '../../test/dashboard.ts';
import { runPromtool, type GivenSeries } from '../../test/promtool.ts';

const GATEWAY = 'namespace="shop", service="gateway", pod="gateway-a"';
const calls = (service: string, host: string) =>
  `balancer_requests_total{${GATEWAY}, exported_service="${service}", endpoint="http://${host}:8080"}`;

/** Has Prometheus compare the lines of a panel's query with the expected values, by their labels. */
function compare(legend: string, series: GivenSeries, expected: Record<string, number>, called = '.*'): string {
  const found = readQueries('load-balancing').find((each) => `${each.panel}: ${each.legend}` === legend)!;
  const shown = [...legend.matchAll(/\{\{(\w+)\}\}/g)].map(([, label]) => label);
  const query = found.expression
    .replaceAll('$__rate_interval', '4m')
    .replaceAll('$namespace', 'shop')
    .replaceAll('$service', called);
  const exp_samples = Object.entries(expected).map(([labels, value]) => ({ labels: `{${labels}}`, value }));
  const input_series = Object.entries(series).map(([name, values]) => ({ series: name, values }));
  const promql_expr_test = [{ expr: `sum by (${shown.join()}) (${query})`, eval_time: '4m', exp_samples }];
  const groups = ['tradewind-service-levels', 'tradewind'].map((name) => ({ name, rules: [] }));
  return runPromtool({ groups }, { tests: [{ interval: '1m', input_series, promql_expr_test }] });
}

describeWith('promtool', () => {
  const SHARE = 'Share of the traffic: {{service}} {{replica}}';
  const traffic = {
    [calls('customers', '10.0.0.1')]: '0+180x5',
    [calls('customers', '10.0.0.2')]: '0+60x5',
    [calls('payments', 'payments')]: '0+60x5',
    'up{namespace="shop", pod="customers-a", instance="10.0.0.1:9090"}': '1x5',
  };

  test('the shares name pods where they are known, and leave out a service with one replica', () => {
    const shares = {
      'service="customers", replica="customers-a"': 0.75,
      'service="customers", replica="10.0.0.2:8080"': 0.25,
    };
    expect(compare(SHARE, traffic, shares)).toContain('SUCCESS');
    expect(compare(SHARE, traffic, shares, 'customers')).toContain('SUCCESS');
    expect(compare(SHARE, traffic, {}, 'gateway')).toContain('SUCCESS');
  });

  test('a gateway that is ready but stands by is at 0', () => {
    const series = {
      [`service_active{${GATEWAY}}`]: '1x5',
      'service_active{namespace="shop", service="gateway", pod="gateway-b"}': '1x5',
      'failover_active{namespace="shop", pod="operator", deployment="gateway", process="gateway-a"}': '1x5',
      'failover_active{namespace="shop", pod="operator", deployment="gateway", process="gateway-b"}': '0x5',
    };
    const roles = { 'process="gateway-a"': 1, 'process="gateway-b"': 0 };
    expect(compare('Gateways: {{process}}', series, roles)).toContain('SUCCESS');
  });

  test('a breaker that was open only between two scrapes shows, and so does 429', () => {
    const series = {
      [`balancer_breaker_openings_total{${GATEWAY}, exported_service="orders"}`]: '0 0 0 1 1',
      [`http_requests_total{${GATEWAY}, status="429"}`]: '0+120x5',
    };
    expect(compare('Breakers: {{service}} opened', series, { 'service="orders"': 1 })).toContain('SUCCESS');
    expect(compare('Refused: rate limit', series, { '': 2 })).toContain('SUCCESS');
  });
});
