import { engine } from '@tradewind/core/sagas/domain/events.ts';
import {
  absent,
  cancellationOf,
  isFinished,
  outcomeOf,
  pendingSteps,
  type SagaState,
} from '@tradewind/core/sagas/domain/state.ts';
import type { Conclusion, Transition } from '@tradewind/core/sagas/domain/transition.ts';
import type { JournalEntry } from '@tradewind/core/sagas/journal.ts';
import { announcedBy } from '@tradewind/core/sagas/runtime/announcements.ts';
import { SagaTimers } from '@tradewind/core/sagas/runtime/saga-timers.ts';
import { timerIdOf, type TimerData } from '@tradewind/core/sagas/timer.ts';
import type { AppendEffects, OutgoingTask, StreamWrite } from '@tradewind/event-store/port.ts';
import { parseWireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { RECOVERY, type LoadedSaga, type SagaKind } from './kind.ts';

/** One event of a saga's stream, with the states around it. */
interface Moment {
  event: Envelope;
  before: SagaState;
  after: SagaState;
}

/**
 * Restores the timer of a saga whose events were recovered from the log, and completes its last commit. The log may
 * have only the first events of that commit, so these are written if missing: the saga's end, its contract event such
 * as `Confirmed`, and the event of its subject (the aggregate that it concludes).
 * @returns whether the saga is still open.
 */
export async function finishCommit(kind: SagaKind, saga: LoadedSaga): Promise<boolean> {
  const { id, stream, version, state } = saga;
  const history = historyOf(kind, saga);
  const hasEnded = isFinished(state) || state.status === 'ended';
  const writer = kind.writer(id, saga.events.at(-1)?.causationid);
  const entries = [...missingEnd(kind, saga), ...missingAnnouncements(kind, history)];
  const events = entries.map(({ message, event }) => writer.message(message, event.data));
  const { writes, tasks } = await concludeSubject(kind, saga, history);
  const timers = hasEnded ? { clear: [timerIdOf(kind.definition, id)] } : replayTimer(kind, id, history);
  await kind.append([{ stream, expected: version, events }, ...writes], { tasks, timers });
  if (events.length + writes.length > 0) kind.repaired(id, 'continued', []);
  return !hasEnded;
}

function historyOf({ journal }: SagaKind, { events }: LoadedSaga): Moment[] {
  const history: Moment[] = [];
  for (const event of events) {
    const before = history.at(-1)?.after ?? absent;
    history.push({ event, before, after: journal.evolve(before, journal.decode(event)) });
  }
  return history;
}

function missingEnd({ journal }: SagaKind, { id, state }: LoadedSaga): JournalEntry[] {
  const outcome = outcomeOf(state);
  return isFinished(state) && outcome ? journal.write(engine.SagaEnded({ outcome }), id) : [];
}

/** Returns the contract's events, such as `Confirmed`, that belong to the saga's last commit and that its stream lacks. */
function missingAnnouncements({ definition, journal, parts }: SagaKind, history: Moment[]): JournalEntry[] {
  const cause = history.at(-1)?.event.causationid;
  // A saga that a recovery recreated has only part of its input, and has already published the events that allows.
  if (cause === RECOVERY) return [];
  const commit = history.slice(history.findLastIndex(({ event }) => event.causationid !== cause) + 1);
  const stored = Map.groupBy(commit, ({ event }) => parseWireType(event.type).type);
  // One commit can ask several people, and so have several events of one type.
  const takeStored = (type: string) => stored.get(type)?.pop();
  return commit
    .flatMap((moment) => {
      const conclusion = conclusionAt(moment);
      const events = [journal.read(journal.decode(moment.event)) ?? []].flat();
      const change: Transition = { events, asked: [], after: moment.after, ...(conclusion && { conclusion }) };
      return announcedBy(definition, moment.before, change, () => parts.commands.inputIn(moment.after));
    })
    .map((event) => journal.ofContract(event))
    .filter(({ message }) => !takeStored(message.definition.type));
}

function conclusionAt({ before, after }: Moment): Conclusion | undefined {
  const outcome = outcomeOf(before) ? undefined : outcomeOf(after);
  if (outcome !== 'cancelled') return outcome && { outcome };
  return { outcome, reason: 'cancelled', ...cancellationOf(after) };
}

async function concludeSubject({ parts }: SagaKind, { id, state }: LoadedSaga, history: Moment[]) {
  const nothing: { writes: StreamWrite[]; tasks: OutgoingTask[] } = { writes: [], tasks: [] };
  const moment = history.find(conclusionAt);
  const conclusion = moment && conclusionAt(moment);
  if (!conclusion || !parts.subject) return nothing;
  const { causationid } = moment.event;
  const lostInput = history[0]?.event.causationid === RECOVERY ? parts.commands.inputIn(state) : undefined;
  const subject = await parts.subject.load(id, true);
  const { write, tasks } = subject.conclude(conclusion, { correlationid: id, causationid }, lostInput);
  if (write.events.length === 0) return nothing;
  const [stored] = await parts.context.store.load([{ stream: write.stream }]);
  return stored?.events.some((event) => event.causationid === causationid) ? nothing : { writes: [write], tasks };
}

/**
 * Recomputes the saga's timer by replaying its events at their original times, so that a wait keeps its original
 * deadline.
 */
function replayTimer({ definition, parts }: SagaKind, id: string, history: Moment[]): AppendEffects['timers'] {
  let now = 0;
  const timers = new SagaTimers(definition, parts.commands, { now: () => now }, parts.settings);
  let effects: AppendEffects['timers'];
  for (const { event, before, after } of history) {
    const waited = new Set(pendingSteps(before).map((step) => JSON.stringify(step)));
    const asked = pendingSteps(after).filter((step) => !waited.has(JSON.stringify(step)));
    const hasFailed = after.status === 'compensation-failed' && before.status !== after.status;
    if (asked.length === 0 && !hasFailed) continue;
    now = Date.parse(event.time);
    const context = { id, traceparent: event.traceparent, before: effects?.set?.[0]?.data as TimerData | undefined };
    effects = timers.effectsOf({ events: [], after, asked, timer: hasFailed ? 'remind' : 'await' }, context);
  }
  return effects;
}
