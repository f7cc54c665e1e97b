import { isDeepStrictEqual } from 'node:util';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import { blank, plainFieldsOf, replacePersonal, type PersonalField } from '@tradewind/messages/personal.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import { textsIn } from './mentions.ts';
import { marksOf, valuesOf } from './personal-messages.ts';

type MessageType = Pick<EventType, 'service' | 'type' | 'definition'>;

/** A message with its data. */
export interface Made {
  message: MessageType;
  data: unknown;
}

/** A shorter value occurs in other texts by chance. */
const MIN_LENGTH = 3;

/** Finds a field without a mark that has the name of a personal field, in a message that also has that field's subject. */
function findTwin(message: MessageType, { path, subject }: PersonalField): string | undefined {
  // A union with null, or a pipe, has a schema without a mark beside the one that has it.
  const isMarked = (name: string) => marksOf(message).some((each) => `${each.name}.`.startsWith(`${name}.`));
  const plain = plainFieldsOf(message.definition.schema).filter((name) => !isMarked(name));
  const named = (name: unknown) => plain.find((each) => each.split('.').at(-1) === name);
  return named(subject) && named(path.findLast((key) => key !== null));
}

/**
 * Refuses a message that lacks the mark which its sources have on the field of the same name. A source that has such a field
 * without a mark too shows that the name has two meanings, and so excuses it.
 * @param labelOf names a message in the refusal.
 * @throws CodedError `declaration-invalid`
 */
export function checkMarksAgree(
  sources: readonly MessageType[],
  targets: readonly MessageType[],
  labelOf: (message: MessageType) => string = nameOf,
): void {
  const marked = sources.flatMap((source) => marksOf(source).map((field) => ({ source, field })));
  for (const { source, field } of marked.filter((each) => !sources.some((other) => findTwin(other, each.field))))
    for (const target of targets) {
      const twin = findTwin(target, field);
      if (twin)
        refuseAndGoOn(
          `${field.name} is personal in ${labelOf(source)}, but ${twin} of ${labelOf(target)} is not, so no erasure would reach it: mark it with personal(…, { subject: '${field.subject}' })`,
        );
    }
}

/**
 * Throws if a pure decision has copied a personal value of its command into a field that has no mark. A text that only happens
 * to contain the value is told apart by deciding again with placeholders: a copy changes then.
 * @param decideOn makes the events of other data for the same command.
 */
export function checkNoCopy(command: Made, events: Made[], decideOn: (data: unknown) => Made[]): void {
  const marks = marksOf(command.message);
  if (marks.length === 0) return;
  const secrets = valuesOf((replace) => replacePersonal(marks, command.data, replace))
    .flatMap(({ field, value }) => (isDeepStrictEqual(value, field.erased) ? [] : textsIn(value)))
    .flatMap((text) => (text.length < MIN_LENGTH ? [] : text.toLowerCase()));
  const isSuspect = ({ text }: PlainText) => secrets.some((secret) => text.toLowerCase().includes(secret));
  const suspects = plainTextsOf(events).filter(isSuspect);
  if (suspects.length === 0) return;
  const blanked = plainTextsOf(orNone(() => decideOn(replacePersonal(marks, command.data, blank))));
  // A decision that takes another way with placeholders has no field to compare. Only an exact copy counts then.
  const copy = suspects.find(({ place, text }) => {
    const others = blanked.filter((each) => each.place === place);
    return others.length > 0 ? others.every((each) => each.text !== text) : isOnlyPersonal(command, text);
  });
  if (copy)
    throw new Error(
      `${copy.place} has a personal value of ${nameOf(command.message)}, which no erasure would reach there: mark that field with personal(…), or leave the value out`,
    );
}

/** Whether a text is itself a personal value of the command, and no other field of the command has it. */
function isOnlyPersonal({ message, data }: Made, text: string): boolean {
  return textsIn(data).includes(text) && !textsIn(replacePersonal(marksOf(message), data, blank)).includes(text);
}

interface PlainText {
  /** The field and its message, such as `note of guests.Registered`. */
  place: string;
  text: string;
}

/** Lists the texts of some events outside of their personal fields. */
function plainTextsOf(events: Made[]): PlainText[] {
  return events.flatMap(({ message, data }) =>
    Object.entries(asRecord(replacePersonal(marksOf(message), data, () => null))).flatMap(([field, value]) =>
      textsIn(value).map((text) => ({ place: `${field} of ${nameOf(message)}`, text })),
    ),
  );
}

function orNone(decide: () => Made[]): Made[] {
  try {
    return decide();
  } catch {
    return [];
  }
}
