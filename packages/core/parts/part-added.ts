import { contract, type EventType } from '@tradewind/messages/contract.ts';
import { z } from 'zod';

const reading = z.object({
  events: z.array(z.string()),
  from: z.enum(['now', 'beginning']).optional(),
  key: z.string().optional(),
});
/** What a part's declaration says about the log. The part's position in the log was reached under such a declaration. */
export type Reading = z.output<typeof reading>;

const sending = z.object({ to: z.string(), digest: z.string() });
/** The service to which a reaction sends, and a digest of the function that makes the command's data. */
export type Sending = z.output<typeof sending>;

export const added = z.object({
  part: z.string(),
  reads: reading.optional().meta({ description: 'What the part reads. Each change of that adds such an event.' }),
  sends: sending.optional().meta({ description: 'What a reaction sends. Each change of that adds such an event too.' }),
  skipsNothing: z.boolean().optional().meta({ description: 'Whether the part acts on events of any time.' }),
  ends: z
    .array(z.int())
    .optional()
    .meta({ description: "The next offset of each partition of the event's topic, then." }),
  ranBefore: z.boolean().optional().meta({ description: 'Whether the part has run without noting its first start.' }),
});

export const { PartAdded } = contract('engine', {
  events: {
    PartAdded: {
      summary: 'A reaction, a schedule or the trigger of a saga has started for the first time.',
      schema: added,
    },
  },
});

/** Names an event in a `Reading`. The name stays when the event is renamed with `formerly`. */
export function storedNameOfEvent({ service, type, formerly = type }: EventType): string {
  return `${service}.${formerly}`;
}
