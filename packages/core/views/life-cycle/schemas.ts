import { z } from 'zod';
import { candidateSources, rebuildStates } from '../rebuild/state.ts';
import { conditions } from './condition.ts';
import { gapKinds } from './gap.ts';

const instant = z.iso.datetime();
const count = z.int().min(0);

const comparisonSchema = z.strictObject({
  equal: z.boolean(),
  live: count.meta({ description: 'Rows of the live generation.' }),
  candidate: count.meta({ description: 'Rows of the new generation.' }),
  differing: count,
  examples: z.array(z.string()).meta({ description: 'Keys of the first rows that differ.' }),
  leftOut: count.optional().meta({ description: 'Parked or dropped events, which both generations lack.' }),
});

export const rebuildSchema = z
  .strictObject({
    state: z.enum(rebuildStates).meta({
      description:
        '`running` and `discarding` are in progress, also after their process was killed; `differs` waits for a decision.',
    }),
    records: count.meta({ description: 'Records of the log that the new generation has folded, of `total`.' }),
    total: count,
    startedAt: instant.optional(),
    endedAt: instant.optional(),
    error: z
      .strictObject({ code: z.string(), detail: z.string() })
      .optional()
      .meta({ description: 'Why it failed or was not switched; while it runs, the outage that it waits for.' }),
    comparison: comparisonSchema.optional().meta({ description: 'Both generations at the same positions of the log.' }),
  })
  .meta({ id: 'ViewRebuild' });

export const statusSchema = rebuildSchema
  .extend({
    version: z.int().meta({ description: 'The version of the view that the answering process runs.' }),
    generations: z.array(
      z.strictObject({ version: z.int(), name: z.enum(['live', 'candidate', 'retired']), rows: count, records: count }),
    ),
  })
  .meta({ id: 'ViewRebuildAndGenerations' });

export const viewSchema = z
  .strictObject({
    service: z.string(),
    name: z.string(),
    version: statusSchema.shape.version,
    group: z.string().meta({ description: 'Its consumer group, under whose name its records are parked.' }),
    behind: count.meta({ description: 'Records of the log that it has yet to read.' }),
    behindSince: z.iso.datetime().optional().meta({ description: 'When the log got the oldest of those records.' }),
    condition: z
      .enum(conditions)
      .meta({ description: 'Whether its rows are whole and current, or else the gravest trouble.' }),
    rebuild: rebuildSchema,
    generations: statusSchema.shape.generations,
    gaps: z
      .array(z.strictObject({ kind: z.enum(gapKinds), detail: z.string() }))
      .optional()
      .meta({ description: 'Why its rows take no new events, or lack earlier ones.' }),
  })
  .meta({ id: 'ViewStatus' });

export const rebuildQuery = z.strictObject({
  from: z.enum(candidateSources).default('candidate').meta({
    description:
      '`candidate`: continue with the existing one, or start; `scratch`: start again; `retired`: go back to the generation that was live before.',
  }),
  acceptDifferences: z
    .enum(['true', 'false'])
    .default('false')
    .meta({ description: 'Switch even if the new generation differs from the live one.' }),
});

export const statusQuery = z.looseObject({
  countUpTo: z.coerce
    .number()
    .int()
    .min(0)
    .optional()
    .meta({ description: 'The count of rows may stop at this number.' }),
});

export const viewQuery = statusQuery.extend({
  dated: z.string().optional().meta({ description: 'With `true`, the log is read for `behindSince`.' }),
  brief: z.string().optional().meta({ description: 'With `true`, no rows are counted, and `generations` is empty.' }),
});

export type ViewStatus = z.infer<typeof viewSchema>;
