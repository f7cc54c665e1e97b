import { z } from 'zod';

/** The value of the failover label on the active pod. */
export const ACTIVE = 'active';

/** The schema of `spec.failover`, which keeps one pod of the Deployment active at a time. */
export const failover = z
  .object({
    label: z
      .string()
      .max(317)
      .regex(/^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$/)
      .default('tradewind.dev/role')
      .describe('Name of the label that has the value `active` on the pod that serves. Let your Service select it.'),
    silentForMs: z
      .int()
      .min(200)
      .max(60_000)
      .default(400)
      .describe('Another pod takes over when the active one has not answered for so long.'),
  })
  .describe('Makes the Deployment active-passive: one of its pods serves, and another takes over when it fails.');

export type FailoverSpec = z.infer<typeof failover>;
