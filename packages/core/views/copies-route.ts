import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { unlessThrown } from '@tradewind/chassis/unless-thrown.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { replacePersonal } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import { textsIn } from '../privacy/mentions.ts';
import { subjectSchema } from '../privacy/subject.ts';
import type { View, ViewReader } from './declared-view.ts';
import { viewErrors } from './errors.ts';
import { splitKey } from './fold/scope.ts';
import type { Fold, Step } from './fold/step.ts';

// A fold refuses to put a person's value under another subject. Rows that 0.9.0 or earlier has stored can have such copies.

const requestSchema = z.strictObject({
  subject: subjectSchema,
  events: z
    .array(z.looseObject({ id: z.string(), type: z.string(), data: z.unknown() }))
    .meta({ description: "Events of any service, with this person's values opened." }),
});

const answerSchema = z.strictObject({ keys: z.array(z.string()) });

export type RowsWithCopies = z.infer<typeof answerSchema>;

/** Creates the route by which an erasure finds the rows that have a person's values under the key of somebody else. */
export function copiesRoute({ name, fold }: View, service: string, reader: ViewReader): Route {
  const someRow = (key: string, test: (row: object) => boolean) =>
    hasRow({ fold, reader }, key, test).catch((error: unknown) => {
      // A view that is not built yet has no rows, and its build makes no copies.
      if (viewErrors.is(error, 'view-rebuilding')) return false;
      throw error;
    });
  return defineRoute({
    method: 'POST',
    path: `/views/${service}.${name}/copies`,
    operationId: `findCopiesIn${pascalCase(`${service}-${name}-view`)}`,
    summary: `Find the rows of ${name} that have a person's values in a field of another subject.`,
    tag: 'Personal data',
    audience: 'public',
    roles: ['operator'],
    tenanted: true,
    bodyLimit: 4_000_000,
    body: requestSchema,
    responses: { 200: { description: 'The keys of those rows.', schema: answerSchema } },
    problems: ['view-unavailable'],
    async handle({ body }) {
      const keys = new Set<string>();
      for (const given of body.events) {
        const event = given as typeof given & Envelope;
        const step = unlessThrown(() => fold.stepOf(event));
        if (!step) continue;
        const { key } = splitKey(step.key);
        const isCopy = (row: object) =>
          hasText(fold, row, { subject: body.subject, event }) && isRefused(fold, step, row);
        // An event that the fold accepts without a row has made no entry with a copy.
        if (fold.appendsTo !== undefined && !isRefused(fold, step)) continue;
        if (await someRow(key, isCopy)) keys.add(key);
      }
      return { status: 200, body: { keys: [...keys] } };
    },
  });
}

/** Whether the row of a key, or one of its entries, passes a test. */
async function hasRow(
  { fold, reader }: { fold: Fold; reader: ViewReader },
  key: string,
  test: (row: object) => boolean,
): Promise<boolean> {
  if (fold.appendsTo === undefined) {
    const row = await reader.get(key);
    return row !== undefined && test(row);
  }
  let cursor: string | undefined;
  do {
    const page = await reader.list({ where: { [fold.appendsTo]: key }, cursor });
    if (page.items.some(test)) return true;
    cursor = page.nextCursor;
  } while (cursor);
  return false;
}

/** Whether a row has a personal text of an event outside of the fields that are the person's own. */
function hasText(fold: Fold, row: object, { subject, event }: { subject: string; event: Envelope }): boolean {
  const plain = new Set(textsIn(fold.blankEvent(event).data));
  const secrets = textsIn(event.data).filter((text) => !plain.has(text));
  const rest = replacePersonal(fold.personal, row, (found) => (found.subject === subject ? null : found.value));
  return textsIn(rest).some((text) => secrets.some((secret) => text.toLowerCase().includes(secret.toLowerCase())));
}

/** Tells a copy from a text that two people happen to share: the fold refuses only the event that makes a copy. */
function isRefused(fold: Fold, step: Step, row?: object): boolean {
  return [undefined, row && fold.blank(JSON.stringify(row))].some((before) => {
    try {
      step.apply(before);
      return false;
    } catch (error) {
      return viewErrors.is(error, 'view-row-invalid');
    }
  });
}
