import { unwrapForeign } from '@tradewind/log/foreign.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { explainIssue, parseExactJson } from '@tradewind/messages/large-integers.ts';
import type { z } from 'zod';
import type { PartContext } from '../../parts/part.ts';
import { RetryAfter } from '../../workers/retries.ts';
import type { RecordFacts, SourceDefinition } from '../source.ts';
import { sourceErrors } from './errors.ts';

/** This decoder removes a byte order mark, and refuses text of another encoding instead of garbling it. */
const utf8 = new TextDecoder('utf-8', { fatal: true });

/**
 * Decodes and validates a source's record.
 * @returns undefined for a record with a null value, and for a record that `decode` skips
 * @throws CodedError `record-invalid` · `source-unavailable`, or what `decode` throws
 */
export async function readRecord<Item>(
  envelope: Envelope,
  { record: schema, decode = decodeJson }: SourceDefinition<Item, unknown, unknown>,
  use: PartContext['use'],
): Promise<{ item: Item; facts: RecordFacts; value: Buffer } | undefined> {
  const { key, value, headers, at } = unwrapForeign(envelope);
  if (value === null) return undefined;
  const texts = Object.fromEntries(headers.map(([name, bytes]) => [name, bytes.toString()]));
  const facts = { key: key?.toString(), headers: texts, time: at, position: envelope.id };
  let decoded: unknown;
  try {
    decoded = await decode(value, { ...facts, use });
  } catch (cause) {
    throw cause instanceof RetryAfter
      ? sourceErrors.error('source-unavailable', 'decode asks to wait', { cause })
      : cause;
  }
  return decoded === undefined ? undefined : { item: checkRecord(schema, decoded), facts, value };
}

/** @throws CodedError `record-invalid` */
export function checkRecord<Item>(schema: z.ZodType<Item>, decoded: unknown): Item {
  const parsed = schema.safeParse(decoded);
  if (parsed.success) return parsed.data;
  const faults = parsed.error.issues.map(
    (issue) => `${issue.path.join('.') || 'the record'}: ${explainIssue(issue, decoded)}`,
  );
  throw sourceErrors.error('record-invalid', faults.slice(0, 3).join('; '));
}

function decodeJson(value: Buffer): unknown {
  try {
    return parseExactJson(utf8.decode(value));
  } catch {
    const hint =
      value[0] === 0 ? ', and begins as those of a schema registry do: give the source a function decode' : '';
    throw sourceErrors.error('record-invalid', `the record is not JSON in UTF-8${hint}`);
  }
}
