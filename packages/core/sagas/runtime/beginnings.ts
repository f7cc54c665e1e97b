import type { LogRecord } from '@tradewind/log/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { parseWireType } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { storedNameOfEvent } from '../../parts/part-added.ts';
import type { PartContext } from '../../parts/part.ts';
import {
  ALWAYS,
  findFirstStart,
  isSince,
  readStarts,
  type Since,
  type Start,
} from '../../parts/runtime/first-start.ts';
import { hasReadTopicOf, readPastEvents } from '../../parts/runtime/past-events.ts';
import { toStreamId } from '../../parts/stream-id.ts';
import type { SagaDefinition, Trigger } from '../definition.ts';
import { qualifiedName } from '../needs.ts';
import type { SagaInputs } from './inputs.ts';

type StartTrigger = Extract<Trigger, { type: 'start' }>;

/** Knows from which time on each `startOn` of a saga counts. The first start with a trigger notes that time. */
export class Beginnings {
  readonly #definition: SagaDefinition;
  readonly #inputs: SagaInputs;
  readonly #context: Pick<PartContext, 'store' | 'log'>;
  /** The triggers that may skip events. */
  readonly #triggers: StartTrigger[];
  /** The start before which events start no saga, by their wire type. */
  readonly #since = new Map<string, Since>();

  constructor(definition: SagaDefinition, inputs: SagaInputs, context: Pick<PartContext, 'store' | 'log'>) {
    this.#definition = definition;
    this.#inputs = inputs;
    this.#context = context;
    this.#triggers = definition.triggers
      .filter((each) => each.type === 'start')
      .filter(({ from }) => from !== 'beginning');
  }

  /** @throws CodedError `declaration-invalid` if a new trigger has earlier events, and does not say whether they count */
  async start(context: PartContext): Promise<void> {
    for (const { event, unsaid } of this.#triggers) {
      const isNew = async () => (await readStarts(context, this.#partOf(event))).length === 0;
      // Another process may have started meanwhile, and have seen no event yet.
      if (unsaid && (await isNew()) && (await this.#hasUnhandledPast(event)) && (await isNew())) throw unsaid;
      const declared = { skipsNothing: unsaid !== undefined, topic: topicOf(event.service) };
      const { starts } = await findFirstStart(context, this.#partOf(event), declared);
      this.#note(event, starts);
    }
  }

  /**
   * Whether an event is recent enough to start a saga. It is valid after `start`.
   * @param place says where and when the log got the event.
   */
  counts(envelope: Envelope, place?: Partial<LogRecord>): boolean {
    if (this.#since.size === 0) return true;
    return isSince({ ...place, envelope }, this.#since.get(parseWireType(envelope.type).type) ?? ALWAYS);
  }

  /** Returns those of these events that may start a saga, for a process that does not run the saga. */
  async since(events: Envelope[]): Promise<Envelope[]> {
    if (events.length === 0) return events;
    for (const { event } of this.#triggers) this.#note(event, await readStarts(this.#context, this.#partOf(event)));
    return events.filter((each) => this.counts(each));
  }

  /** A trigger with `from: 'now'` that has never run skips every event so far. */
  #note({ definition }: EventType, [first]: Start[]): void {
    const isSaid = this.#triggers.some(({ event, from }) => event.definition === definition && from === 'now');
    if (first ? !first.skipsNothing : isSaid) this.#since.set(definition.type, first ?? { at: Infinity });
  }

  #partOf(event: EventType): string {
    return `${qualifiedName(this.#definition)}.start-on.${storedNameOfEvent(event)}`;
  }

  /** A trigger without a note may have run all the same. The sagas that its events have started show that. */
  async #hasUnhandledPast(event: EventType): Promise<boolean> {
    const { log, store } = this.#context;
    const { events, isAll } = await readPastEvents(log, event);
    const streams = events.flatMap((each) => this.#streamsStartedBy(each));
    const hasRead = await hasReadTopicOf(log, qualifiedName(this.#definition), event);
    if (streams.length === 0) return !isAll && !hasRead;
    const firsts = await store.findEventIds(streams.map((stream) => ({ stream, version: 1 })));
    const hasStarted = firsts.some(Boolean) || Boolean((await store.findTombstones?.(streams))?.length);
    return !(hasRead && hasStarted);
  }

  #streamsStartedBy(envelope: Envelope): string[] {
    const { name, id } = this.#definition;
    try {
      const starts = this.#inputs.read(envelope).filter((each) => 'start' in each);
      return starts.map(({ start }) => `${name}-${toStreamId(envelope.tenant, asRecord(start)[id])}`);
    } catch {
      return []; // The saga's consumer fails in the same way, and parks the record.
    }
  }
}
