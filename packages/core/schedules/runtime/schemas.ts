import { z } from 'zod';

const instant = z.iso.datetime();

export const scheduleReportSchema = z
  .strictObject({
    schedule: z.string().meta({ description: 'Its service and its name, such as `billing.payout`.' }),
    when: z.string().meta({ description: 'The cron pattern, or a period such as `every month`.' }),
    zone: z.string(),
    missed: z.enum(['all', 'latest', 'skip']).meta({ description: 'Which ticks run after an outage or a pause.' }),
    key: z.string().optional().meta({ description: 'For a schedule for each id: the field with the id.' }),
    status: z.enum(['running', 'paused', 'retired']),
    paused: z.strictObject({ by: z.string(), since: instant, reason: z.string().optional() }).optional(),
    next: instant
      .optional()
      .meta({ description: 'The first tick that has not been handled. For a schedule for each id, give `id`.' }),
    late: z.strictObject({ since: instant, error: z.string().optional() }).optional().meta({
      description: 'A tick of any id that is over a minute late, and the last error of a tick in this process.',
    }),
    lastRun: z
      .strictObject({ runId: z.string(), at: instant })
      .optional()
      .meta({ description: 'The last tick that has run.' }),
  })
  .meta({ id: 'ScheduleState' });

export const scheduleRunSchema = z.strictObject({ runId: z.string(), at: instant }).meta({ id: 'ScheduleRun' });

export type ScheduleReport = z.infer<typeof scheduleReportSchema>;
export type ScheduleRun = z.infer<typeof scheduleRunSchema>;
