import { fileURLToPath } from 'node:url';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { forkWorker } from '../conformance/worker-process.ts';
import { tasksConformance } from '../conformance/tasks.conformance.ts';
import type { Tasks } from '../port.ts';
import { openPostgresTasks, postgresTasksFeatures } from './tasks.ts';

const script = fileURLToPath(new URL('../conformance/postgres-process.ts', import.meta.url));

tasksConformance(
  'the broker on PostgreSQL',
  async (sessionTimeout) => {
    const { url, drop } = await testDatabase();
    const settings = { url, sessionMs: sessionTimeout === 'short' ? 4_000 : 60_000, pollMs: 50 };
    const clients: Tasks[] = [];
    return {
      clock: systemClock,
      // Each client has its own wakeups, so clients reach each other only through the server, as processes do.
      async client() {
        const tasks = await openPostgresTasks({
          ...settings,
          clock: systemClock,
          random: systemRandom,
          wakeup: localWakeup(),
        });
        clients.push(tasks);
        return tasks;
      },
      startWorker: (job) => forkWorker(script, settings, job),
      async close() {
        await Promise.all(clients.map((each) => each.close()));
        await drop();
      },
    };
  },
  postgresTasksFeatures,
);
