import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { partitionName } from '@tradewind/log/group/store.ts';
import type { Log, SubscribeOptions, Subscription } from '@tradewind/log/port.ts';
import { Reopenable } from '../../parts/runtime/reopenable.ts';

export const POLL_EVERY_MS = 15_000;

type LoadPosition = NonNullable<SubscribeOptions['loadPosition']>;

/**
 * Makes a consumer that stores its own log offsets, such as a view, read again from those offsets after its database
 * was restored from a backup. The offsets are polled: a busy consumer would notice the restore with its next batch, but
 * a quiet partition has no next batch.
 */
export function followStoredPositions(inner: Log['subscribe'], runtime: ServiceRuntime): Log['subscribe'] {
  return async (options, handle) => {
    const { loadPosition, group } = options;
    if (!loadPosition) return inner(options, handle);
    const progress = new Progress(loadPosition);
    const subscribe = () =>
      inner({ ...options, loadPosition: progress.load }, async (batch) => {
        await handle(batch);
        for (const last of batch.slice(-1)) progress.reached.set(partitionName(last), last.offset + 1);
      });
    const subscription = new Reopenable(subscribe, runtime);
    await subscription.open();
    const assigned = () => subscription.running?.assigned() ?? [];
    const job = startJob(runtime.clock, {
      pausesFirst: true,
      everyMs: POLL_EVERY_MS,
      async run(signal) {
        if (!(await progress.wentBack(assigned())) || signal.aborted) return;
        runtime.logger.warn(
          { group },
          'the stored positions of a consumer went back: it reads the log again from there',
        );
        subscription.pause();
        subscription.resume();
      },
      onError: (err) => runtime.logger.debug({ err, group }, 'the stored positions of a consumer cannot be read'),
    });
    return { assigned, stop: () => (job.cancel(), subscription.stop()) };
  };
}

/** Compares how far this process has read each partition with the offsets that the consumer has stored. */
class Progress {
  /** The next offset to read, by partition name. */
  readonly reached = new Map<string, number>();
  readonly #loadPosition: LoadPosition;
  /**
   * The stored offset from which each partition was already read again. A consumer that does not store its offset after
   * every batch always seems behind, and must not be rewound to the same offset at each poll.
   */
  readonly #repeatedFrom = new Map<string, number>();

  constructor(loadPosition: LoadPosition) {
    this.#loadPosition = loadPosition;
  }

  readonly load: LoadPosition = async (topic, partition) => {
    const position = await this.#loadPosition(topic, partition);
    this.reached.set(partitionName({ topic, partition }), position ?? 0);
    return position;
  };

  async wentBack(partitions: ReturnType<Subscription['assigned']>): Promise<boolean> {
    const behind = new Map<string, number>();
    for (const { topic, partition } of partitions) {
      const name = partitionName({ topic, partition });
      const reached = this.reached.get(name) ?? 0;
      const stored = reached > 0 ? ((await this.#loadPosition(topic, partition)) ?? reached) : 0;
      if (stored >= reached) this.#repeatedFrom.delete(name);
      else if (stored !== this.#repeatedFrom.get(name)) behind.set(name, stored);
    }
    for (const [name, stored] of behind) this.#repeatedFrom.set(name, stored);
    return behind.size > 0;
  }
}
