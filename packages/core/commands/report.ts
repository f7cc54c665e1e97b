import { z } from 'zod';

export const commandReportSchema = z
  .strictObject({
    failure: z
      .strictObject({
        error: z.string(),
        at: z.iso.datetime(),
        isOfStep: z.literal(true).optional().meta({
          description: 'Set if the error is that of the step which this compensation undoes, and which must end first.',
        }),
        isDead: z
          .literal(true)
          .optional()
          .meta({ description: 'Set if the failing command has become a dead letter.' }),
      })
      .optional()
      .meta({ description: 'The last error, if the command has failed several times or for some seconds.' }),
    superseded: z.enum(['answered', 'withdrawn', 'undone']).optional().meta({
      description:
        'Set if no copy of the command is needed any more: another copy was answered, an operator has ended its step by hand or its saga was cancelled, or its compensation came first.',
    }),
    saga: z
      .strictObject({ name: z.string(), id: z.string(), hasEnded: z.boolean() })
      .optional()
      .meta({ description: 'The saga that has sent the command, if it runs in the same process as this service.' }),
  })
  .meta({ id: 'CommandReport' });

export type CommandReport = z.infer<typeof commandReportSchema>;
