import { isKeptEvent } from '@tradewind/core/sagas/domain/events.ts';
import { eventsOf } from '@tradewind/event-store/stream-pages.ts';
import { parseWireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Keeper, Pass } from './job.ts';

/** The kinds of parts that may write streams of any name. */
const HAND_WRITTEN = ['custom', 'handler', 'router'];

/** Returns the stored name of the part whose stream has this event. The separator of sagas and aggregates is `-`. */
export function ownerOf({ subject, partitionkey: id }: Envelope): { name: string; separator: string } | undefined {
  const [, name, separator] = (subject.endsWith(id) && /^([a-z0-9-]+)([-:])$/.exec(subject.slice(0, -id.length))) || [];
  return name && separator && name + separator !== 'answers:' ? { name, separator } : undefined;
}

/** Notes the old streams of parts that the service no longer has, as far as no pass can delete them. */
export async function noteRemovedParts(keeper: Keeper, events: Envelope[]): Promise<void> {
  const { service, declared, store, givenUp, left } = keeper;
  const isHandWritten = declared.parts.some(({ kind }) => HAND_WRITTEN.includes(kind));
  const firsts = events.filter(({ streamversion }) => streamversion === 1);
  for (const [name, own] of Map.groupBy(firsts, (each) => ownerOf(each)?.name)) {
    if (!name || declared.parts.some(({ storedAs }) => storedAs === name)) continue;
    const note = (event: Envelope | undefined, why: string) =>
      event && left.set(`Old streams of ${service}.${name} stay, since ${why}.`, event);
    if (givenUp.includes(name))
      note(
        await findUnended(store, own),
        'that part is abandoned, and they have not ended: declare it again, an aggregate with closed, until they are gone',
      );
    else if (!isHandWritten) note(own[0], 'the service neither has that part nor lists it as abandoned');
  }
}

/** Finds the first event of an aggregate or of an open saga. */
async function findUnended(store: Keeper['store'], firsts: Envelope[]): Promise<Envelope | undefined> {
  for (const first of firsts.filter((each) => ownerOf(each)?.separator === '-')) {
    let [hasBegun, hasEnded] = [false, false];
    for await (const event of eventsOf(store, first.subject)) {
      hasBegun ||= !isKeptEvent(event);
      hasEnded ||= event.type.startsWith('tradewind.engine.saga-ended.');
    }
    if (hasBegun && !hasEnded) return first;
  }
  return undefined;
}

/**
 * Whether the stream of an abandoned part must stay for a view, a projection or an invariant, which is noted. The start checks
 * those only against the parts that are declared.
 * @param hasDeclaredId whether its id is that of a declared saga or aggregate, with which rows can expire.
 */
export function isStillFolded(
  { system }: Pass,
  { service, left }: Keeper,
  events: Envelope[],
  hasDeclaredId = false,
): boolean {
  const types = events.map(({ type }) => parseWireType(type).type);
  const reader = [...system.services.flatMap(({ parts }) => parts), ...(system.invariants ?? [])]
    .flatMap(({ folds }) => folds ?? [])
    .filter(({ expiresWith }) => expiresWith !== 'never' && !(hasDeclaredId && expiresWith.length > 0))
    .find((each) => each.events.some(({ definition }) => types.includes(definition.type)));
  const last = events.findLast(({ type }) => type.startsWith('tradewind.engine.')) ?? events.at(-1);
  if (reader && last)
    left.set(
      `Old streams of an abandoned part stay in ${service}, since ${reader.subject} reads their events, and has no expiresWith: 'never'.`,
      last,
    );
  return reader !== undefined;
}
