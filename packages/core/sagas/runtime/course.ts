import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { TracedHistogram } from '@tradewind/chassis/traced-histogram.ts';
import { noTracer } from '@tradewind/chassis/tracer.ts';
import { Counter } from 'prom-client';
import type { SagaDefinition } from '../definition.ts';
import { outcomeOf, parentOf, type SagaState } from '../domain/state.ts';

const MILESTONES = ['started', 'confirmed', 'cancelled'] as const;
const BUCKETS = [0.005, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60, 600];

/** A committed transition of a saga. */
export interface Move {
  id: string;
  before: SagaState;
  after: SagaState;
  /** The step whose answer caused the transition, if this process knows when its command was sent. */
  answered: { step: string; tookMs: number } | undefined;
  traceparent: string | undefined;
}

/**
 * Reports the course of sagas in metrics and traces: their starts, the time of each step, and their outcomes.
 * @returns a function that makes the reporter of one kind of saga.
 */
export function reportCourse({
  metrics,
  tracer = noTracer,
}: Pick<ServiceRuntime, 'metrics' | 'tracer'>): (definition: SagaDefinition) => (move: Move) => void {
  const milestones = new Counter({
    name: 'saga_milestones_total',
    help: 'Sagas that were started, confirmed or cancelled.',
    labelNames: ['saga', 'state'],
    registers: [metrics],
  });
  const durations = new TracedHistogram(
    {
      name: 'saga_step_duration_seconds',
      help: "Time from the commit of a step's command to that of its answer, where one process has made both.",
      labelNames: ['saga', 'step'],
      buckets: BUCKETS,
    },
    metrics,
  );
  return ({ name: saga, steps }) => {
    const commands = [...steps.values()].flatMap(({ kind, name }) => (kind === 'command' ? [name] : []));
    for (const state of MILESTONES) milestones.inc({ saga, state }, 0);
    for (const step of commands) durations.zero({ saga, step });
    const observers = new Map(commands.map((step) => [step, durations.labels({ saga, step })]));
    const reach = (state: (typeof MILESTONES)[number], { after, traceparent: parent }: Move) => {
      milestones.inc({ saga, state });
      // The collector keeps a trace that has a start and no outcome, so a child's outcome must not pass for its parent's.
      if (parent === undefined || !tracer.mayRecord(parent) || parentOf(after)) return;
      tracer.start(`saga ${saga} ${state}`, { parent, attributes: { 'tradewind.saga.state': state } }).end();
    };
    return (move) => {
      const { before, after, answered, traceparent } = move;
      if (answered) observers.get(answered.step)?.(answered.tookMs / 1_000, traceparent);
      if (before.status === 'absent' && after.status !== 'absent') reach('started', move);
      const outcome = outcomeOf(after);
      if (outcome && outcome !== outcomeOf(before)) reach(outcome, move);
    };
  };
}
