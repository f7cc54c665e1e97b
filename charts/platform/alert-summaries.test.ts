import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { ofPod, overdue, readRules, services, up } from '../test/alert-rules.ts';
import { runPromtool } from '../test/promtool.ts';

describeWith('helm', () => {
  describeWith('promtool', () => {
    test('the alert for an overdue saga has the newest error of its queue', () => {
      const queue = 'payments.refund-payment';
      const failure = (of: string, error: string, at: number) => ({
        series: `command_last_failure_timestamp_seconds{${ofPod('payments')}, queue="${of}", error="${error}"}`,
        values: `${at}x9`,
      });
      const failures = [
        failure(queue, 'older', 1),
        failure(queue, 'answered 400', 2),
        failure('payments.other', 'other', 3),
      ];
      const input_series = [{ series: overdue, values: '1x9' }, ...failures];
      const exp_labels = { namespace: 'tradewind', step: 'refund-payment', queue, severity: 'warning' };
      const exp_annotations = {
        summary:
          'Sagas need a person, at refund-payment: tradewind sagas list --needs-operator. Last error: answered 400',
        runbook_url: 'https://git.example.org/alerts.md#tradewindsagaoverdue',
      };
      const alert_rule_test = [
        { eval_time: '5m', alertname: 'TradewindSagaOverdue', exp_alerts: [{ exp_labels, exp_annotations }] },
      ];
      const rules = readRules('--set', 'alerts.runbooks=https://git.example.org/alerts.md');
      expect(
        runPromtool(rules, { evaluation_interval: '1m', tests: [{ interval: '1m', input_series, alert_rule_test }] }),
      ).toContain('SUCCESS');
    });

    test('the alert for a pending retention says what will go, and when', () => {
      const input_series = Object.entries({ until: '2027-01-02T00:00:00.5Z', before: '2026-10-04' }).map(
        ([name, date]) => ({
          series: `retention_pending_${name}_timestamp_seconds{${ofPod('orders')}}`,
          values: `${Date.parse(date) / 1_000}x9`,
        }),
      );
      const exp_labels = { namespace: 'tradewind', service: 'orders', severity: 'warning' };
      const exp_annotations = {
        summary:
          'From 2027-01-02 00:00:00.5 +0000 UTC on, a new retention deletes the data of orders from before 2026-10-04 00:00:00 +0000 UTC: tradewind storage expire --dry-run',
        runbook_url: 'https://git.example.org/alerts.md#tradewindretentionpending',
      };
      const alert_rule_test = [
        { eval_time: '5m', alertname: 'TradewindRetentionPending', exp_alerts: [{ exp_labels, exp_annotations }] },
      ];
      const rules = readRules('--set', 'alerts.runbooks=https://git.example.org/alerts.md');
      expect(
        runPromtool(rules, { evaluation_interval: '1m', tests: [{ interval: '1m', input_series, alert_rule_test }] }),
      ).toContain('SUCCESS');
    });

    test('an alert says in its summary who is concerned, and leads to its section', () => {
      const exp_alerts = ['orders', 'payments'].map((service) => ({
        exp_labels: { namespace: 'tradewind', service, severity: 'critical' },
        exp_annotations: {
          summary: `There is no pod of ${service}`,
          runbook_url: 'https://git.example.org/alerts.md#tradewindservicemissing',
        },
      }));
      const there = services.filter((service) => !['orders', 'payments'].includes(service));
      const input_series = there.map((service) => ({ series: up(service), values: '1x9' }));
      const alert_rule_test = [{ eval_time: '5m', alertname: 'TradewindServiceMissing', exp_alerts }];
      const rules = readRules('--set', 'alerts.runbooks=https://git.example.org/alerts.md');
      expect(
        runPromtool(rules, { evaluation_interval: '1m', tests: [{ interval: '1m', input_series, alert_rule_test }] }),
      ).toContain('SUCCESS');
    });
  });
});
