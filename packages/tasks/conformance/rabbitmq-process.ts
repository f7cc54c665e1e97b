import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { openRabbitTasks } from '../rabbitmq/tasks.ts';
import { runWorkerProcess } from './worker-process.ts';

await runWorkerProcess((settings) =>
  openRabbitTasks({
    clock: systemClock,
    random: systemRandom,
    name: 'another process',
    ...(settings as { url: string }),
  }),
);
