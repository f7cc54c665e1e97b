import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { SentCommand } from '../../parts/runtime/saga-directory.ts';
import type { SagaDefinition } from '../definition.ts';
import { underway, type DoneStep, type SagaState } from '../domain/state.ts';
import { Journal } from '../journal.ts';
import { qualifiedName } from '../needs.ts';
import { parseCommandId } from '../runtime/commands.ts';

/** Returns the function that finds the saga of this kind which has sent a command, and what has become of the step. */
export function sentCommandFinder(definition: SagaDefinition, store: Pick<EventStore, 'load'>) {
  const journal = new Journal(definition);
  return async (commandId: string): Promise<SentCommand | undefined> => {
    const own = parseCommandId(commandId);
    const named = own?.saga === qualifiedName(definition) ? own : definition.format?.parseCommandId?.(commandId);
    if (!named) return undefined;
    const [loaded] = await store.load([{ stream: `${definition.name}-${named.id}` }]);
    const { state, done } = replay(journal, loaded?.events);
    if (state.status === 'absent') return undefined;
    const saga = { name: definition.title, id: named.id, hasEnded: state.status === 'ended' };
    return { saga, isAnswered: done.some(({ step, byHand }) => step === named.step && !byHand) };
  };
}

/** Returns a saga's state, and its done steps, which a saga that has ended no longer lists. */
function replay(journal: Journal, events: Envelope[] = []): { state: SagaState; done: DoneStep[] } {
  let state: SagaState = journal.initial;
  let done: DoneStep[] = [];
  for (const envelope of events) {
    state = journal.evolve(state, journal.decode(envelope));
    done = underway(state)?.done ?? done;
  }
  return { state, done };
}
