import { createHash } from 'node:crypto';
import { z } from 'zod';
import { sortKeys, type Json } from '../json.ts';
import { serviceRecord, type ServiceRecord } from '../record.ts';

/** How many declarations a store remembers, and so how far back a rollback is recognised. */
const REMEMBERED = 50;

const historySchema = z.object({
  last: serviceRecord,
  /** Whether the start of `last` found nothing to warn of. */
  isClean: z.boolean(),
  /** The digests of the declarations that have started, the newest first. */
  started: z.array(z.string()),
  /** Whether `last` has come back after another declaration, as in a rollback. */
  isReturn: z.boolean().optional(),
});

/** What an event store remembers of the declarations that have started on it. */
export type History = z.infer<typeof historySchema>;

/** Reads a stored history. One that a later release wrote in another form counts as none. */
export function parseHistory(stored: unknown): History | undefined {
  return historySchema.safeParse(stored).data;
}

/** Whether this declaration has started before. Releases up to 0.7.0 have remembered it without the parts of its commands. */
export function hasRun(history: History | undefined, record: ServiceRecord): boolean {
  const earlier = { ...record };
  delete earlier.handling;
  return hasRunExactly(history, record) || hasRunExactly(history, earlier);
}

/** Like `hasRun`, if the history also shows that each command had the same part. */
export function hasRunExactly(history: History | undefined, record: ServiceRecord): boolean {
  return history?.started.includes(digestOf(record)) === true;
}

/** Whether this declaration started last and found nothing, so that the store need not be read again. */
export function isSettled(history: History | undefined, record: ServiceRecord): boolean {
  return history?.isClean === true && history.started[0] === digestOf(record);
}

export function withStart(history: History | undefined, last: ServiceRecord, isClean: boolean): History {
  const [digest, before = []] = [digestOf(last), history?.started];
  const isReturn = before[0] === digest ? history?.isReturn : before.includes(digest);
  return {
    last,
    isClean,
    started: [...new Set([digest, ...before])].slice(0, REMEMBERED),
    ...(isReturn && { isReturn }),
  };
}

function digestOf(record: ServiceRecord): string {
  return createHash('sha256')
    .update(JSON.stringify(sortKeys(record as Json)))
    .digest('base64url')
    .slice(0, 16);
}
