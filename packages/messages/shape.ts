import type { z } from 'zod';
import { asRecord } from './as-record.ts';
import type { EventType } from './contract.ts';

/** Returns the schemas of a message's fields, or undefined if its data is no plain `z.object`. */
export function shapeOf({ definition: { schema } }: Pick<EventType, 'definition'>): z.ZodRawShape | undefined {
  return asRecord(schema)['shape'] as z.ZodRawShape | undefined;
}
