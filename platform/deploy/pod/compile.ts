import { loadOrExit } from '@tradewind/run/loader/faults/load-or-exit.ts';
import '@tradewind/chassis/http/express/pages.ts';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import '@tradewind/gateway/run.ts';
import '@tradewind/kubernetes/console/run.ts';
import '@tradewind/log/kafka/kafkajs/broker-connection.ts';
import '@tradewind/host/migrate.ts';
import '@tradewind/host/run-declared.ts';

// A step of an image's build: `compile.ts SYSTEM`. It loads what pods load, so that Node.js keeps the compiled code, and so
// that a package which is missing in the image fails the build.
await loadOrExit('the image', () => loadSystem(process.argv[2] ?? ''));
process.exit(0);
