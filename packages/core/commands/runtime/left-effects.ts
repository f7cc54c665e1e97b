import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { Counter } from 'prom-client';
import type { LeftEffect } from './cancellation.ts';

const NAME = 'commands_not_undone_total';

const WHAT: Record<LeftEffect, string> = {
  done: 'has run although its saga is cancelled',
  begun: 'had begun when its saga was cancelled, so it may take effect',
};

/** Logs and counts the commands of cancelled sagas that ran, and whose steps have no compensation. */
export class LeftEffects {
  readonly #logger: ServiceRuntime['logger'];
  readonly #counter: Counter<'queue' | 'effect'>;

  /** The dispatcher and each hand-written handler of a service share one counter. */
  constructor({ logger, metrics }: Pick<ServiceRuntime, 'logger' | 'metrics'>) {
    this.#logger = logger;
    this.#counter =
      (metrics.getSingleMetric(NAME) as Counter<'queue' | 'effect'> | undefined) ??
      new Counter({
        name: NAME,
        help: 'Commands without an undo that were done, or had begun, when their service learned that their saga is cancelled.',
        labelNames: ['queue', 'effect'],
        registers: [metrics],
      });
  }

  /** Starts the counts of a queue at zero, so that the first report shows as an increase. */
  add(queue: string): void {
    for (const effect of Object.keys(WHAT)) this.#counter.inc({ queue, effect }, 0);
  }

  report(queue: string, commandId: string, effect: LeftEffect): void {
    this.#counter.inc({ queue, effect });
    this.#logger.warn(
      { code: 'command-not-undone', queue, message: commandId, effect },
      `the command ${commandId} ${WHAT[effect]}, and its step has no undo: check whether it must be undone by hand`,
    );
  }
}
