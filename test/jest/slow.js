/**
 * The test files that take long: they play many seeds, start many processes or render charts. `make test` leaves them to
 * `make test-slow`. Each entry is the beginning of a path.
 */
export const SLOW = [
  'charts/',
  'operator/health/health-reconciler',
  'operator/main.test',
  'operator/reconcile/idle-resources',
  'packages/core/commands/moves',
  'packages/core/parts/unchanged-parts',
  'packages/core/privacy/personal-data',
  'packages/core/programs/broken-rules',
  'packages/core/routes/seeds',
  'packages/core/sagas/flows',
  'packages/core/sagas/long-outage',
  'packages/core/sagas/outages',
  'packages/core/tables/planted',
  'packages/core/tables/projections',
  'packages/core/tables/rolled-back',
  'packages/core/tenants/leaving',
  'packages/core/tenants/long-history',
  'packages/core/tenants/removed-parts',
  'packages/core/views/live',
  'packages/core/workers/limits',
  'packages/event-store/postgres/one-database',
  'packages/host/active-passive/shared-port',
  'packages/host/migrate',
  'packages/host/partitions',
  'packages/host/postgres/place-log',
  'packages/host/resting-pod',
  'packages/host/run.test',
  'packages/simulation/any-system',
  'packages/tasks/postgres/outages',
  'packages/upkeep/ledger/check.test',
  'packages/upkeep/ledger/postgres/sources',
  'packages/upkeep/recovery/harmless-recovery',
  'packages/upkeep/recovery/short-recovery',
  'packages/upkeep/retention/passes',
  'packages/upkeep/retention/seeds',
  'packages/upkeep/retention/totals',
  'platform/deploy/generate.test',
  'platform/kubernetes/kubectl/',
  'platform/kubernetes/restart/restart',
  'platform/library/types',
  'platform/run/loader/refusals',
  'platform/run/start/postgres/data-folder',
  'platform/simulator/hotel-mistakes',
  'services/importer/history-file',
  'services/shop/commands/orders/preview-file',
  'services/shop/console-pod',
  'services/shop/database-failover',
  'services/shop/ledger/',
  'services/shop/simulation/',
  'test/examples/examples',
  'test/examples/given-tables',
  'test/explore/',
  'test/growth/',
  'test/planted-bugs/',
  'test/repository/package',
  'test/shop/recovery',
];

export const isShort = process.env.TESTS_SHORT === '1';

/** The dearest of those files. `TESTS_SHORT=1` leaves them to `make release-check`. */
const LONGEST = [
  'packages/core/tables/rolled-back.',
  'packages/core/tenants/leaving.',
  'platform/simulator/hotel-mistakes.',
  'test/growth/',
];

export const LEFT_OUT = isShort ? LONGEST.map((start) => `<rootDir>/${start}`) : [];
