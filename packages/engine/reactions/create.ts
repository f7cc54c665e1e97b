import { checkMadeData } from '@tradewind/declaration/commands/own-events.ts';
import type { CreatedPart, PartContext } from '@tradewind/declaration/part.ts';
import { storedNameOfEvent } from '@tradewind/declaration/reactions/part-added.ts';
import type { ReactionDefinition } from '@tradewind/declaration/reactions/reaction.ts';
import { commandTask } from '@tradewind/declaration/runtime/command-task.ts';
import { createEventConsumer } from '@tradewind/declaration/runtime/event-consumer.ts';
import { findFirstStart } from '@tradewind/declaration/runtime/first-start.ts';
import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { isOld, hasExpired, type CausedAt } from '../retention/late-messages.ts';
import { findOverruled, sinceOf } from './changed-reading.ts';
import { reportLostCauses } from './lost-causes.ts';

/** How far an event's time may lie before the moment at which the log gets it, for a reaction that is just starting. */
const LATE_MS = 60_000;

export interface CreatedReaction extends CreatedPart<undefined> {
  /** For a recovery: puts the commands for these records into the outbox, under their old ids. @returns their number */
  resend(records: LogRecord[]): Promise<number>;
}

export function createReaction(definition: ReactionDefinition, group: string, context: PartContext): CreatedReaction {
  const { event, commandIn, toData, worker } = definition;
  const command = commandIn(context.contract.service);
  const decoder = new Decoder([event]);
  let since = -Infinity;
  const send = async (envelope: Envelope, publish: (tasks: OutgoingTask[]) => unknown): Promise<void> => {
    const { id, time, correlationid, traceparent, tenant } = envelope;
    const made = toData(decoder.check(envelope).data, { time });
    // A recovery may publish an old event again. Each reaction had read it before the horizon passed it.
    if (made === undefined || (isOld(context, time) && (await hasExpired(context, time)))) return;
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
    const task = commandTask(context, sent as CommandType, checkMadeData(command, made, [event]), address);
    const age: CausedAt = context.retention ? { causedat: time } : {};
    await publish([{ ...task, envelope: { ...task.envelope, ...age } }]);
  };
  const handle = (envelope: Envelope) => send(envelope, (tasks) => context.tasks.publish(tasks));
  const wants = (record: LogRecord) => isSince(record, since);
  const consumer = createEventConsumer(context, { group, events: [event], wants, handle });
  return {
    ...consumer,
    async resend(records) {
      since = await findSince(definition, context, group);
      const events = records
        .filter((each) => decoder.find(each.envelope) && wants(each))
        .map(({ envelope }) => envelope);
      const commands: OutgoingTask[] = [];
      for (const each of (await context.personal?.openAll(events)) ?? events)
        await send(each, (made) => commands.push(...made));
      if (commands.length > 0) await context.store.append([], { tasks: commands });
      return commands.length;
    },
    recovery: {
      async review(review) {
        // A recovery that does not compare everything has found the log whole.
        if (review.since !== undefined) return;
        await reportLostCauses(review, { group, event, receiver: command.service, retention: context.retention });
      },
    },
    start: async () => {
      since = await findSince(definition, context, group);
      return consumer.start();
    },
  };
}

/** @returns the time before which events are left out. */
async function findSince(definition: ReactionDefinition, context: PartContext, group: string): Promise<number> {
  const { name, event, from } = definition;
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

/**
 * Whether an event counts as having happened since a time. The log's time covers a writer whose clock is behind, and the
 * event's own time covers a recovery that has appended old events again.
 */
function isSince({ at, envelope }: LogRecord, since: number): boolean {
  return Date.parse(envelope.time) >= (at >= since ? since - LATE_MS : since);
}
