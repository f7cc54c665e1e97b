import type { OutgoingTask } from '@tradewind/event-store/port.ts';
import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { commandTask } from '../../commands/runtime/command-task.ts';
import { checkMadeData } from '../../parts/own-events.ts';
import { storedNameOfEvent, type Reading } from '../../parts/part-added.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { createEventConsumer } from '../../parts/runtime/event-consumer.ts';
import { findFirstStart, readStarts } from '../../parts/runtime/first-start.ts';
import { LeftOutEvents } from '../../parts/runtime/left-out.ts';
import { isOld, hasExpired, type CausedAt } from '../../retention/runtime/late-messages.ts';
import type { ReactionDefinition } from '../reaction.ts';
import { findOverruled, sinceOf } from './changed-reading.ts';
import { listChanges, toSending, type ReactionChange } from './changes.ts';
import { checkPast } from './check-past.ts';
import { checkRename } from './check-rename.ts';
import { reportLostCauses } from './lost-causes.ts';

/** How far an event's time may lie before the moment at which the log gets it, for a reaction that is just starting. */
const LATE_MS = 60_000;

/** A reaction, with what a recovery asks of it. */
export interface CreatedReaction extends CreatedPart<undefined> {
  command: CommandType;
  leftOut: LeftOutEvents;
  listChanges(): Promise<ReactionChange[]>;
  /** Returns those of these records that are the reaction's and were not left out, and whether today's code has a command for each. */
  findDue(records: LogRecord[]): Promise<{ record: LogRecord; hasCommand: boolean }[]>;
  /** Puts the commands for these events into the outbox, under their old ids. @returns their number */
  resend(events: Envelope[]): Promise<number>;
}

export function createReaction(definition: ReactionDefinition, group: string, context: PartContext): CreatedReaction {
  const { event, commandIn, from } = definition;
  const command = commandIn(context.contract.service);
  const decoder = new Decoder([event]);
  const leftOut = new LeftOutEvents(context, group);
  const toCommand = commandMaker(definition, group, context);
  const open = async (events: Envelope[]) => (await context.personal?.openAll(events)) ?? events;
  let since = -Infinity;
  const handle = async (envelope: Envelope) => {
    const made = await toCommand(envelope);
    if (made === 'left-out') await leftOut.add(envelope);
    else if (made !== 'expired' && !(leftOut.mayHave(envelope) && (await leftOut.has(envelope))))
      await context.tasks.publish([made]);
  };
  const wants = (record: LogRecord) => isSince(record, since);
  const consumer = createEventConsumer(context, { group, events: [event], wants, handle });
  return {
    ...consumer,
    command,
    leftOut,
    listChanges: async () => listChanges(await readStarts(context, group), toSending(command, definition.toData)),
    async findDue(records) {
      const starts = await readStarts(context, group);
      if (starts.length === 0) return [];
      since = from === 'now' ? sinceOf({ starts }, readingOf(definition)) : -Infinity;
      const wanted = records.filter((each) => decoder.find(each.envelope) && wants(each));
      const due = new Map<string, boolean>();
      for (const each of await open(await leftOut.without(wanted.map(({ envelope }) => envelope)))) {
        // An event on which today's code fails has no command.
        const made = await toCommand(each).catch(ignoreUnlessOutage);
        if (made !== 'expired') due.set(each.id, typeof made === 'object');
      }
      return wanted
        .filter(({ envelope }) => due.has(envelope.id))
        .map((record) => ({ record, hasCommand: due.get(record.envelope.id) === true }));
    },
    async resend(events) {
      const made = await Promise.all((await open(events)).map(toCommand));
      const commands = made.filter((each) => typeof each === 'object');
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

/** Returns the function that makes the command for an event, or says why there is none. */
function commandMaker({ event, commandIn, toData, worker }: ReactionDefinition, group: string, context: PartContext) {
  const command = commandIn(context.contract.service);
  const decoder = new Decoder([event]);
  return async (envelope: Envelope): Promise<OutgoingTask | 'left-out' | 'expired'> => {
    const { id, time, correlationid, traceparent, tenant } = envelope;
    const made = toData(decoder.check(envelope).data, { time });
    // A recovery may publish an old event again. Each reaction had read it before the horizon passed it.
    if (isOld(context, time) && (await hasExpired(context, time))) return 'expired';
    if (made === undefined) return 'left-out';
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
    return { ...task, envelope: { ...task.envelope, ...age } };
  };
}

function ignoreUnlessOutage(error: unknown): undefined {
  if (isOutage(error)) throw error;
}

function readingOf({ event, from }: ReactionDefinition): Reading {
  return { events: [storedNameOfEvent(event)], from };
}

/** @returns the time before which events are left out. */
async function findSince(definition: ReactionDefinition, context: PartContext, group: string): Promise<number> {
  const { name, event, from, commandIn, toData } = definition;
  const reads = readingOf(definition);
  const sends = toSending(commandIn(context.contract.service), toData);
  await checkRename(definition, context, group);
  const skipsNothing = await checkPast(definition, context, group);
  const found = await findFirstStart(context, group, { reads, sends, ...(skipsNothing && { skipsNothing }) });
  const overruled = findOverruled(name, found, reads);
  if (overruled) context.runtime.logger.warn({ code: 'declaration-doubtful' }, overruled);
  if (from === 'beginning') return -Infinity;
  const since = sinceOf(found, reads);
  // The seek only saves reading: if it fails, the consumer leaves out the old events one by one.
  if (found.isNow && since > -Infinity)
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
