import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { openPostgresTasks } from '../postgres/tasks.ts';
import { runWorkerProcess } from './worker-process.ts';

await runWorkerProcess((settings) =>
  openPostgresTasks({
    clock: systemClock,
    random: systemRandom,
    wakeup: localWakeup(),
    ...(settings as { url: string }),
  }),
);
