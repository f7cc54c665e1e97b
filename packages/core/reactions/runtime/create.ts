import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import { correlationKey } from '@tradewind/log/correlation-key.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import type { PlacedTask } from '../../commands/runtime/backlog/turn.ts';
import { commandTask } from '../../commands/runtime/command-task.ts';
import { checkMadeData } from '../../parts/own-events.ts';
import { storedNameOfEvent, type Reading } from '../../parts/part-added.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { createEventConsumer } from '../../parts/runtime/event-consumer.ts';
import { findFirstStart, isSince, LATE_MS, readStarts } from '../../parts/runtime/first-start.ts';
import { LeftOutEvents } from '../../parts/runtime/left-out.ts';
import { isOld, hasExpired } from '../../retention/runtime/late-messages.ts';
import type { ReactionDefinition } from '../reaction.ts';
import { findOverruled, sinceOf } from './changed-reading.ts';
import { listChanges, toSending, type ReactionChange } from './changes.ts';
import { checkPast } from './check-past.ts';
import { checkRename } from './check-rename.ts';
import { reportLostCauses } from './lost-causes.ts';

/** A reaction, with what a recovery asks of it. */
export interface CreatedReaction extends CreatedPart<undefined> {
  command: CommandType;
  leftOut: LeftOutEvents;
  /** Returns the key under which a record is parked. Later records of that key wait behind it. */
  keyOf(record: LogRecord): string;
  listChanges(): Promise<ReactionChange[]>;
  /** Returns those of these records that are the reaction's and were not left out, and whether today's code has a command for each. */
  findDue(records: LogRecord[]): Promise<{ record: LogRecord; hasCommand: boolean }[]>;
  /** Sends the commands for these records again, under their old ids. @returns their number */
  resend(records: LogRecord[]): Promise<number>;
}

export function createReaction(definition: ReactionDefinition, group: string, context: PartContext): CreatedReaction {
  const { event, commandIn, from } = definition;
  const command = commandIn(context.contract.service);
  const decoder = new Decoder([event]);
  const leftOut = new LeftOutEvents(context, group);
  const toCommand = commandMaker(definition, group, context);
  const open = async (records: LogRecord[]) => {
    const events = await context.personal?.openAll(records.map(({ envelope }) => envelope));
    return records.map((record, at) => ({ ...record, envelope: events?.[at] ?? record.envelope }));
  };
  let since = -Infinity;
  // Consumers compete for a queue, which loses the order. So commands that need a row anyway get it here, a batch at a time.
  const placed = new WeakMap<object, PlacedTask[]>();
  const handle = async (envelope: Envelope, record: LogRecord, batch: object) => {
    const made = await toCommand(record);
    if (made === 'left-out') return leftOut.add(envelope);
    if (made === 'expired' || (leftOut.mayHave(envelope) && (await leftOut.has(envelope)))) return;
    if (!made.place) return context.tasks.publish([made]);
    placed
      .set(batch, placed.get(batch) ?? [])
      .get(batch)
      ?.push(made);
  };
  const finish = async (batch: object) =>
    void (placed.has(batch) && (await context.tasks.publish(placed.get(batch) ?? [])));
  const wants = (record: LogRecord) => isSince(record, since);
  // A worker that keeps the order must not get a later event of an aggregate while an earlier one is parked, whatever has caused them.
  const keepsOrder = () => context.backlogs?.of(command.queue)?.policy.limits?.each?.atOnce === 1;
  const keyOf = (record: LogRecord) => (keepsOrder() ? record.key : correlationKey(record));
  const consumer = createEventConsumer(context, { group, events: [event], keyOf, wants, handle, finish });
  return {
    ...consumer,
    command,
    leftOut,
    keyOf,
    listChanges: async () => listChanges(await readStarts(context, group), toSending(command, definition.toData)),
    async findDue(records) {
      const starts = await readStarts(context, group);
      if (starts.length === 0) return [];
      since = from === 'now' ? sinceOf({ starts }, readingOf(definition)) : -Infinity;
      const wanted = records.filter((each) => decoder.find(each.envelope) && wants(each));
      const due = new Map<string, boolean>();
      const kept = new Set(await leftOut.without(wanted.map(({ envelope }) => envelope)));
      for (const each of await open(wanted.filter(({ envelope }) => kept.has(envelope)))) {
        // An event on which today's code fails has no command.
        const made = await toCommand(each).catch(ignoreUnlessOutage);
        if (made !== 'expired') due.set(each.envelope.id, typeof made === 'object');
      }
      return wanted
        .filter(({ envelope }) => due.has(envelope.id))
        .map((record) => ({ record, hasCommand: due.get(record.envelope.id) === true }));
    },
    async resend(records) {
      const made = await Promise.all((await open(records)).map(toCommand));
      const commands = made.filter((each) => typeof each === 'object');
      if (commands[0]?.place) await context.tasks.publish(commands);
      else if (commands.length > 0) await context.store.append([], { tasks: commands });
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
  const findPlace = () => context.backlogs?.of(command.queue)?.policy.place;
  return async ({ envelope, at, offset }: LogRecord): Promise<PlacedTask | 'left-out' | 'expired'> => {
    const { time } = envelope;
    const made = toData(decoder.check(envelope).data, { time });
    // A recovery may publish an old event again. Each reaction had read it before the horizon passed it.
    if (isOld(context, time) && (await hasExpired(context, time))) return 'expired';
    if (made === undefined) return 'left-out';
    // The command of a reaction's own worker carries the event, whose newest version `writeOld` might not be able to.
    const isNewest = worker !== undefined && envelope.type === wireType(event.definition);
    const sent = isNewest ? { ...command, definition: { ...command.definition, writeOld: undefined } } : command;
    const sequence = [Math.floor(at), offset].map((each) => String(each).padStart(15, '0')).join('-');
    const data = checkMadeData(command, made, [event]);
    const attributes = { sequence, ...(context.retention && { causedat: time }) };
    const task = commandTask(context, sent as CommandType, data, { ...addressOf(group, envelope), attributes });
    const place = findPlace()?.(data, task.envelope);
    return place ? { ...task, place } : task;
  };
}

function addressOf(group: string, { id, correlationid, traceparent, tenant }: LogRecord['envelope']) {
  return {
    id: `${group}:${id}`,
    correlationid,
    causationid: id,
    ...(traceparent && { traceparent }),
    ...tenantField(tenant),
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
