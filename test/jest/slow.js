/**
 * The test files that take long: they play many seeds, start many processes or render charts. `make test` leaves them to
 * `make test-slow`. Each entry is the beginning of a path.
 */
export const SLOW = [
  'charts/',
  'operator/main.test',
  'operator/reconcile/idle-resources',
  'packages/event-store/postgres/one-database',
  'packages/upkeep/ledger/check.test',
  'packages/upkeep/ledger/postgres/sources',
  'packages/host/active-passive/shared-port',
  'packages/host/migrate',
  'packages/host/postgres/place-log',
  'packages/host/rest',
  'packages/host/run.test',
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
  'packages/core/commands/conformance',
  'packages/core/routes/seeds',
  'packages/core/tenants/leaving',
  'packages/core/tenants/long-history',
  'packages/core/tenants/removed-parts',
  'test/examples/examples',
  'test/explore/',
  'test/growth/',
  'test/log/partitions',
  'test/planted-bugs/',
  'packages/core/privacy/personal-data',
  'packages/upkeep/recovery/harmless-recovery',
  'packages/upkeep/recovery/recovery',
  'packages/upkeep/recovery/short-recovery',
  'packages/upkeep/retention/passes',
  'packages/upkeep/retention/totals',
  'packages/core/sagas/flows',
  'packages/core/sagas/outages',
  'packages/core/tables/given',
  'packages/core/tables/planted',
  'packages/core/tables/projections',
  'packages/core/tables/rolled-back',
  'packages/core/views/live',
];

/** With TESTS_SHORT=1, these files of over a minute each are left to `make release-check`. */
export const LEFT_OUT = (
  process.env.TESTS_SHORT === '1'
    ? [
        'platform/simulator/hotel-mistakes.',
        'services/shop/scenarios/console.',
        'services/shop/scenarios/interrupted.',
        'packages/core/tenants/leaving.',
        'test/evolution/orphaned-data.scenario.',
        'test/evolution/releases.scenario.',
        'test/growth/',
        'packages/core/tables/rolled-back.',
      ]
    : []
).map((start) => `<rootDir>/${start}`);
