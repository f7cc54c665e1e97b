import { isDeepStrictEqual } from 'node:util';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { replacePersonal, type PersonalField, type PersonalValue, type Replace } from '@tradewind/messages/personal.ts';
import { valuesOf, type PersonalMessages } from '../../privacy/personal-messages.ts';
import type { Fold } from './step.ts';

// A row's personal value is sealed with the key of its field's subject. If it was made of another person's data, the erasure of
// that person would leave it readable.

/** A view's fold without checks, and where its events and rows have personal values. */
export interface MarkedFold {
  stepOf: Fold['stepOf'];
  messages: PersonalMessages;
  personal: readonly PersonalField[];
}

/** An event that has been applied to a row. */
interface Applied {
  envelope: Envelope;
  before: string | undefined;
  after: string;
}

/**
 * Finds a personal field whose new value depends on the data of somebody who is not its subject. To detect that, the event is folded
 * again with placeholders for the other people.
 */
export function findForeignValue(fold: MarkedFold, applied: Applied): PersonalField | undefined {
  const { envelope, before, after } = applied;
  const written = valuesIn(fold, after, envelope);
  const stored = valuesIn(fold, before, envelope);
  const sources = [...stored, ...valuesOf((replace) => fold.messages.replace(envelope, replace))];
  if (new Set([...sources, ...written].map(({ subject }) => subject)).size <= 1) return undefined;
  const unchanged = new Set(stored.map(identify));
  const owners = new Set(written.filter((each) => !unchanged.has(identify(each))).map(({ subject }) => subject));
  for (const group of separate([...owners])) {
    const isOfGroup = ({ subject }: PersonalValue) => group.has(subject);
    const refolded = valuesIn(fold, foldOnly(fold, applied, isOfGroup), envelope).filter(isOfGroup);
    const foreign = written.filter(isOfGroup).find(({ value }, at) => !isDeepStrictEqual(value, refolded[at]?.value));
    if (foreign) return foreign.field;
  }
  return undefined;
}

/** Applies an event with placeholders for all personal values that are not kept, in the event and in the row. */
function foldOnly(
  { stepOf, messages, personal }: MarkedFold,
  { envelope, before }: Applied,
  isKept: (value: PersonalValue) => boolean,
): string | undefined {
  const mask: Replace = (found) => (isKept(found) ? found.value : found.field.erased);
  const row =
    before && JSON.stringify(replacePersonal(personal, JSON.parse(before), mask, { tenant: envelope.tenant }));
  return stepOf(messages.replace(envelope, mask))?.apply(row);
}

function valuesIn({ personal }: MarkedFold, row: string | undefined, { tenant }: Envelope): PersonalValue[] {
  return row === undefined
    ? []
    : valuesOf((replace) => replacePersonal(personal, JSON.parse(row), replace, { tenant }));
}

function identify({ field, subject, value }: PersonalValue): string {
  return JSON.stringify([field.name, subject, value]);
}

/**
 * Groups people so that, for any two of them, some group has the first and lacks the second. Each bit of their places gives two
 * groups, so an event about a thousand people is folded twenty more times, and not a thousand.
 */
function separate(people: string[]): Set<string>[] {
  if (people.length === 1) return [new Set(people)];
  const groups: Set<string>[] = [];
  for (let bit = 1; bit < people.length; bit *= 2)
    for (const wanted of [0, bit]) groups.push(new Set(people.filter((_, at) => (at & bit) === wanted)));
  return groups;
}
