import { isDeepStrictEqual } from 'node:util';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { blank, personalFieldsOf, replacePersonal } from '@tradewind/messages/personal.ts';
import type { z } from 'zod';
import { PersonalMessages } from '../../privacy/personal-messages.ts';
import { viewErrors } from '../errors.ts';
import type { Fold, Step } from './step.ts';
import { findForeignValue, type MarkedFold } from './subjects.ts';

export type PlainFold = Pick<Fold, 'events' | 'handlers' | 'key' | 'appendsTo' | 'folds' | 'topics' | 'stepOf'>;

/**
 * Makes a fold refuse a row whose key, or a field not marked as personal, depends on personal data: an erasure would
 * not remove it there. To detect that, each event is folded a second time with placeholders for its personal values,
 * and the results are compared. So a rebuild after an erasure gives the same rows. A marked field may depend only
 * on the data of its own subject.
 * @throws CodedError `declaration-invalid`
 */
export function withPersonalData(view: string, schema: z.ZodType, plain: PlainFold): Fold {
  const personal = personalFieldsOf(`the view ${view}`, schema);
  const messages = new PersonalMessages({ messages: plain.events, inputs: [], rows: personal });
  const blankRow = (row: string) =>
    personal.length > 0 ? JSON.stringify(replacePersonal(personal, JSON.parse(row), blank)) : row;
  const blankAny = (row: string | undefined) => (row === undefined ? undefined : blankRow(row));
  const foldWith = (stepOf: Fold['stepOf']): Fold => ({
    ...plain,
    stepOf,
    personal,
    blank: blankRow,
    blankEvent: (envelope) => messages.blank(envelope),
    get withoutKeys() {
      return withoutKeys;
    },
  });
  const sealedStepOf: Fold['stepOf'] = (envelope) => {
    const step = plain.stepOf(messages.blank(envelope));
    return step && { key: step.key, apply: (row) => blankAny(step.apply(blankAny(row))) };
  };
  const withoutKeys = foldWith(messages.fields.length > 0 ? sealedStepOf : plain.stepOf);
  if (messages.fields.length === 0) return withoutKeys;
  const marked: MarkedFold = { stepOf: plain.stepOf, messages, personal };
  return foldWith((envelope): Step | undefined => {
    const [step, shadow] = [plain.stepOf(envelope), sealedStepOf(envelope)];
    if (step?.key !== shadow?.key)
      throw viewErrors.error(
        'view-key-invalid',
        `${view}: a key must not depend on personal data, as for ${envelope.type}`,
      );
    if (!step || !shadow) return undefined;
    return {
      key: step.key,
      apply(before) {
        const after = step.apply(before);
        const fault =
          findDependence(blankAny(after), shadow.apply(before)) ?? findOtherSubject(marked, envelope, before, after);
        if (fault) throw viewErrors.error('view-row-invalid', `${view}, on ${envelope.type}: ${fault}`);
        return after;
      },
    };
  });
}

function findDependence(row: string | undefined, shadow: string | undefined): string | undefined {
  if (row === shadow) return undefined;
  if (row === undefined || shadow === undefined) return 'whether a row exists must not depend on personal data';
  const [one, other] = [row, shadow].map((each) => JSON.parse(each) as Record<string, unknown>);
  const field = Object.keys({ ...one, ...other }).find((name) => !isDeepStrictEqual(one?.[name], other?.[name]));
  return field && `${field} depends on personal data: mark it with personal(…) in the schema of the row`;
}

function findOtherSubject(
  fold: MarkedFold,
  envelope: Envelope,
  before: string | undefined,
  after: string | undefined,
): string | undefined {
  if (fold.personal.length === 0 || after === undefined) return undefined;
  const field = findForeignValue(fold, { envelope, before, after });
  return (
    field &&
    `${field.name} depends on the personal data of somebody other than its subject ${field.subject}, whose erasure would not reach it: give the row that person's id, and name it as the subject`
  );
}
