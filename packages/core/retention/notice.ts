import { wireType } from '@tradewind/messages/codec.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { z } from 'zod';

const schema = z.object({
  streams: z
    .array(z.string())
    .meta({ description: 'The deleted streams. Their events were in the partition of this one.' }),
  tombstones: z.boolean().meta({
    description:
      "True for sagas and aggregates, whose ids are never used again. A worker's stream may begin again at version 1.",
  }),
  horizon: z
    .object({
      before: z.number(),
      position: z.int(),
      firsts: z.array(z.int()),
      misdated: z.object({ from: z.number(), to: z.number() }).optional(),
    })
    .meta({ description: 'How far retention has come in this service, for a recovery.' }),
});

export type ExpiryNotice = z.output<typeof schema>;

export const { HistoryExpired } = contract('engine', {
  events: {
    HistoryExpired: {
      schema,
      summary: 'Retention has deleted streams of this service, or the beginning of its topic.',
    },
  },
});

/** Each notice has a stream of its own, so that it can expire too. */
export const NOTICE_PREFIX = 'engine.expired:';

const TYPE = wireType(HistoryExpired.definition);

/** Returns what an event says has expired; undefined for any other event. */
export function expiryIn({ type, data }: Pick<Envelope, 'type' | 'data'>): ExpiryNotice | undefined {
  return type === TYPE ? schema.safeParse(data).data : undefined;
}
