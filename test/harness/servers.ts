// These exports are for tests of packages/ that start their own server. A package does not depend on platform/, even
// for its tests.
export { startPostgres } from '@tradewind/run/start/postgres/server.ts';
export { findFreePorts } from '@tradewind/run/os/ports.ts';
