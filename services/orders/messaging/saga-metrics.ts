import type { Clock } from '@tradewind/chassis/clock.ts';
import { shareRead } from '@tradewind/chassis/share-read.ts';
import type { SagaEvent } from '@tradewind/contracts/catalogue.ts';
import { compensationStep, everyStep } from '@tradewind/contracts/saga-events.ts';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { WaitingSagas } from './saga-timer.ts';

/** Counts committed events of sagas. Several replicas in one process may share a registry. */
export function createSagaMetrics(registry: Registry): (events: SagaEvent[]) => void {
  const parked = findOrCreateCounter(registry, {
    name: 'sagas_parked_total',
    help: 'Sagas whose compensation failed permanently: each needs an operator.',
    label: 'step',
  });
  const ended = findOrCreateCounter(registry, {
    name: 'sagas_ended_total',
    help: 'Sagas that ended.',
    label: 'outcome',
  });
  const resent = findOrCreateCounter(registry, {
    name: 'saga_steps_resent_total',
    help: 'Commands sent again because no answer came in time.',
    label: 'step',
  });
  for (const step of everyStep) parked.inc({ step }, 0); // so that the first one is an increase
  return (events) => {
    for (const event of events) {
      if (event.type === 'SagaParked') parked.inc({ step: event.data.step });
      if (event.type === 'SagaEnded') ended.inc({ outcome: event.data.outcome });
      if (event.type === 'SagaStepResent') resent.inc({ step: event.data.step });
    }
  };
}

/**
 * Shows what the sagas in progress wait for. Every replica reads the same store and tells the same.
 * @param count all of them by step; where it rejects, nothing is told.
 */
export function registerSagaProgress(registry: Registry, count: () => Promise<WaitingSagas[]>, clock: Clock): void {
  if (registry.getSingleMetric('sagas_in_progress')) return;
  const read = shareRead(clock, count);
  const registers = [registry];
  new Gauge({
    name: 'sagas_in_progress',
    help: 'Sagas that have not ended, by step and by whose turn it is: an answer of a service, or an operator.',
    labelNames: ['step', 'waits_for'],
    registers,
    async collect() {
      const waiting = await read();
      this.reset();
      if (!waiting) return;
      for (const step of everyStep) this.set({ step, waits_for: 'answer' }, 0);
      for (const step of compensationStep.options) this.set({ step, waits_for: 'operator' }, 0);
      for (const { step, waitsFor, sagas } of waiting) this.set({ step, waits_for: waitsFor }, sagas);
    },
  });
  new Gauge({
    name: 'saga_oldest_step_seconds',
    help: 'How long the saga that waits longest has been at its step.',
    labelNames: ['step'],
    registers,
    async collect() {
      const waiting = await read();
      this.reset();
      if (!waiting) return;
      const ages = new Map<string, number>(everyStep.map((step) => [step, 0]));
      for (const { step, since } of waiting)
        ages.set(step, Math.max(ages.get(step) ?? 0, (clock.now() - since) / 1_000));
      for (const [step, age] of ages) this.set({ step }, age);
    },
  });
}

/** Several replicas in one process may share a registry. */
export function findOrCreateCounter(
  registry: Registry,
  { name, help, label }: { name: string; help: string; label?: string },
): Counter {
  const known: unknown = registry.getSingleMetric(name);
  return known instanceof Counter
    ? known
    : new Counter({ name, help, labelNames: label === undefined ? [] : [label], registers: [registry] });
}
