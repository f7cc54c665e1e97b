import { createHash } from 'node:crypto';
import { findRepeated } from '@tradewind/messages/declaration-error.ts';
import { readDuration } from '@tradewind/messages/duration.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import { z } from 'zod';
import { toDetail } from '../../commands/engine-events.ts';
import { checkMadeData } from '../../parts/own-events.ts';
import { ID_RULE, MAX_ID_BYTES, toStreamId } from '../../parts/stream-id.ts';
import type { ChildStep, ReplyStep, StepDefinition } from '../definition.ts';
import type { Decision } from '../domain/events.ts';
import { hasTrait, isReplyItem } from '../domain/flow.ts';
import { roundOf } from '../domain/instance.ts';
import type { Underway } from '../domain/state.ts';
import { isEvent } from '../step-flow.ts';
import { keyOf, type Arguments } from './arguments.ts';

const MAX_ITEMS = 2_000;
/** The most instances that a saga's lists and rounds may come to, so that the list of its compensations fits an event. */
const MAX_INSTANCES = 10_000;

/** ISO 8601 text, in which operators see the end of a wait, has four digits for the year. */
const END_OF_DATES = Date.UTC(10_000, 0);

/** A time in the first months of 1970 comes from epoch seconds, or from a duration. 0 is a way to say "at once". */
const MISTAKEN = { from: 2, to: 10_000_000_000 };

/** `Date` would guess at any other text, and read a time without a zone in the zone of the process. */
const pointInTime = z.union([
  z.number(),
  z.date(),
  z.iso.datetime({ offset: true }),
  z.iso.datetime({ offset: true, precision: z.TimePrecision.Minute }),
  z.iso.date(),
]);

/** A step that a saga has reached. */
export interface Reached {
  /** The saga's qualified name and its id. */
  owner: string;
  tenant?: string | undefined;
  saga: Underway;
  step: StepDefinition;
  instance: string;
  now: number;
}

/** A function of the declaration has returned what the saga cannot use. */
class Unusable extends Error {}

/**
 * Asks the declaration whether a step runs, for which items, and until when. An unusable result cancels a saga that can
 * still be cancelled, since it comes from the saga's data, and asking again would not help.
 * @throws whatever the functions throw · CodedError `message-invalid` for an unusable result after the confirmation
 */
export function decideStep(reached: Reached, found: Arguments & { occasion?: object }): Decision | { invalid: string } {
  try {
    return decide(reached, found);
  } catch (error) {
    if (!(error instanceof Unusable)) throw error;
    const invalid = toDetail(`the step ${reached.step.name} ${error.message}`);
    if (reached.saga.status === 'running') return { invalid };
    throw messageErrors.error('message-invalid', invalid);
  }
}

function decide(reached: Reached, found: Arguments): Decision {
  const { saga, step, instance, now } = reached;
  const round = roundOf(instance);
  if (step.kind === 'reply' && isReplyItem(saga.plan, instance)) return toRequest(step, found, reached);
  // A saga keeps the plan that it started with, so a condition that was added later does not apply to it.
  const isAsked = step.kind === 'decision' || hasTrait(saga.plan, instance, 'when');
  if (isAsked && !holds(step, found, { round, now })) return { holds: false };
  return decideRunning(reached, found);
}

/** Decides until when, or for which items, a step runs. */
function decideRunning(reached: Reached, found: Arguments): Decision {
  const { saga, step, instance, now } = reached;
  const { input, answers } = found;
  const round = roundOf(instance);
  if (step.kind === 'reply' && !step.list) return toRequest(step, found, reached);
  if (step.due && !step.list)
    return { holds: true, dueAt: toTime(step.due.compute(input, answers, { round, now }), step, now) };
  const childrenOf = (items: unknown[]) =>
    step.kind === 'child' && { children: childIdsOf(step, reached, found, items) };
  if (!step.list) return { holds: true, ...childrenOf([undefined]) };
  const items = checkList(step.list.each(input, answers, { round }), saga);
  return { holds: true, items: keysOf(items, step.list.by), ...childrenOf(items) };
}

/** Decides whose reply a step or one of its items waits for, and until when. */
function toRequest(step: ReplyStep, found: Arguments & { occasion?: object }, { instance, now }: Reached): Decision {
  const { input, answers } = found;
  const occasion = { round: roundOf(instance), now, ...found.occasion };
  const decision: Decision = { holds: true };
  if (step.due) decision.dueAt = toTime(step.due.compute(input, answers, occasion), step, now);
  if (step.timeoutMs !== undefined) decision.dueAt = now + step.timeoutMs;
  if (!step.from) return decision;
  const from = step.from(input, answers, occasion);
  if (typeof from !== 'string' || from === '') throw new Unusable('got no id of a user from `from`');
  return { ...decision, from };
}

function holds({ when }: StepDefinition, { input, answers, has }: Arguments, occasion: object): unknown {
  return isEvent(when) ? has(when) : when?.(input, answers, occasion);
}

function toTime(value: unknown, { due }: StepDefinition, now: number): number {
  const isDate = due?.returns === 'date';
  const time = isDate ? readDate(value) : now + (readDuration(String(value)) ?? Number.NaN);
  if (isDate && time >= MISTAKEN.from && time < MISTAKEN.to && now >= MISTAKEN.to) {
    const meant = new Date(time * 1_000).toISOString();
    throw new Unusable(
      `got ${JSON.stringify(value)}, a time in 1970: give epoch milliseconds. As seconds it is ${meant}`,
    );
  }
  if (time < END_OF_DATES) return time;
  const wanted = isDate ? 'date such as 2027-01-31T09:00:00Z' : 'duration such as 10s or 3d';
  throw new Unusable(`got ${JSON.stringify(value)}, which is no ${wanted}`);
}

function readDate(value: unknown): number {
  const { data: date = Number.NaN } = pointInTime.safeParse(value);
  return new Date(date).getTime();
}

function checkList(items: unknown, { stages }: Underway): unknown[] {
  if (!Array.isArray(items)) throw new Unusable('got no list from `each`');
  if (items.length > MAX_ITEMS) throw new Unusable(`has ${items.length} items: the limit is ${MAX_ITEMS}`);
  if (items.length + stages.flat().length > MAX_INSTANCES)
    throw new Unusable(`would give the saga more than ${MAX_INSTANCES} steps, counting each item`);
  return items;
}

function keysOf(items: unknown[], by: string | undefined): string[] {
  const keys = items.map((item, at) => {
    const key = keyOf(item, at, by);
    if (key?.isWellFormed() && !/\p{Cc}/u.test(key) && Buffer.byteLength(key) <= MAX_ID_BYTES) return key;
    throw new Unusable(`has no key for item ${at + 1}: a key is a number, or a line of up to ${MAX_ID_BYTES} bytes`);
  });
  const repeated = findRepeated(keys);
  if (repeated !== undefined) throw new Unusable(`has the item ${repeated} twice`);
  return keys;
}

/** Returns the scoped id of each child: the one in its input, or else one that follows from its place in the parent. */
function childIdsOf(
  step: ChildStep,
  { owner, instance, tenant }: Reached,
  found: Arguments,
  items: unknown[],
): string[] {
  const { id: field, input } = step.saga.definition;
  const ids = items.map((item, at) => {
    const data = step.data(found.input, found.answers, { round: roundOf(instance), item }) as Record<string, unknown>;
    const id = data[field] ?? uuidOf(`${instance}.${at} ${owner}`);
    const scoped = toStreamId(tenant, id);
    if (!scoped) throw new Unusable(`got no id for its child. ${ID_RULE}`);
    checkMadeData(input, { ...data, [field]: id }, found.sources);
    return scoped;
  });
  const repeated = findRepeated(ids);
  if (repeated !== undefined) throw new Unusable(`gives two children the id ${repeated}`);
  return ids;
}

/** Whether an id has the form of those that children get from their place in the parent. */
export function isChildId(id: string): boolean {
  return /^[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-8[0-9a-f]{3}-[0-9a-f]{12}$/.test(id);
}

/** Returns a name-based UUID of version 8 (RFC 9562). */
function uuidOf(name: string): string {
  const hex = createHash('sha256').update(name).digest('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-8${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}
