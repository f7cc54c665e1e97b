import { messageFields } from '@tradewind/chassis/log-fields.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { Counter } from 'prom-client';
import type { PartContext } from '../../parts/part.ts';
import type { SagaDefinition, StepDefinition } from '../definition.ts';
import type { EngineEvent } from '../domain/events.ts';
import { findStep } from '../find-step.ts';
import type { Move } from './course.ts';

/** The timeouts of this long share one write, so that sagas which give up together do not conflict over their count. */
const GATHER_MS = 1_000;

/** How many sagas have timed out at each step, and when the last one did, in epoch milliseconds. */
type Timeouts = Record<string, { sagas: number; lastAt: number }>;

/** The timeouts of each kind of saga, by its name. */
export const timeoutLevels = new TypedLevels<Timeouts>('sagaTimeouts', {});

/**
 * Tells people of each saga that a timeout cancels: in the log, in a metric, and in a level that operators' tools read. The
 * level is written after the commit, so a process that dies may leave its last timeouts out.
 */
export class TimeoutReports {
  readonly #context: Pick<PartContext, 'runtime' | 'store'>;
  readonly #counter: Counter;
  #unsaved: { saga: string; step: string; at: number }[] = [];
  #cancelSave: (() => void) | undefined;

  constructor(context: Pick<PartContext, 'runtime' | 'store'>, definitions: SagaDefinition[]) {
    this.#context = context;
    this.#counter = new Counter({
      name: 'sagas_timed_out_total',
      help: "Sagas that were cancelled since a step's limit had passed, by whether the step waited for an answer or an event.",
      labelNames: ['saga', 'step', 'waits_for'],
      registers: [context.runtime.metrics],
    });
    for (const { name: saga, steps } of definitions)
      for (const step of [...steps.values()].filter(({ kind, undoes }) => waitOf({ kind }) && undoes === undefined))
        this.#counter.inc({ saga, step: step.name, waits_for: waitOf(step) }, 0);
  }

  /** Reports the timeout among the committed events of a transition, if there is one. */
  note({ name: saga, title, steps }: SagaDefinition, events: EngineEvent[], { id, traceparent }: Move): void {
    const { reason, detail = '' } = events.find((each) => each.type === 'SagaCompensating')?.data ?? {};
    const step = reason === 'step-timed-out' && findStep(steps, detail.replace(/:.*/s, ''));
    if (!step) return;
    const { clock, logger } = this.#context.runtime;
    this.#counter.inc({ saga, step: step.name, waits_for: waitOf(step) });
    // An event that does not come is ordinary business, whereas a service that does not answer is a fault.
    logger[step.kind === 'command' ? 'warn' : 'info'](
      { code: reason, saga: title, step: step.name, ...messageFields({ traceparent, correlationid: id }) },
      `the saga ${title} ${id} has timed out, and is cancelled (${detail})`,
    );
    this.#unsaved.push({ saga, step: step.name, at: clock.now() });
    this.#cancelSave ??= clock.after(GATHER_MS, () => void this.save());
  }

  /** Adds the timeouts since the last call to the levels. */
  async save(): Promise<void> {
    const { runtime, store } = this.#context;
    this.#cancelSave?.();
    this.#cancelSave = undefined;
    for (const [saga, added] of Map.groupBy(this.#unsaved.splice(0), (each) => each.saga))
      await retryOnConflict(runtime, async () => {
        const { revision, data } = await timeoutLevels.read(store, saga);
        const counts = new Map(Object.entries(data));
        for (const { step, at } of added) counts.set(step, { sagas: (counts.get(step)?.sagas ?? 0) + 1, lastAt: at });
        await timeoutLevels.write(store, revision, Object.fromEntries(counts), saga);
      }).catch((err: unknown) => runtime.logger.info({ err, saga }, 'the number of timeouts was not stored'));
  }
}

/** Says what a step waits for, if it is of a kind that can time out. */
function waitOf({ kind }: Pick<StepDefinition, 'kind'>): 'answer' | 'event' | undefined {
  if (kind === 'event' || kind === 'reply') return 'event';
  return kind === 'command' ? 'answer' : undefined;
}
