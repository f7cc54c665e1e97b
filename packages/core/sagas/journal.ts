import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType, Named } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { eventTypeOf } from '../parts/own-events.ts';
import type { SagaDefinition } from './definition.ts';
import { endedByHand, engine, type EngineEvent, type SagaEvent } from './domain/events.ts';
import { absent, evolve, pendingSteps, type SagaState } from './domain/state.ts';
import { findStep } from './find-step.ts';

/** An event in the stream of a saga: one of the engine, or one of the service's contract. */
export interface JournalEntry {
  message: EventType;
  event: Named;
}

const engineDecoder = new Decoder(Object.values<EventType>(engine.events));

/** Translates between the engine's events and what the stream of a saga holds. */
export class Journal {
  readonly initial = absent;
  readonly #definition: SagaDefinition;
  readonly #own: Decoder<EventType>;

  constructor(definition: SagaDefinition) {
    this.#definition = definition;
    this.#own = new Decoder(Object.values(definition.contract.events));
  }

  write(event: EngineEvent, id: string): JournalEntry[] {
    // A custom format would lose who has ended a step by hand, and why. It has no form for a kept event.
    const format = endedByHand(event) || event.type === 'SagaEventKept' ? undefined : this.#definition.format;
    const stored = format?.write(event as SagaEvent, id) ?? [event];
    return stored.map((each) =>
      each === event ? { message: engine.events[event.type], event } : this.ofContract(each),
    );
  }

  ofContract(event: Named): JournalEntry {
    return { message: eventTypeOf(this.#definition.contract, event), event };
  }

  /**
   * Decodes a stored event of a saga.
   * @throws CodedError as `Decoder.decode`
   */
  decode(envelope: Pick<Envelope, 'type' | 'data'>): JournalEntry {
    const message = engineDecoder.find(envelope);
    return message ? { message, event: engineDecoder.decode(envelope) } : this.ofContract(this.#own.decode(envelope));
  }

  /**
   * Returns the engine event that a stream entry stands for; undefined for a contract event that only announces the
   * saga's start or outcome.
   */
  read({ message, event }: JournalEntry): EngineEvent | undefined {
    return message.service === engine.service ? (event as EngineEvent) : this.#definition.format?.read(event);
  }

  evolve(state: SagaState, entry: JournalEntry): SagaState {
    const read = this.read(entry);
    return read ? evolve(state, read) : state;
  }
}

/** Returns the fold from a saga's stream to its state, for external readers of a store, such as the ledger. */
export function sagaFold({ definition }: { definition: SagaDefinition }) {
  const journal = new Journal(definition);
  return {
    initial: absent,
    evolve: (state: SagaState, envelope: Envelope): SagaState => journal.evolve(state, journal.decode(envelope)),
  };
}

/** Whether a saga waits only for a time, an event from outside or another saga, so that nothing of it is in flight. */
export function isWaiting({ definition }: { definition: SagaDefinition }, state: SagaState): boolean {
  const kinds = pendingSteps(state).map(({ step }) => findStep(definition.steps, step)?.kind);
  return kinds.length > 0 && kinds.every((kind) => kind !== undefined && kind !== 'command');
}
