import { z } from 'zod';
import { harms } from './obstacles.ts';
import { subjectSchema } from './subject.ts';

export const erasureRequestSchema = z.strictObject({
  subject: subjectSchema.meta({ description: 'The id of the person.' }),
  copies: z
    .array(z.string())
    .default([])
    .meta({ description: 'The ids of events with copies that stay, to keep on record.' }),
  accept: z.array(z.enum(harms)).default([]).meta({ description: 'The harm that is not to stop the erasure.' }),
});
