import { once } from 'node:events';
import { startServices } from '@tradewind/run/start/services.ts';
import { loadShop } from './loaded.ts';

// The monolith's process: `monolith.ts FOLDER PORT DATABASES`. Its PostgreSQL runs already, and outlives it.
const [, , folder = '', port, databases = '{}'] = process.argv;
const stopRequested = Promise.race([once(process, 'SIGTERM'), once(process, 'disconnect')]);
const running = await startServices({
  system: await loadShop(),
  folder,
  port: Number(port),
  databases: JSON.parse(databases) as Record<string, string>,
  logLevel: 'error',
  say: console.error,
});
await stopRequested;
await running.stop();
process.exit(0);
