import { z } from 'zod';

/** The schema of `spec.damping`, which keeps the operator from repeating a change of size that did no good. */
export const damping = z
  .object({
    maxScaleDownAfterSeconds: z
      .int()
      .min(0)
      .max(86_400)
      .default(1_800)
      .describe(
        'A scale-down that is soon undone makes the next one wait longer, up to this long. With 0, the wait never grows.',
      ),
    judgeAfterSeconds: z
      .int()
      .min(30)
      .max(3_600)
      .default(60)
      .describe('How long new replicas may work before the operator judges whether they have helped.'),
    rememberSeconds: z
      .int()
      .min(0)
      .max(86_400)
      .default(600)
      .describe('How long a scale-up that did not help is not repeated. With 0, no scale-up is delayed.'),
  })
  .describe(
    'Learns from changes of size that did no good, and does not repeat them. `{}` turns it on. It has an effect only with signals.',
  );

export type DampingSpec = z.infer<typeof damping>;
