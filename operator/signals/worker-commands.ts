import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { isReady } from '../kubernetes/pods.ts';
import { METRICS_PORT } from './pod-metrics.ts';

const ASK_EVERY_MS = 2_000;
/** A pod that shows no such commands is of another kind of service, and is seldom asked again. */
const ASK_OTHERS_EVERY_MS = 60_000;
const FORGET_AFTER_MS = 600_000;
const SAMPLE = /^worker_commands\{worker="([^"]*)",state="([^"]*)"[^}]*\} +(\d+)/gm;

/** The commands that have left a queue for the database of its service. */
export interface KeptCommands {
  /** Those that run, or would if there were more pods. */
  work: number;
  /** Also those that wait for a limit, a retry, a provider or a pause. They need one pod, which looks at them in time. */
  all: number;
}

interface Known {
  askedAt: number;
  byQueue: Map<string, KeptCommands>;
}

/** Reads from one pod of each Deployment what waits in its backlogs, since all its pods show the same. */
export class WorkerCommands {
  readonly #readMetrics: (pod: Pod, port: number) => Promise<string>;
  readonly #clock: Clock;
  readonly #byPod = new Map<string, Known>();

  constructor(readMetrics: (pod: Pod, port: number) => Promise<string>, clock: Clock) {
    this.#readMetrics = readMetrics;
    this.#clock = clock;
  }

  /** Returns the last answer at once, and asks again if that is old. @returns undefined while no pod has told of the queue */
  of(queue: string, pods: readonly Pod[]): KeptCommands | undefined {
    const pod = pods.find((each) => isReady(each) && each.metadata.deletionTimestamp === undefined);
    if (!pod) return undefined;
    const [name, now] = [`${pod.metadata.namespace}/${pod.metadata.name}`, this.#clock.elapsed()];
    const known = this.#byPod.get(name) ?? { askedAt: -Infinity, byQueue: new Map<string, KeptCommands>() };
    if (now - known.askedAt >= (known.byQueue.size > 0 ? ASK_EVERY_MS : ASK_OTHERS_EVERY_MS)) {
      for (const [other, { askedAt }] of this.#byPod) if (now - askedAt > FORGET_AFTER_MS) this.#byPod.delete(other);
      this.#byPod.set(name, Object.assign(known, { askedAt: now }));
      void this.#ask(pod, known);
    }
    return known.byQueue.get(queue);
  }

  /** An answer that lacks the figures, as while the database is away, changes nothing. */
  async #ask(pod: Pod, known: Known): Promise<void> {
    const text = await this.#readMetrics(pod, METRICS_PORT).catch(() => '');
    const byQueue = new Map<string, KeptCommands>();
    for (const [, queue = '', state, value] of text.matchAll(SAMPLE)) {
      const { work = 0, all = 0 } = byQueue.get(queue) ?? {};
      const isWork = state === 'running' || state === 'process';
      byQueue.set(queue, { work: work + (isWork ? Number(value) : 0), all: all + Number(value) });
    }
    if (byQueue.size > 0) known.byQueue = byQueue;
  }
}
