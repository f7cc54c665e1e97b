import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { Consumer, Tasks } from '@tradewind/tasks/port.ts';
import { Backlog, type BacklogPorts } from './backlog.ts';
import { findStreamPlace } from './stream-place.ts';

const POLL_MS = 5_000;
const NOTHING: Consumer = { stop: async () => undefined };

type Handle = Parameters<Tasks['consume']>[2];

interface Consuming {
  queue: string;
  options: Parameters<Tasks['consume']>[1];
  handle: Handle;
}

/**
 * Consumes the queue of an aggregate. Only a command that keeps the order of its stream can wait as a row there, so the backlog
 * opens with the first of those. It also opens for rows that another process has left, such as a worker of another release.
 */
export async function consumeWithLeftRows(
  ports: BacklogPorts,
  consume: Tasks['consume'],
  { queue, options, handle }: Consuming,
): Promise<Consumer> {
  const { store, runtime } = ports;
  let opening: Promise<{ rows: Consumer; receive: Handle }> | undefined;
  const open = () => (opening ??= openBacklog(ports, { queue, options, handle }));
  const messages = await consume(queue, options, (delivery) =>
    findStreamPlace(delivery.envelope)?.isSerial ? open().then(({ receive }) => receive(delivery)) : handle(delivery),
  );
  let hasLifted = false;
  async function run(): Promise<void> {
    if (hasLifted || (await store.stepBacklog(queue, {})).size === 0) return;
    await store.stepBacklog(queue, { lift: 'provider' });
    hasLifted = true;
    await open();
  }
  const timing = { kind: 'backlog', name: queue, everyMs: POLL_MS } as const;
  const job = startJob(runtime.clock, { ...timing, run, onError: () => undefined });
  return {
    async stop() {
      await Promise.all([messages.stop(), job.stop()]);
      await (await opening)?.rows.stop();
    },
  };
}

/**
 * Opens a backlog that gets its messages through `receive`. A pause is meant for a worker's provider. It keeps no row back here, and
 * stays stored for a rollback.
 */
async function openBacklog(
  { store, ...others }: BacklogPorts,
  { queue, options, handle }: Consuming,
): Promise<{ rows: Consumer; receive: Handle }> {
  let receive = handle;
  const consume: Tasks['consume'] = async (_queue, _options, ofBacklog) => {
    receive = ofBacklog;
    return NOTHING;
  };
  const ports: BacklogPorts = {
    ...others,
    store: { ...store, stepBacklog: async (...given) => ({ ...(await store.stepBacklog(...given)), state: {} }) },
  };
  const rows = await new Backlog(queue, {}, ports).consume(consume, options, handle);
  return { rows, receive };
}
