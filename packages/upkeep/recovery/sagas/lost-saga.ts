import type { SagaDefinition } from '@tradewind/core/sagas/definition.ts';
import type { Plan } from '@tradewind/core/sagas/domain/events.ts';
import { baseOf, positionOf } from '@tradewind/core/sagas/domain/instance.ts';
import { answersTo } from '@tradewind/core/sagas/needs.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder, type WireMessage } from '@tradewind/messages/codec.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { wasSent, type Trace } from './trace.ts';

/** The plan for a lost saga: one that has sent commands, and is missing from its store. */
export type LostSagaPlan =
  /**
   * The saga is not compensated: it was confirmed, may have been, or has no compensations. A person must settle
   * `steps`.
   */
  | { type: 'report'; why: string; steps: string[] }
  /**
   * The steps to compensate. For `sent` steps a command or an answer was found. For `unseen` steps none was, but they
   * may have been sent. Rejected steps are in neither list. Of `unknown` steps it is lost whether the saga chose
   * them, or for which items and rounds. They are reported, since a worker that was asked about them would run.
   * `passed` are the unseen steps that the saga had gone past, so their answers are lost.
   */
  | { type: 'compensate'; sent: string[]; unseen: string[]; passed: string[]; unknown: string[] };

/**
 * Decides whether a lost saga is compensated. If its confirmation may have been published, it is only reported.
 * @param logCompleteFrom the time from which the log has all that the saga's service has published.
 */
export function planLostSaga({ plan, steps }: SagaDefinition, traces: Trace[], logCompleteFrom: number): LostSagaPlan {
  const has = (step: string, test: (trace: Trace) => boolean) =>
    traces.some((each) => each.step === step && test(each));
  const isDone = (step: string) => has(step, ({ input }) => input?.type === 'done');
  const isRejected = (step: string) =>
    !isDone(step) && has(step, ({ input }) => input?.type === 'rejected' && !input.unclear);
  const isCommand = (step: string) => steps.get(step)?.kind === 'command';
  const straight = straightPartOf(plan);
  const stages = straight.map((stage) => stage.filter(isCommand));
  const beyond = plan.steps.slice(straight.length).flat();
  const traced = [...new Set(traces.filter(wasSent).map(({ step }) => step))];
  const report = (why: string): LostSagaPlan => ({
    type: 'report',
    why,
    steps: traced.filter((step) => !isRejected(step)),
  });

  if (traced.some((step) => steps.get(baseOf(step))?.afterwards)) return report('it had been confirmed');
  if (Object.keys(plan.undo).length === 0) return report('it has no compensations');
  const isOld = traces.some(({ envelope }) => Date.parse(envelope.time) < logCompleteFrom);
  const wasCancelled = traced.some((step) => Object.values(plan.undo).includes(baseOf(step)));
  const passedStraight = stages.flat().every(isDone);
  if (isOld && !wasCancelled && passedStraight)
    return report('it may have been confirmed in a part of the log that is gone');

  const reached = stages.findLastIndex((stage) => stage.some((step) => traced.includes(step)));
  const goesOn = (stages[reached] ?? []).every(isDone);
  const next = goesOn ? (stages.slice(reached + 1).find((stage) => stage.length > 0) ?? []) : [];
  const possible = [...stages.slice(0, reached + 1).flat(), ...next].filter((step) => !isRejected(step));
  const sentBeyond = beyond.flatMap((name) => traced.filter((step) => baseOf(step) === name && !isRejected(step)));
  const isUnknown = (step: string) =>
    (passedStraight || sentBeyond.length > 0) && isCommand(step) && !traced.includes(step);
  return {
    type: 'compensate',
    sent: [...possible.filter((step) => traced.includes(step)), ...sentBeyond],
    unseen: possible.filter((step) => !traced.includes(step)),
    passed: stages
      .slice(0, Math.max(0, reached))
      .flat()
      .filter((step) => !traced.includes(step)),
    unknown: beyond.filter(isUnknown),
  };
}

/** Returns the first stages of a plan, up to the one that depends on what the saga has decided. */
function straightPartOf({ steps, flow = {} }: Plan): string[][] {
  const end = steps.findIndex((stage) => stage.some((step) => Object.hasOwn(flow, step)));
  return end < 0 ? steps : steps.slice(0, end);
}

/**
 * Reconstructs what it can of a lost saga's input, from the fields of the same names in its commands and their answers.
 * Those of a list are left out, since their fields may be the item's.
 */
export function guessInput(definition: SagaDefinition, id: string, all: Trace[]): Record<string, unknown> {
  const traces = all.filter(({ step }) => positionOf(step) === undefined);
  const forward = [...definition.steps.values()].flatMap((step) =>
    step.kind === 'command' && step.undoes === undefined ? [step] : [],
  );
  const decoder = new Decoder(forward.flatMap((step) => [step.send, ...answersTo(step)]));
  const messages: WireMessage[] = [
    ...traces.flatMap(({ type, input, envelope }) =>
      type === 'answer' ? ((input?.type === 'done' ? input.answer : undefined) ?? envelope) : [],
    ),
    ...traces.flatMap(({ type, envelope }) => (type === 'command' ? envelope : [])),
  ];
  const known = new Map<string, unknown>(
    messages
      .filter((each) => decoder.find(each))
      .flatMap((each) => Object.entries(asRecord(decoder.decode(each).data))),
  );
  const { schema } = definition.input.definition;
  const fields = 'shape' in schema ? Object.keys(asRecord(schema.shape)) : [...known.keys()];
  const values = fields.map((field) => [field, known.get(definition.inputAliases?.[field] ?? field)] as const);
  return { ...Object.fromEntries(values.filter(([, value]) => value !== undefined)), [definition.id]: unscopedId(id) };
}
