import type { LogRecord } from '@tradewind/log/port.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import { nameOf, type CommandType, type Contract, type EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { checkMadeData } from '../commands/own-events.ts';
import type { ReactionOutline } from '../outline-types.ts';
import type { CreatedPart, Needs, Part, PartContext } from '../part.ts';
import { findOverruled, sinceOf } from './changed-reading.ts';
import { commandTask } from './command-task.ts';
import { createEventConsumer } from './consumer.ts';
import { findFirstStart, PartAdded, storedNameOfEvent } from './first-start.ts';
import { reportLostCauses } from './lost-causes.ts';

/** How far an event's time may lie before the moment at which the log gets it, for a reaction that is just starting. */
const LATE_MS = 60_000;

export interface ReactionDefinition {
  name: string;
  event: EventType;
  from: 'now' | 'beginning';
  /** The worker that handles the command, if the reaction has its own. */
  worker?: Part;
  /** Returns the command that the reaction sends as a part of this service. */
  commandIn(service: string): CommandType;
  /** Makes the data of the command; undefined for an event that is left out. */
  toData(event: unknown, facts: { time: string }): unknown;
}

/**
 * Sends a command for each event of one type. The command's id derives from the event's, so its receiver takes it once
 * however often the event is read, and the reaction stores nothing for an event.
 */
export class Reaction<Emits extends string = string> implements Part<undefined, Emits> {
  readonly kind = 'reaction';
  readonly name: string;
  readonly uses: readonly Part[];
  readonly definition: ReactionDefinition;
  declare readonly emits?: Emits;

  constructor(definition: ReactionDefinition) {
    this.name = definition.name;
    this.uses = definition.worker ? [definition.worker] : [];
    this.definition = definition;
  }

  /** Returns the reaction's consumer group, which also begins the ids of its commands. */
  groupIn(service: string): string {
    return `${service}.on.${this.name}`;
  }

  needs({ service }: Contract): Needs {
    const { event, commandIn } = this.definition;
    const groups = [{ name: this.groupIn(service), parks: true, topics: [topicOf(event.service)] }];
    return { store: true, groups, reads: [event], sends: [commandIn(service)], publishes: [PartAdded] };
  }

  outline({ service }: Contract): ReactionOutline {
    const { name, event, worker, commandIn } = this.definition;
    const sends = worker ? {} : { sends: nameOf(commandIn(service)) };
    return { kind: 'reaction', service, name, on: nameOf(event), ...sends };
  }

  create(context: PartContext): CreatedPart<undefined> {
    const { event, commandIn, toData, worker } = this.definition;
    const group = this.groupIn(context.contract.service);
    const command = commandIn(context.contract.service);
    const decoder = new Decoder([event]);
    let since = -Infinity;
    const handle = async (envelope: Envelope): Promise<void> => {
      const { id, time, correlationid, traceparent, tenant } = envelope;
      const made = toData(decoder.check(envelope).data, { time });
      if (made === undefined) return;
      const address = {
        id: `${group}:${id}`,
        correlationid,
        causationid: id,
        ...(traceparent && { traceparent }),
        ...tenantField(tenant),
      };
      // The command of a reaction's own worker carries the event, whose newest version `writeOld` might not be able to.
      const isNewest = worker !== undefined && envelope.type === wireType(event.definition);
      const sent = isNewest ? { ...command, definition: { ...command.definition, writeOld: undefined } } : command;
      await context.tasks.publish([
        commandTask(context, sent as CommandType, checkMadeData(command, made, [event]), address),
      ]);
    };
    const wants = (record: LogRecord) => isSince(record, since);
    const consumer = createEventConsumer(context, { group, events: [event], wants, handle });
    return {
      ...consumer,
      recovery: { review: (review) => reportLostCauses(review, { group, event, receiver: command.service }) },
      start: async () => {
        since = await this.#findSince(context, group);
        return consumer.start();
      },
    };
  }

  /** @returns the time before which events are left out. */
  async #findSince(context: PartContext, group: string): Promise<number> {
    const { name, event, from } = this.definition;
    const reads = { events: [storedNameOfEvent(event)], from };
    const found = await findFirstStart(context, group, reads);
    const overruled = findOverruled(name, found, reads);
    if (overruled) context.runtime.logger.warn({ code: 'declaration-doubtful' }, overruled);
    if (from === 'beginning') return -Infinity;
    const since = sinceOf(found, reads);
    // The seek only saves reading: if it fails, the consumer leaves out the old events one by one.
    if (found.isNow)
      await context.log.seek(group, topicOf(event.service), { time: since - LATE_MS }).catch(() => undefined);
    return since;
  }
}

/**
 * Whether an event counts as having happened since a time. The log's time covers a writer whose clock is behind, and the
 * event's own time covers a recovery that has appended old events again.
 */
function isSince({ at, envelope }: LogRecord, since: number): boolean {
  return Date.parse(envelope.time) >= (at >= since ? since - LATE_MS : since);
}

export function isReaction(part: { kind: string }): part is Reaction {
  return part.kind === 'reaction';
}
