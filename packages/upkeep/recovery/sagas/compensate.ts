import { SAGA_LOST } from '@tradewind/core/commands/engine-events.ts';
import { checkEvents, type Decided } from '@tradewind/core/parts/own-events.ts';
import { engine, type EngineEvent } from '@tradewind/core/sagas/domain/events.ts';
import { baseOf } from '@tradewind/core/sagas/domain/instance.ts';
import { absent, evolve, type Underway } from '@tradewind/core/sagas/domain/state.ts';
import { compensationOf } from '@tradewind/core/sagas/domain/transition.ts';
import type { JournalEntry } from '@tradewind/core/sagas/journal.ts';
import { SagaTimers } from '@tradewind/core/sagas/runtime/saga-timers.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { fold } from '@tradewind/messages/decider.ts';
import { RECOVERY, type SagaKind } from './kind.ts';
import { guessInput, planLostSaga, type LostSagaPlan } from './lost-saga.ts';
import type { Trace } from './trace.ts';

export const LOST_DETAIL =
  'The saga was lost with its input, and is cancelled. Whoever started it may have had an answer.';

const WHY = { reason: SAGA_LOST, detail: 'its events were lost in a restore' };
const decider = { evolve, initial: absent };

/**
 * Recreates the stream of a saga that a restore has lost, as a cancelled saga, so that the engine compensates its
 * steps. The stream also keeps a client's retry from starting the saga again, whose commands would be deduplicated and
 * get the answers from before the compensation.
 * @returns whether the saga was stored.
 */
export async function compensate(
  kind: SagaKind,
  id: string,
  traces: Trace[],
  logCompleteFrom: number,
): Promise<boolean> {
  const { definition } = kind;
  const plan = planLostSaga(definition, traces, logCompleteFrom);
  if (plan.type === 'report') {
    kind.lost(
      id,
      'not-undone',
      `The saga is lost, and ${plan.why}. These steps stay: ${plan.steps.join(', ') || 'none'}.`,
    );
    return false;
  }
  const input = guessInput(definition, id, traces);
  const started = engine.SagaStarted({ input: kind.wrapInput(input), plan: definition.plan });
  // Compensations may need data from the steps' answers, so those are stored too. A custom event format cannot hold
  // them.
  const answered = definition.format ? [] : plan.sent.flatMap((step) => doneEvent(step, traces));
  const known = fold(decider, [started, ...answered], absent) as Underway;
  const steps = await chooseCompensations(kind, { id, known, plan, traces });
  await store(kind, id, input, [started, engine.SagaCompensating({ ...WHY, steps }), ...answered]);
  kind.repaired(id, 'compensated', steps);
  kind.lost(id, 'saga', LOST_DETAIL);
  for (const step of plan.passed)
    kind.lost(
      id,
      'effect',
      `The saga had gone past the step ${step}, but its participant has no event of it. An undo's event may stand alone.`,
    );
  if (plan.unknown.length > 0)
    kind.lost(
      id,
      'not-undone',
      `The saga's decisions are lost. It may have sent ${plan.unknown.join(', ')} for items, rounds or branches that left no trace.`,
    );
  return true;
}

function doneEvent(step: string, traces: Trace[]): EngineEvent[] {
  const input = traces.find((each) => each.step === step && each.input?.type === 'done')?.input;
  return input?.type === 'done' ? [engine.SagaStepDone({ step, ...(input.answer && { answer: input.answer }) })] : [];
}

interface Lost {
  id: string;
  known: Underway;
  plan: Extract<LostSagaPlan, { type: 'compensate' }>;
  traces: Trace[];
}

/** Returns the compensations whose commands can be built, last step first. Steps that cannot be undone are reported. */
async function chooseCompensations(kind: SagaKind, { id, known, plan, traces }: Lost): Promise<string[]> {
  const chosen: string[] = [];
  const order = known.plan.steps.flat();
  const possible = [...plan.sent, ...plan.unseen].sort((a, b) => order.indexOf(baseOf(a)) - order.indexOf(baseOf(b)));
  for (const step of possible.reverse()) {
    const own = traces.filter((each) => each.step === step);
    const isOutside =
      !own.some(({ type }) => type === 'answer') && (await kind.markInDoubt(id, known, step, own[0]?.envelope));
    const undo = compensationOf(known.plan, step);
    if (undo !== undefined && kind.tryCommand(id, known, undo)) chosen.push(undo);
    else if (isOutside || plan.sent.includes(step)) {
      const why = undo === undefined ? 'it has no compensation' : `the data of ${undo} is lost`;
      const key = kind.parts.commands.idOf(id, known, { step, resumed: 0 });
      kind.lost(id, 'not-undone', `The step ${step} may have been done, as the command ${key}, and ${why}.`);
    }
  }
  return chosen;
}

async function store(kind: SagaKind, id: string, input: unknown, decided: EngineEvent[]): Promise<void> {
  const { definition, journal, parts } = kind;
  const after = fold(decider, decided, absent) as Underway;
  const hasEnded = after.pending.length === 0;
  const events = hasEnded ? [...decided, engine.SagaEnded({ outcome: 'cancelled' })] : decided;
  // The start is written in the engine's own format: in a custom format, its readers would get an event that lacks
  // fields.
  const entries = events.flatMap((event) =>
    event.type === 'SagaStarted' ? [{ message: engine.events.SagaStarted, event }] : journal.write(event, id),
  );
  const announced = [
    ...announce(kind, () => definition.started?.(input)),
    ...announce(kind, () => definition.cancelled?.(input, WHY)),
  ];
  const writer = kind.writer(id);
  const written = [...entries, ...announced].map(({ message, event }) => writer.message(message, event.data));
  const lineage = { correlationid: id, causationid: RECOVERY };
  const concluded = (await parts.subject?.load(id, true))?.conclude({ outcome: 'cancelled', ...WHY }, lineage, input);
  const timers = new SagaTimers(definition, parts.commands, parts.context.runtime.clock, parts.settings).effectsOf(
    { events, after, asked: after.pending, timer: hasEnded ? 'clear' : 'await' },
    { id, traceparent: undefined, before: undefined },
  );
  // The stream may have events that waited for the start. If the saga has started meanwhile, the append conflicts.
  const { version, state } = await kind.load(id);
  await kind.append(
    [
      { stream: kind.streamOf(id), expected: state.status === 'absent' ? version : 0, events: written },
      ...(concluded ? [concluded.write] : []),
    ],
    {
      tasks: [...kind.commandsFor(id, after, after.pending), ...(concluded?.tasks ?? [])],
      timers,
    },
  );
}

/** Returns the contract events that the saga publishes, such as `Cancelled`; none if they need a lost input field. */
function announce({ definition, journal }: SagaKind, decide: () => Decided<Named>): JournalEntry[] {
  try {
    return checkEvents(definition.contract, decide()).map((event) => journal.ofContract(event));
  } catch {
    return [];
  }
}
