import { isOutage } from '@tradewind/log/parking/redelivery.ts';
import { correlationKey } from '@tradewind/log/correlation-key.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import type { BacklogAttributes } from '../../commands/engine-events.ts';
import { bindToNamedOwner } from '../../commands/owner.ts';
import type { Policy } from '../../commands/runtime/backlog/backlog.ts';
import { streamOf, toStreamAttributes } from '../../commands/runtime/backlog/stream-place.ts';
import { toUsualPlace, type Place, type PlacedTask } from '../../commands/runtime/backlog/turn.ts';
import { commandTask } from '../../commands/runtime/command-task.ts';
import { checkMadeData } from '../../parts/own-events.ts';
import { storedNameOfEvent, type Reading } from '../../parts/part-added.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { createEventConsumer } from '../../parts/runtime/event-consumer.ts';
import { ALWAYS, findFirstStart, isSince, LATE_MS, readStarts, type Since } from '../../parts/runtime/first-start.ts';
import { LeftOutEvents } from '../../parts/runtime/left-out.ts';
import { checkNoCopy, type Made } from '../../privacy/unmarked-copies.ts';
import { isOld, hasExpired } from '../../retention/runtime/late-messages.ts';
import type { ReactionDefinition } from '../reaction.ts';
import { positionOf } from './chains.ts';
import { findOverruled, sinceOf } from './changed-reading.ts';
import { listChanges, toSending, type ReactionChange } from './changes.ts';
import { checkPast } from './check-past.ts';
import { checkRename } from './check-rename.ts';
import { reportLostCauses } from './lost-causes.ts';
import { CommandSender } from './sender.ts';

type Order = ReactionDefinition['order'];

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
  let since = ALWAYS;
  const sender = new CommandSender(context, group, { name: command.queue, isShared: !definition.worker });
  const handle = async (envelope: Envelope, record: LogRecord, batch: object) => {
    const made = await toCommand(record);
    if (made === 'left-out') return leftOut.add(envelope);
    if (made === 'expired' || (leftOut.mayHave(envelope) && (await leftOut.has(envelope)))) return;
    await sender.send(record, made, batch);
  };
  const finish = (batch: object) => sender.finish(batch);
  const wants = (record: LogRecord) => isSince(record, since);
  // A later event of an aggregate must not be sent on while an earlier one is parked, whatever has caused them.
  const keepsOrder = () =>
    definition.order === 'stream' || context.backlogs?.of(command.queue)?.policy.limits?.each?.atOnce === 1;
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
      since = from === 'now' ? sinceOf({ starts }, readingOf(definition)) : ALWAYS;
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
      const opened = await open(records);
      const made = await Promise.all(opened.map(async (record) => ({ record, task: await toCommand(record) })));
      const lost = made.flatMap(({ record, task }) => (typeof task === 'object' ? { record, task } : []));
      await sender.resend(lost);
      return lost.length;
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
function commandMaker(definition: ReactionDefinition, group: string, context: PartContext) {
  const { event, commandIn, toData, worker, order } = definition;
  const command = commandIn(context.contract.service);
  const decoder = new Decoder([event]);
  return async (record: LogRecord): Promise<PlacedTask | 'left-out' | 'expired'> => {
    const { envelope } = record;
    const { time } = envelope;
    const cause = decoder.check(envelope).data;
    const made = toData(cause, { time });
    // A recovery may publish an old event again. Each reaction had read it before the horizon passed it.
    if (isOld(context, time) && (await hasExpired(context, time))) return 'expired';
    if (made === undefined) return 'left-out';
    // The command of a reaction's own worker carries the event, whose newest version `writeOld` might not be able to.
    const isNewest = worker !== undefined && envelope.type === wireType(event.definition);
    const sent = isNewest ? { ...command, definition: { ...command.definition, writeOld: undefined } } : command;
    const data = checkMadeData(command, made, [event]);
    checkKeepsMarks(definition, { message: command, data }, cause, time);
    const address = addressOf(group, envelope);
    const place = findPlace(context.backlogs?.of(command.queue)?.policy, order, data, address);
    const owner = bindToNamedOwner(definition.reach, data);
    const attributes = {
      ...orderOf(group, record, order, place),
      ...owner,
      ...(context.retention && { causedat: time }),
    };
    const task = commandTask(context, sent as CommandType, data, { ...address, attributes });
    return place ? { ...task, place } : task;
  };
}

/** Throws if the reaction's function has copied a personal value of the event into a field without a mark. */
function checkKeepsMarks({ event, toData }: ReactionDefinition, command: Made, data: unknown, time: string): void {
  const makeFor = (other: unknown) => [{ message: command.message, data: toData(other, { time }) }];
  checkNoCopy({ message: event, data }, [command], makeFor);
}

/**
 * Returns the place of a command that gets its row straight from the reaction.
 * @param policy is that of the command's worker, if the reaction's own service has it
 */
function findPlace(
  policy: Policy | undefined,
  order: Order,
  data: unknown,
  address: { tenant?: string },
): Place | undefined {
  if (policy?.place) return policy.place(data, address);
  return policy && order === 'stream' ? toUsualPlace(address) : undefined;
}

/** A key that keeps the order takes the place of the stream, so that the other keys of a stream do not wait for it. */
function orderOf(group: string, record: LogRecord, order: Order, place: Place | undefined): BacklogAttributes {
  const isSerial = order === 'stream' && !place?.inOrder;
  return toStreamAttributes({
    stream: streamOf(group, record.key),
    position: positionOf(record),
    at: record.at,
    isSerial,
  });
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

/** @returns the start before which events are left out. */
async function findSince(definition: ReactionDefinition, context: PartContext, group: string): Promise<Since> {
  const { name, event, from, commandIn, toData } = definition;
  const reads = readingOf(definition);
  const sends = toSending(commandIn(context.contract.service), toData);
  await checkRename(definition, context, group);
  const skipsNothing = await checkPast(definition, context, group);
  const topic = topicOf(event.service);
  const declared = { reads, sends, ...(skipsNothing && { skipsNothing }), ...(from === 'now' && { topic }) };
  const found = await findFirstStart(context, group, declared);
  const overruled = findOverruled(name, found, reads);
  if (overruled) context.runtime.logger.warn({ code: 'declaration-doubtful' }, overruled);
  if (from === 'beginning') return ALWAYS;
  const since = sinceOf(found, reads);
  // The seek only saves reading: if it fails, the consumer leaves out the old events one by one.
  if (found.isNow && since !== ALWAYS)
    await context.log.seek(group, topic, { time: since.at - LATE_MS }).catch(() => undefined);
  return since;
}
