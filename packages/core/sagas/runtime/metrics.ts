import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { Counter, Gauge, type Registry } from 'prom-client';
import type { StepDefinition } from '../definition.ts';
import type { EngineEvent } from '../domain/events.ts';
import { parentStep } from '../find-step.ts';
import { baseOf } from '../domain/instance.ts';
import type { Census } from './census.ts';

/** Counts committed events of sagas. */
export function createSagaMetrics(registry: Registry, steps: StepDefinition[]): (events: EngineEvent[]) => void {
  const parked = new Counter({
    name: 'sagas_parked_total',
    help: 'Sagas whose compensation failed permanently: each needs an operator.',
    labelNames: ['step'],
    registers: [registry],
  });
  const ended = new Counter({
    name: 'sagas_ended_total',
    help: 'Sagas that ended.',
    labelNames: ['outcome'],
    registers: [registry],
  });
  const resent = new Counter({
    name: 'saga_steps_resent_total',
    help: 'Commands sent again because no answer came in time.',
    labelNames: ['step'],
    registers: [registry],
  });
  // The counters start at 0, so that Prometheus sees the first event as an increase.
  for (const { name: step } of steps) parked.inc({ step }, 0);
  return (events) => {
    for (const event of events) {
      if (event.type === 'SagaCompensationFailed') parked.inc({ step: baseOf(event.data.step) });
      if (event.type === 'SagaEnded') ended.inc({ outcome: event.data.outcome });
      if (event.type === 'SagaStepResent') resent.inc({ step: baseOf(event.data.step) });
    }
  };
}

/** Registers gauges for the sagas in progress, by step. Every replica reads the same store, and reports the same values. */
export function registerSagaProgress(
  { metrics: registry }: ServiceRuntime,
  steps: StepDefinition[],
  read: () => Promise<Census | undefined>,
): void {
  const registers = [registry];
  const commands = steps.filter((step) => step.kind === 'command');
  const lasting = steps.filter(({ kind }) => kind !== 'decision');
  const waits = new Map(
    [...lasting, parentStep].filter(({ kind }) => kind !== 'command').map(({ name, kind }) => [name, kind]),
  );
  new Gauge({
    name: 'sagas_in_progress',
    help: "Sagas that have not ended, by step and by what they wait for: a service's answer, an operator, an event, time, a child or a parent.",
    labelNames: ['step', 'waits_for'],
    registers,
    async collect() {
      const { waiting } = (await read()) ?? {};
      this.reset();
      if (!waiting) return;
      for (const { name: step } of lasting) this.set({ step, waits_for: waits.get(step) ?? 'answer' }, 0);
      for (const { name: step, undoes } of commands) if (undoes) this.set({ step, waits_for: 'operator' }, 0);
      for (const { step, waitsFor, sagas } of waiting)
        this.set({ step, waits_for: waits.get(step) ?? waitsFor }, sagas);
    },
  });
  new Gauge({
    name: 'saga_oldest_step_seconds',
    help: 'How long the saga that waits longest has been at its step, for steps that send a command.',
    labelNames: ['step'],
    registers,
    async collect() {
      const { waiting, at = 0 } = (await read()) ?? {};
      this.reset();
      if (!waiting) return;
      const ages = new Map<string, number>(commands.map(({ name }) => [name, 0]));
      for (const { step, since } of waiting.filter((each) => !waits.has(each.step)))
        ages.set(step, Math.max(ages.get(step) ?? 0, (at - since) / 1_000));
      for (const [step, age] of ages) this.set({ step }, age);
    },
  });
}

/** Registers the gauge of the sagas that need an operator because a command has had no answer for long. */
export function registerOverdueSagas(
  { metrics }: ServiceRuntime,
  steps: StepDefinition[],
  read: () => Promise<Census | undefined>,
): void {
  new Gauge({
    name: 'sagas_overdue',
    help: 'Sagas that need an operator, since the command of their step has had no answer for long, by step and its queue.',
    labelNames: ['step', 'queue'],
    registers: [metrics],
    async collect() {
      const { overdue } = (await read()) ?? {};
      this.reset();
      if (!overdue) return;
      for (const { name: step, send } of steps.filter((each) => each.kind === 'command'))
        this.set({ step, queue: send.queue }, overdue.find((each) => each.step === step)?.sagas ?? 0);
    },
  });
}
