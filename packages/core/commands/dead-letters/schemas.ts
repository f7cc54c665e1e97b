import { z } from 'zod';

const instant = z.iso.datetime();

export const archivedLetterSchema = z
  .strictObject({
    queue: z.string(),
    id: z.string(),
    error: z.string(),
    attempts: z.int().min(0),
    diedAt: instant,
    archived: z.strictObject({ by: z.string(), reason: z.string(), at: instant }),
    envelope: z.unknown().meta({ description: 'The message as the queue had it.' }),
  })
  .meta({ id: 'ArchivedLetter' });
export type ArchivedLetter = z.infer<typeof archivedLetterSchema>;
