import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { queueChannel } from '@tradewind/tasks/topology.ts';
import { mayBeDead } from '../checks/progress.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** A command for a port that fails for long may use up its attempts. That is no mistake, since it is kept for an operator. */
export async function redriveDeadLetters({ durable, brokerClock, wakeups, system }: Simulation): Promise<void> {
  const tasks = memoryTasks({ clock: brokerClock, random: seededRandom(0), durable: durable.tasks });
  for (const queue of system.targets.queues) {
    const letters = (await tasks.deadLetters(queue, Infinity)).filter((each) => mayBeDead(system, queue, each));
    const ids = letters.map(({ id }) => id);
    if (ids.length > 0 && (await tasks.redrive(queue, ids)) > 0) wakeups.wake(queueChannel(queue));
  }
}
