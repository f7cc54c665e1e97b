import { expect, test } from '@jest/globals';
import { objectivesOf, serviceLevelRules } from '@tradewind/run/running-system/service-levels.ts';
import { shopObjectives } from '@tradewind/shop/objectives.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import { alertsOf, ofPod, overdue, readRules, services, up, WITH_OPERATOR } from '../test/alert-rules.ts';
import { runPromtool, testAlerts, type GivenSeries } from '../test/promtool.ts';

/** The interval between two values of a test series. */
const INTERVAL = '2m';
/** Builds a series that has the same value all the time. */
const steady = (value: number) => `${value}x240`;
/** Builds a counter that grows by this much in each interval. */
const growing = (by: number) => `0+${by}x240`;
/** Builds a series that has another value from the tenth minute to the thirtieth. */
const meanwhile = (usual: number, now: number) => `${usual}x4 ${now}x9 ${usual}x240`;
/** Builds a counter that grows at another rate from the tenth minute to the thirtieth. */
const growingMeanwhile = (usual: number, now: number) =>
  `0+${usual}x4 ${5 * usual}+${now}x9 ${5 * usual + 10 * now}+${usual}x240`;

const requests = (status: number) => `http_requests_total{${ofPod('gateway')}, status="${status}"}`;
const settled = `order_settlement_seconds_count{${ofPod('order-history')}}`;
const inTime = `order_settlement_seconds_bucket{${ofPod('order-history')}, le="10.0"}`;
const placed = `orders_placed_total{${ofPod('orders')}}`;
const confirmed = `orders_confirmed_total{${ofPod('orders')}}`;
const cancelled = `orders_cancelled_total{${ofPod('orders')}, reason="payment-declined"}`;
const staleness = `view_staleness_seconds{${ofPod('order-history')}}`;
const personal = `sagas_in_progress{${ofPod('orders')}, step="refund-payment", waits_for="operator"}`;
const oldest = `saga_oldest_step_seconds{${ofPod('orders')}, step="take-payment"}`;
const compensation = `saga_oldest_step_seconds{${ofPod('orders')}, step="refund-payment"}`;
const parkedSagas = `sagas_parked_total{${ofPod('orders')}, step="refund-payment"}`;
const outbox = `outbox_oldest_seconds{${ofPod('orders')}, lane="log"}`;
const leader = `outbox_leader{${ofPod('orders')}, lane="log"}`;
const deadLetters = `tasks_messages{${ofPod('payments')}, queue="payments.take-payment", state="dead"}`;
const parkedRecords = `parked_records{${ofPod('orders')}, group="orders.saga"}`;
const partitions = `log_topic_partitions{${ofPod('orders')}, topic="tradewind.orders"}`;
const expectedPartitions = `log_topic_partitions_expected{${ofPod('orders')}, topic="tradewind.orders"}`;
const closed = `balancer_breaker_state{${ofPod('gateway')}, exported_service="orders", state="closed"}`;
const refused = `balancer_refused_total{${ofPod('gateway')}, exported_service="orders", reason="breaker-open"}`;
const keys = `token_keys_current{${ofPod('gateway')}, issuer="shop"}`;
const ledgerJob = 'kube_job_status_failed{namespace="tradewind", job_name="ledger-29384760"}';
/**
 * Builds the series of a ledger CronJob that is ten days old and has been due. Times are hours from the start of a
 * scenario.
 */
const ledgerCronJob = (suspend: number, endedWellAt?: number): GivenSeries =>
  Object.fromEntries(
    Object.entries({
      created: -240 * 3_600,
      spec_suspend: suspend,
      status_last_schedule_time: 0,
      ...(endedWellAt !== undefined && { status_last_successful_time: endedWellAt * 3_600 }),
    }).map(([name, value]) => [`kube_cronjob_${name}{namespace="tradewind", cronjob="ledger"}`, steady(value)]),
  );
const ofVolume = (metric: string) =>
  `kubelet_volume_stats_${metric}_bytes{namespace="tradewind", persistentvolumeclaim="data-postgres-0"}`;
const active = (service: string) => `service_active{${ofPod(service)}}`;

/** The series of an idle installation. */
const idle: GivenSeries = {
  ...Object.fromEntries(services.flatMap((service) => [up(service), active(service)]).map((each) => [each, steady(1)])),
  ...Object.fromEntries(
    [requests(200), settled, inTime, placed, confirmed, cancelled, staleness, personal, oldest, parkedSagas]
      .concat(outbox, deadLetters, parkedRecords, refused, ledgerJob)
      .map((each) => [each, steady(0)]),
  ),
  [leader]: steady(1),
  [closed]: steady(1),
  [keys]: steady(1),
  [ofVolume('capacity')]: steady(100),
  [ofVolume('available')]: steady(80),
};
const busy: GivenSeries = {
  ...idle,
  [requests(200)]: growing(1_200),
  ...Object.fromEntries([settled, inTime, placed, confirmed].map((each) => [each, growing(120)])),
};

/** The test cases: what happens from the tenth minute to the thirtieth, and which alerts fire when. */
const scenarios: [what: string, series: GivenSeries, firing: Record<string, string[]>][] = [
  ['nothing happens', idle, { '0m': [], '10m': [], '2h': [] }],
  ['all goes well', busy, { '4m': [], '2h': [] }],
  [
    'a handful of requests fails at night',
    { ...idle, [requests(200)]: meanwhile(0, 3), [requests(500)]: '0x4 1 2 4 6 8x240' },
    { '20m': [], '90m': [] },
  ],
  [
    'a pod does not answer',
    { ...busy, [up('rabbitmq')]: meanwhile(1, 0) },
    { '26m': ['TradewindServiceDown critical'], '44m': [] },
  ],
  [
    'a program does not answer, a source does not reach its topic, and later another program has no pod',
    {
      ...busy,
      [`program_failed_calls{${ofPod('orders')}, program="routing-program"}`]: meanwhile(2, 3),
      [`source_subscribed{${ofPod('orders')}, group="orders.source.scans"}`]: meanwhile(1, 0),
      'kube_deployment_status_replicas_available{namespace="tradewind", deployment="claims-program"}': '1x24 0x9',
    },
    {
      '26m': ['TradewindProgramDown critical', 'TradewindSourceUnread warning'],
      '44m': [],
      '56m': ['TradewindProgramDown critical'],
    },
  ],
  [
    'a source finds a gap in its topic',
    { ...busy, [`source_gap_timestamp_seconds{${ofPod('orders')}, group="orders.source.scans"}`]: meanwhile(0, 600) },
    { '26m': ['TradewindSourceGap warning'], '44m': [] },
  ],
  [
    'retention falls seven hours behind',
    { ...busy, [`retention_overdue_seconds{${ofPod('orders')}}`]: '25200x24 3600x9' },
    { '26m': [], '44m': ['TradewindRetentionOverdue warning'], '56m': [] },
  ],
  [
    'a service has no pods',
    { ...busy, [up('orders')]: '1x4 stale _x8 1x240' },
    { '26m': ['TradewindServiceMissing critical'], '44m': [] },
  ],
  [
    'no process of a service takes requests',
    { ...busy, [active('gateway')]: meanwhile(1, 0) },
    { '26m': ['TradewindServiceInactive critical'], '44m': [] },
  ],
  [
    'a database is behind its log, the log has lost events of another, and a third cannot be checked',
    {
      ...busy,
      [`store_behind_log{${ofPod('inventory')}}`]: meanwhile(0, 1),
      [`log_behind_store{${ofPod('orders')}}`]: meanwhile(0, 1),
      [`store_unchecked{${ofPod('payments')}}`]: meanwhile(0, 1),
    },
    {
      '12m': ['TradewindStoreBehindLog critical', 'TradewindLogBehindStore critical'],
      '26m': [
        'TradewindStoreBehindLog critical',
        'TradewindLogBehindStore critical',
        'TradewindStoreUnchecked warning',
      ],
      '44m': [],
    },
  ],
  [
    'Kafka lacks copies, and RabbitMQ memory',
    {
      ...busy,
      [`kafka_server_replicamanager_underreplicatedpartitions{${ofPod('kafka')}}`]: meanwhile(0, 12),
      [`rabbitmq_alarms_memory_used_watermark{${ofPod('rabbitmq')}}`]: meanwhile(0, 1),
    },
    {
      '14m': ['TradewindRabbitMQAlarm critical'],
      '26m': ['TradewindRabbitMQAlarm critical', 'TradewindKafkaUnderReplicated warning'],
      '44m': [],
    },
  ],
  [
    'a service cannot count its sagas',
    { ...busy, [`metrics_source_readable{${ofPod('orders')}, source="sagas"}`]: meanwhile(1, 0) },
    { '12m': [], '26m': ['TradewindFiguresMissing warning'], '44m': [] },
  ],
  [
    'one request in ten fails',
    { ...busy, [requests(500)]: growingMeanwhile(0, 120) },
    {
      '26m': ['TradewindRequestsFail critical', 'TradewindRequestsBudgetBurns critical'],
      '90m': ['TradewindRequestsBudgetBurns warning'],
      '7h': [],
    },
  ],
  [
    'one request in a hundred and twenty fails for long',
    { ...busy, [requests(500)]: growing(10) },
    { '90m': ['TradewindRequestsBudgetBurns critical', 'TradewindRequestsBudgetBurns warning'] },
  ],
  [
    'one request in five hundred fails for long',
    { ...busy, [requests(500)]: growing(2.4) },
    { '90m': ['TradewindRequestsBudgetBurns warning'] },
  ],
  [
    'half of the orders settle late',
    { ...busy, [inTime]: growingMeanwhile(120, 60) },
    { '26m': ['TradewindSettlementBudgetBurns critical'], '90m': ['TradewindSettlementBudgetBurns warning'] },
  ],
  [
    'the read model lags behind',
    { ...busy, [staleness]: meanwhile(0.2, 30) },
    { '26m': ['TradewindReadModelBudgetBurns critical'], '90m': ['TradewindReadModelBudgetBurns warning'] },
  ],
  [
    'orders are placed, and none is settled',
    { ...busy, ...Object.fromEntries([settled, inTime, confirmed].map((each) => [each, growingMeanwhile(120, 0)])) },
    { '26m': ['TradewindOrdersPileUp critical'], '44m': [] },
  ],
  [
    'an order gets no answer',
    { ...busy, [oldest]: meanwhile(1, 400) },
    { '26m': ['TradewindStepWaits warning'], '44m': [] },
  ],
  [
    'a compensation fails for good',
    { ...busy, [parkedSagas]: '0x4 1x240', [personal]: meanwhile(0, 1), [compensation]: meanwhile(0, 900) },
    { '12m': ['TradewindSagaParked warning'], '28m': ['TradewindSagaWaits warning'], '44m': [] },
  ],
  [
    'a command has had no answer for long',
    { ...busy, [overdue]: meanwhile(0, 1) },
    { '26m': ['TradewindSagaOverdue warning'], '44m': [] },
  ],
  [
    'commands time out, and so do waits for an event',
    {
      ...busy,
      [`sagas_timed_out_total{${ofPod('orders')}, saga="saga", step="take-payment", waits_for="answer"}`]: '0x4 3x240',
      [`sagas_timed_out_total{${ofPod('orders')}, saga="saga", step="paid", waits_for="event"}`]: '0+1x250',
    },
    { '8m': [], '14m': ['TradewindSagasTimeOut warning'], '44m': [] },
  ],
  [
    'a provider is down, and a worker stays paused',
    {
      ...busy,
      [`worker_state{${ofPod('payments')}, worker="payments.take-payment", state="probing"}`]: meanwhile(0, 1),
      [`worker_state{${ofPod('payments')}, worker="payments.refund-payment", state="paused"}`]: meanwhile(0, 1),
      [overdue]: meanwhile(0, 1),
    },
    { '14m': [], '26m': ['TradewindProviderDown warning', 'TradewindWorkerPaused warning'], '44m': [] },
  ],
  [
    'the commands of a reaction keep failing, and those of another worker wait for a limit',
    {
      ...busy,
      [`worker_commands_oldest_seconds{${ofPod('payments')}, worker="payments.on-paid"}`]: meanwhile(0, 1_000),
      [`worker_commands{${ofPod('payments')}, worker="payments.on-paid", state="retry"}`]: meanwhile(0, 5),
      [`worker_commands_oldest_seconds{${ofPod('payments')}, worker="payments.charge"}`]: meanwhile(0, 9_000),
      [`worker_commands{${ofPod('payments')}, worker="payments.charge", state="limit"}`]: meanwhile(0, 500),
    },
    { '14m': [], '26m': ['TradewindCommandsKeepFailing warning'], '44m': [] },
  ],
  [
    'a canary is aborted',
    {
      ...busy,
      'canary_phase{namespace="tradewind",deployment="orders",phase="Aborted",why="It parks."}': meanwhile(0, 1),
    },
    { '26m': ['TradewindCanaryAborted warning'], '44m': [] },
  ],
  [
    'the log takes nothing',
    { ...busy, [outbox]: meanwhile(0, 90) },
    { '26m': ['TradewindOutboxWaits warning'], '44m': [] },
  ],
  [
    'no process publishes what a service commits',
    { ...busy, [leader]: meanwhile(1, 0) },
    { '26m': ['TradewindNobodyPublishes critical'], '44m': [] },
  ],
  [
    'calls of a worker do not return',
    { ...busy, [`worker_calls_overdue{${ofPod('payments')}, worker="payments.charge"}`]: meanwhile(0, 7) },
    { '10m': [], '14m': ['TradewindWorkerHangs warning'], '44m': [] },
  ],
  [
    'a command is given up',
    { ...busy, [deadLetters]: meanwhile(0, 1) },
    { '12m': ['TradewindDeadLetters warning'], '44m': [] },
  ],
  [
    'a record of the log cannot be handled',
    { ...busy, [parkedRecords]: meanwhile(0, 1) },
    { '12m': ['TradewindRecordsParked warning'], '44m': [] },
  ],
  [
    'a topic gets more partitions',
    {
      ...busy,
      [partitions]: meanwhile(4, 12),
      [expectedPartitions]: meanwhile(4, 4),
    },
    { '12m': ['TradewindPartitionsChanged warning'], '44m': [] },
  ],
  [
    'a breaker stays open',
    { ...busy, [closed]: meanwhile(1, 0), [refused]: growingMeanwhile(0, 50) },
    { '26m': ['TradewindBreakerOpen warning'], '44m': [] },
  ],
  ['a breaker stays open after the last call', { ...idle, [closed]: '1x4 0x240' }, { '26m': [], '44m': [] }],
  [
    "an issuer's keys cannot be fetched",
    { ...busy, [keys]: meanwhile(1, 0) },
    { '26m': ['TradewindTokenKeysOld warning'], '44m': [] },
  ],
  [
    'the ledger finds a breach',
    { ...busy, [ledgerJob]: '0x4 1x4 stale' },
    { '14m': ['TradewindLedgerBreached critical'], '60m': ['TradewindLedgerBreached critical'], '90m': [] },
  ],
  [
    'a scheduled check of the ledger shows a breach for one scrape, and succeeds',
    { ...busy, [ledgerJob.replace('kube_job_status_failed', 'ledger_job_breached')]: '0x4 1 stale' },
    { '8m': [], '14m': ['TradewindLedgerBreached critical'], '60m': ['TradewindLedgerBreached critical'], '90m': [] },
  ],
  [
    'a shorter retention waits, and is taken back',
    { ...busy, [`retention_pending_until_timestamp_seconds{${ofPod('orders')}}`]: meanwhile(0, 86_400) },
    { '8m': [], '26m': ['TradewindRetentionPending warning'], '44m': [] },
  ],
  [
    'the ledger has no time',
    { ...busy, [ledgerJob.replace('}', ', reason="BackoffLimitExceeded"}')]: meanwhile(0, 1) },
    { '26m': [] },
  ],
  [
    'the last check of the ledger that ended well grows old',
    { ...idle, ...ledgerCronJob(0, -49) },
    { '110m': [], '130m': ['TradewindLedgerUnchecked warning'] },
  ],
  ['no check has ever ended well', { ...idle, ...ledgerCronJob(0) }, { '70m': ['TradewindLedgerUnchecked warning'] }],
  ['the ledger has no schedule any more', { ...idle, ...ledgerCronJob(1) }, { '70m': [] }],
  [
    'a volume is nearly full',
    { ...busy, [ofVolume('available')]: meanwhile(50, 5) },
    { '26m': ['TradewindDiskFills critical'], '44m': [] },
  ],
  [
    'a volume fills up',
    { ...busy, [ofVolume('available')]: '39-0.1x59 300x60' },
    { '90m': ['TradewindDiskFills warning'], '3h': [] },
  ],
];

describeWith('helm', () => {
  describeWith('promtool', () => {
    test.each(scenarios)('%s', (_, series, firing) => {
      expect(testAlerts({ rules: readRules(), series, interval: INTERVAL, firing })).toContain('SUCCESS');
    });

    test('each scenario together leaves no alert out', () => {
      const tried = scenarios.flatMap(([, , firing]) => Object.values(firing).flat());
      const known = alertsOf(readRules()).map(({ alert, labels }) => `${alert} ${labels['severity']}`);
      expect(new Set([...tried, 'TradewindCertificateEnds warning'])).toEqual(new Set(known));
    });

    test('the operator fails for a while, and later has no pod', () => {
      const errors = `operator_reconciles_total{${ofPod('tradewind-operator')}, reconciler="scaling", result="error"}`;
      const series = { ...busy, [errors]: growingMeanwhile(0, 5), [active('tradewind-operator')]: '1x24 stale' };
      const firing = {
        '26m': ['TradewindReconcilesFail warning'],
        '44m': [],
        '56m': ['TradewindOperatorGone critical'],
      };
      expect(testAlerts({ rules: readRules(WITH_OPERATOR), series, interval: INTERVAL, firing })).toContain('SUCCESS');
    });

    test('a certificate is told of a month before it ends, on the day that it was made for', () => {
      const rules = readRules();
      const ends = alertsOf(rules)
        .filter(({ labels }) => labels['secret'] === 'postgres-tls')
        .map(({ expr }) => Number(/\d{9,}/.exec(expr)?.[0]));
      expect(ends).toEqual([expect.any(Number)]);
      const inDays = (days: number, firing: string[]) => {
        const at = `${ends[0]! - days * 86_400}s`;
        const expr = 'group by (secret) (ALERTS{alertname="TradewindCertificateEnds"})';
        const exp_samples = firing.map((secret) => ({ labels: `{secret="${secret}"}`, value: 1 }));
        const tests = [{ interval: at, promql_expr_test: [{ expr, eval_time: at, exp_samples }] }];
        return runPromtool(rules, { evaluation_interval: at, tests });
      };
      expect(inDays(31, [])).toContain('SUCCESS');
      expect(inDays(29, ['postgres-tls', 'rabbitmq-tls'])).toContain('SUCCESS');
      expect(Math.round((ends[0]! * 1_000 - Date.now()) / 86_400_000)).toBeCloseTo(825, -1);
    });
  });

  test('a local Prometheus records the same by default', () => {
    const recorded = readRules().groups[0]?.rules;
    expect(recorded).toEqual(serviceLevelRules(objectivesOf({ objectives: shopObjectives }), 'tradewind'));
  });
});
