import type { Tasks } from '../port.ts';
import type { WorkerJob } from './harness.ts';

export interface LocalWorker {
  received(): string[];
  finished(): number;
  finish(): void;
}

/** Consumes a queue; its handlers wait until `finish`. */
export async function startLocalWorker(
  tasks: Tasks,
  { queue, prefetch, temporary }: WorkerJob,
  say: (worker: LocalWorker) => void = () => undefined,
): Promise<LocalWorker> {
  const received: string[] = [];
  let finished = 0;
  let finish: () => void = () => undefined;
  const finishing = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const state: LocalWorker = { received: () => received, finished: () => finished, finish: () => finish() };
  if (temporary)
    await tasks.declare({
      exchanges: [],
      queues: [{ name: queue, temporary: true }],
      bindings: temporary.exchanges.map((exchange) => ({ exchange, queue, pattern: '' })),
    });
  await tasks.consume(queue, { prefetch }, async ({ envelope }) => {
    received.push(envelope.id);
    say(state);
    await finishing;
    finished += 1;
    say(state);
    return { type: 'done' };
  });
  return state;
}
