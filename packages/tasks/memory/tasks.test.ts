import type { Clock } from '@tradewind/chassis/clock.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import type { RemoteWorker, WorkerJob, TasksUnderTest } from '../conformance/harness.ts';
import { tasksConformance } from '../conformance/tasks.conformance.ts';
import { startLocalWorker } from '../conformance/worker.ts';
import { DurableTasks } from './durable.ts';
import { memoryTasks, memoryTasksFeatures, type MemoryTasks } from './tasks.ts';

tasksConformance(
  'the broker in memory',
  async (sessionTimeout) => open(sessionTimeout === 'short' ? 1_000 : 60_000),
  memoryTasksFeatures,
);

function open(sessionMs: number): TasksUnderTest {
  const clock = new VirtualClock();
  const shared = { durable: new DurableTasks(), random: seededRandom(1), sessionMs };
  const clients: MemoryTasks[] = [];
  const client = (own: Clock) => {
    const tasks = memoryTasks({ clock: own, ...shared });
    clients.push(tasks);
    return tasks;
  };
  return {
    clock,
    client: async () => client(clock),
    startWorker: async (job) => elsewhere(clock, client, job),
    close: async () => void (await Promise.all(clients.map((each) => each.close()))),
  };
}

async function elsewhere(clock: Clock, client: (clock: Clock) => MemoryTasks, job: WorkerJob): Promise<RemoteWorker> {
  const own = pausable(clock);
  const tasks = client(own.clock);
  const work = await startLocalWorker(tasks, job);
  return {
    received: work.received,
    finished: work.finished,
    finish: async () => work.finish(),
    kill: async () => tasks.crash(),
    pause: own.pause,
    resume: own.resume,
  };
}

/** Wraps a clock so that its timers wait while it is paused. */
function pausable(clock: Clock): { clock: Clock; pause(): void; resume(): void } {
  let paused = false;
  const missed: (() => void)[] = [];
  return {
    clock: {
      now: () => clock.now(),
      elapsed: () => clock.elapsed(),
      after: (ms, task) => clock.after(ms, () => (paused ? void missed.push(task) : task())),
      sleep: (ms, signal) => clock.sleep(ms, signal),
    },
    pause() {
      paused = true;
    },
    resume() {
      paused = false;
      for (const task of missed.splice(0)) task();
    },
  };
}
