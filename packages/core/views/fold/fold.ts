import { errorStack } from '@tradewind/chassis/error-message.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { copyJson } from '@tradewind/messages/copy-json.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import { id } from '@tradewind/messages/id.ts';
import { checkFieldOfEach } from '@tradewind/messages/named-field.ts';
import { topicsOfEvents } from '@tradewind/messages/names.ts';
import { isStorableText } from '@tradewind/messages/storable-text.ts';
import { z } from 'zod';
import { handledEvents } from '../../parts/handled-events.ts';
import { readExpiresWith, expiringOf } from '../../retention/expires-with.ts';
import type { AnyDefinition } from '../definition.ts';
import { viewErrors } from '../errors.ts';
import { factsOf } from './facts.ts';
import { createOpenRowCheck } from './open-row.ts';
import { withPersonalData, type PlainFold } from './personal.ts';
import { createRowParser } from './row-parser.ts';
import { scopedKey } from './scope.ts';
import type { Fold, Step } from './step.ts';

export type { Fold, Step };

/** The longest row key. It must fit into an entry of a PostgreSQL index, and into a URL. */
export const MAX_KEY_LENGTH = 256;

/**
 * Compiles a view's definition into its fold.
 * @throws CodedError `declaration-invalid`
 */
export function createFold(view: string, definition: AnyDefinition): Fold {
  return withPersonalData(view, definition.row, createPlainFold(view, definition));
}

function createPlainFold(view: string, definition: AnyDefinition): PlainFold {
  const { from, row: schema, key, on, expiresWith } = definition;
  const appendsTo = definition.appends && typeof key === 'string' ? key : undefined;
  const handled = handledEvents(`the view ${view}`, from, on).map((each) => ({
    ...each,
    type: each.event.type,
    definition: each.event.definition,
  }));
  const events = handled.map(({ event }) => event);
  if (typeof key === 'string') checkFieldOfEach(`the key of the view ${view}`, key, events);
  const folds = {
    subject: `the view ${view}`,
    events,
    expiresWith: readExpiresWith(`the view ${view}`, expiresWith, key),
    keyOf: key,
  };
  const decoder = new Decoder(handled);
  const parseRow = createRowParser(
    schema,
    events.map(({ definition }) => definition.schema),
  );
  const checkOpenRow = createOpenRowCheck(schema);
  return {
    events,
    handlers: handled,
    key,
    appendsTo,
    folds,
    topics: topicsOfEvents([...events, ...expiringOf(folds)]),
    stepOf(envelope) {
      const found = decoder.find(envelope);
      if (!found) return undefined;
      const { service, type } = found.event;
      const subject = `${view}, on ${service}.${type}`;
      const facts = factsOf(found.event, envelope);
      const data = upcast(subject, () => decoder.decode(envelope).data) as never;
      const chosen = guarded(subject, () => (typeof key === 'string' ? data[key] : key(data, facts)));
      if (chosen === undefined && typeof key !== 'string') return undefined;
      return {
        key: scopedKey(toTenant(subject, envelope.tenant), toKey(subject, chosen)),
        apply(before) {
          const fold = (row: unknown) => toJson(refusePromise(found.handle(row as never, data, facts)));
          const after = guarded(subject, () => fold(before === undefined ? undefined : JSON.parse(before)));
          if (after === undefined) return undefined;
          const row = toRow(subject, () => parseRow(after, before, fold));
          if (appendsTo !== undefined && String(row[appendsTo]) !== String(chosen))
            throw viewErrors.error('view-row-invalid', `${subject}: an entry must have the ${appendsTo} of its event`);
          return JSON.stringify(row);
        },
        applyOpen:
          checkOpenRow &&
          ((before) => {
            const after = refusePromise(found.handle(before.value as never, data, facts));
            return after === undefined ? undefined : checkOpenRow(after, before);
          }),
      };
    },
  };
}

/**
 * Runs a user's handler, and marks its error as permanent. A pure function fails the same way each time, so it must
 * never count as an outage.
 */
function guarded<Result>(subject: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw foldFailed(subject, error);
  }
}

/**
 * Decodes an event, and marks an error as permanent as `guarded` does. An event of an unknown newer version keeps its
 * own error code, since it calls for deploying a newer release, not for a bug fix.
 */
function upcast(subject: string, decode: () => unknown): unknown {
  try {
    return decode();
  } catch (error) {
    throw messageErrors.is(error, 'message-from-the-future') ? error : foldFailed(subject, error);
  }
}

function foldFailed(subject: string, error: unknown): Error {
  return viewErrors.error('view-fold-failed', `${subject}: ${errorStack(error)}`, { cause: error });
}

function refusePromise(result: unknown): unknown {
  if (result instanceof Promise) {
    result.catch(() => undefined);
    throw new TypeError('a handler must return its row, not a promise');
  }
  return result;
}

function toJson(result: unknown): unknown {
  return result === undefined ? undefined : (copyJson(result) ?? null);
}

function toRow(subject: string, parse: () => z.ZodSafeParseResult<unknown>): Record<string, unknown> {
  const parsed = guarded(subject, parse);
  if (!parsed.success) throw viewErrors.error('view-row-invalid', `${subject}: ${z.prettifyError(parsed.error)}`);
  return parsed.data as Record<string, unknown>;
}

function toKey(subject: string, value: unknown): string {
  const key = Number.isFinite(value) ? String(value) : value;
  if (typeof key === 'string' && isKey(key)) return key;
  throw viewErrors.error(
    'view-key-invalid',
    `${subject}: a key is a number, or text of 1 to ${MAX_KEY_LENGTH} characters without NUL`,
  );
}

function toTenant(subject: string, tenant: string | undefined): string | undefined {
  if (tenant === undefined || id.safeParse(tenant).success) return tenant;
  throw viewErrors.error('view-key-invalid', `${subject}: the tenant of the event is not a valid id`);
}

export function isKey(text: string): boolean {
  return text.length > 0 && text.length <= MAX_KEY_LENGTH && isStorableText(text);
}
