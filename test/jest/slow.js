/**
 * The test files that take long: they play many seeds, start many processes or render charts. `make test` leaves them to
 * `make test-slow`. Each entry is the beginning of a path.
 */
export const SLOW = [
  'charts/',
  'operator/main.test',
  'operator/reconcile/idle-resources',
  'packages/event-store/postgres/one-database',
  'packages/ledger/check.test',
  'packages/ledger/postgres/sources',
  'packages/service-runner/active-passive/shared-port',
  'packages/service-runner/migrate',
  'packages/service-runner/postgres/place-log',
  'packages/service-runner/rest',
  'packages/service-runner/run.test',
  'packages/simulation/any-system',
  'packages/tasks/postgres/outages',
  'platform/kubernetes/kubectl/',
  'platform/simulator/hotel-mistakes',
  'services/importer/history-file',
  'services/shop/commands/orders/preview-file',
  'services/shop/console-pod',
  'services/shop/database-failover',
  'services/shop/ledger/',
  'services/shop/simulation/',
  'test/declaration/types',
  'test/declaration/unchanged-parts',
  'test/engine/limits',
  'test/engine/moves',
  'test/engine/routes/seeds',
  'test/engine/tenants/leaving',
  'test/engine/tenants/long-history',
  'test/engine/tenants/removed-parts',
  'test/examples/examples',
  'test/explore/',
  'test/growth/',
  'test/log/partitions',
  'test/planted-bugs/',
  'test/privacy/personal-data',
  'test/recovery/harmless-recovery',
  'test/recovery/recovery',
  'test/recovery/short-recovery',
  'test/retention/passes',
  'test/retention/totals',
  'test/sagas/flows',
  'test/sagas/outages',
  'test/tables/given',
  'test/tables/planted',
  'test/tables/projections',
  'test/tables/rolled-back',
  'test/views/live',
];

/** With TESTS_SHORT=1, these files of over a minute each are left to `make release-check`. */
export const LEFT_OUT = (
  process.env.TESTS_SHORT === '1'
    ? [
        'platform/simulator/hotel-mistakes.',
        'services/shop/scenarios/console.',
        'services/shop/scenarios/interrupted.',
        'test/engine/tenants/leaving.',
        'test/evolution/orphaned-data.scenario.',
        'test/evolution/releases.scenario.',
        'test/growth/',
        'test/tables/rolled-back.',
      ]
    : []
).map((start) => `<rootDir>/${start}`);
