import { fileURLToPath } from 'node:url';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { createVhost } from '../../../test/brokers/vhost.ts';
import { forkWorker } from '../conformance/worker-process.ts';
import { tasksConformance } from '../conformance/tasks.conformance.ts';
import type { Tasks } from '../port.ts';
import { rabbitTasksFeatures } from './features.ts';
import { openRabbitTasks } from './tasks.ts';

const script = fileURLToPath(new URL('../conformance/rabbitmq-process.ts', import.meta.url));

tasksConformance(
  'RabbitMQ',
  async (sessionTimeout) => {
    const { url, management, drop } = await createVhost();
    const settings = { url, management, heartbeatS: sessionTimeout === 'short' ? 1 : 30 };
    const clients: Tasks[] = [];
    return {
      clock: systemClock,
      async client() {
        const tasks = await openRabbitTasks({
          ...settings,
          name: 'contract',
          clock: systemClock,
          random: systemRandom,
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
  rabbitTasksFeatures,
);
