import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import type { DeclaredService } from '../services/service.ts';
import { expiringOf, type Expiring, type Folds } from './expires-with.ts';
import { areKin, findWriters, hasField, nameOfKind, placeParts, rulesOf, type Placed } from './writers.ts';

// `checkFolds` refuses a fold if none of the parts that may keep an event is in its `expiresWith`. This file finds the folds that
// pass that check, and whose keys outlive some events all the same. They are treated as those with `'never'`.

/** A fold as JSON, so that the service which writes its events can judge it. */
export interface FoldOutline {
  /** Each event as `SERVICE.TYPE`, with the fields that a function reads for its key, if those are known. */
  events: { name: string; keyFields?: string[] | undefined }[];
  expiresWith: readonly Expiring[];
}

export function outlineOf(folds: Folds): FoldOutline {
  const events = folds.events.map((event) => ({ name: nameOf(event), keyFields: findKeyFields(folds.keyOf, event) }));
  return { events, expiresWith: expiringOf(folds) };
}

/** Whether a fold's keys outlive some of its events, by its own word or by the declarations of these services. */
export function outlivesEvents(folds: Folds | undefined, services: readonly DeclaredService[]): boolean {
  return (
    folds !== undefined && (folds.expiresWith === 'never' || findOutlived(outlineOf(folds), services) !== undefined)
  );
}

/** Returns a warning for each fold whose keys outlive some of its events, and which does not say so. */
export function warnOfOutlived(all: readonly Folds[], services: readonly DeclaredService[]): string[] {
  return all.flatMap((folds) => {
    const why = findOutlived(outlineOf(folds), services);
    return why
      ? `${folds.subject} reads ${why}, so it cannot be computed again once such an event has expired: give it expiresWith: 'never', unless that id is its key and you can name it there`
      : [];
  });
}

/** Works like `warnOfOutlived`, for what a service can tell by itself. */
export function warnOfOwnFolds(declared: DeclaredService): string[] {
  return declared.retention
    ? warnOfOutlived(
        declared.parts.flatMap(({ folds }) => folds ?? []),
        [declared],
      )
    : [];
}

/** Names an event of these services that can expire before the key which a fold gives it. */
export function findOutlived(
  { events, expiresWith }: FoldOutline,
  services: readonly DeclaredService[],
): string | undefined {
  if (expiresWith.length === 0) return undefined;
  const all = placeParts(services);
  const listed = all.filter(
    ({ service, part }) =>
      part.expires && expiresWith.some((each) => each.service === service && each.name === part.storedAs),
  );
  for (const event of services.flatMap(({ contract }) => Object.values(contract.events))) {
    const read = events.find(({ name }) => name === nameOf(event));
    if (!read) continue;
    const keyed = listed.filter((kind) => mayGiveId(read.keyFields, event, kind));
    const isKeyed = ({ part }: Placed) => keyed.some((each) => areKin(each.part, part));
    // An aggregate waits for the sagas that have changed it, which may be in a service that is not at hand.
    const isHeld = listed.length < expiresWith.length || findWriters(event, all).senders.some(isKeyed);
    const early = findEnders(event, all, keyed).find((each) => !isKeyed(each) && !(isHeld && rulesOf(each.part)));
    if (early) return `${read.name}, which expires with ${nameOfKind(early)} while its key stays`;
  }
  return undefined;
}

/** Lists the kinds with which an event is deleted. Where a function hides its writer, an id among its fields tells. */
function findEnders(event: EventType, all: Placed[], keyed: Placed[]): Placed[] {
  const { own, known, senders } = findWriters(event, all);
  const named = [...known, ...own.filter((each) => writersOf(each).includes(event))];
  const isLikely = (each: Placed) =>
    writersOf(each).some((writer) => typeof writer === 'function' && !('definition' in writer)) &&
    hasField(event, idOf(each)) &&
    !keyed.some((kind) => idOf(kind) === idOf(each));
  return (named.length > 0 ? named : own.filter(isLikely))
    .flatMap((writer) => (writer.part.kind === 'worker' ? senders : writer))
    .filter(({ part }) => part.expires);
}

function writersOf({ part }: Placed): readonly unknown[] {
  const rules = rulesOf(part);
  return rules ? Object.values(rules.decide) : (part.expires?.writers ?? []);
}

function idOf({ part }: Placed): string {
  return part.expires?.idField ?? '';
}

function mayGiveId(keyFields: string[] | undefined, event: EventType, kind: Placed): boolean {
  return !keyFields || keyFields.includes(idOf(kind)) || (keyFields.length > 0 && !hasField(event, idOf(kind)));
}

/** Calls a key's function, which is pure, to see which fields it reads. One that reads the stream's name may give any id. */
function findKeyFields(keyOf: unknown, { service, type }: EventType): string[] | undefined {
  if (typeof keyOf !== 'function') return undefined;
  const fields: string[] = [];
  const data = new Proxy({}, { get: (_, field) => (fields.push(String(field)), String(field)) });
  try {
    const key: unknown = keyOf(data, { service, type, time: '2000-01-01T00:00:00.000Z' });
    return typeof key === 'string' && !key.includes('undefined') ? fields : undefined;
  } catch {
    return undefined;
  }
}
