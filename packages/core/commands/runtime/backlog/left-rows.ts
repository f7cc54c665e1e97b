import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { Consumer, Tasks } from '@tradewind/tasks/port.ts';
import { Backlog, type BacklogPorts } from './backlog.ts';

const POLL_MS = 5_000;
const NOTHING: Consumer = { stop: async () => undefined };

/**
 * Consumes a queue whose commands never wait as rows, and also takes the rows that a worker of another release has left there.
 * That worker may add some for as long as it runs.
 */
export async function consumeWithLeftRows(
  ports: BacklogPorts,
  ...[queue, options, handle]: Parameters<Tasks['consume']>
): Promise<Consumer> {
  const { store, tasks, runtime } = ports;
  const messages = await tasks.consume(queue, options, handle);
  let rows: Consumer | undefined;
  async function run(): Promise<void> {
    if (rows || (await store.stepBacklog(queue, {})).size === 0) return;
    await store.stepBacklog(queue, { lift: 'provider' });
    rows = await new Backlog(queue, {}, onlyForRows(ports)).consume(options, handle);
  }
  const timing = { kind: 'backlog', name: queue, everyMs: POLL_MS } as const;
  const job = startJob(runtime.clock, { ...timing, run, onError: () => undefined });
  return { stop: async () => void (await Promise.all([messages.stop(), job.stop().then(() => rows?.stop())])) };
}

/** A pause is meant for the worker's provider. It keeps no row back here, and stays stored for a rollback. */
function onlyForRows({ store, tasks, ...others }: BacklogPorts): BacklogPorts {
  return {
    ...others,
    store: { ...store, stepBacklog: async (...given) => ({ ...(await store.stepBacklog(...given)), state: {} }) },
    tasks: { ...tasks, consume: async () => NOTHING },
  };
}
