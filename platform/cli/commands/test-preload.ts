import { exitOnUncaught } from '@tradewind/run/loader/faults/uncaught.ts';
import { acceptUserModules } from '@tradewind/run/loader/user-modules.ts';

// `tradewind test` imports this into each test's process, so that a file which cannot be loaded is told as by `start`.
// Once a test is declared, node:test listens to uncaught errors itself.
acceptUserModules();
exitOnUncaught('tradewind');
