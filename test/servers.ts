// For tests of packages/ that start a server of their own. A package does not depend on platform/, even for its tests.
export { startPostgres } from '@tradewind/embedded/postgres/server.ts';
export { findFreePorts } from '@tradewind/host/ports.ts';
