import { z } from 'zod';

/** The default of `replaceAfterSeconds`, which the operator applies itself. */
export const REPLACE_AFTER_SECONDS = 10;

/** The schema of `spec.health`, which has unresponsive pods replaced. */
export const health = z
  .object({
    container: z
      .string()
      .max(63)
      .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/)
      .optional()
      .describe(
        'Container whose probes the operator imitates. Default: the one that the annotation kubectl.kubernetes.io/default-container names, else the one that seems to be the application.',
      ),
    port: z
      .int()
      .min(1)
      .max(65_535)
      .optional()
      .describe("Port to probe. Default: that of the container's livenessProbe, else of its readinessProbe."),
    path: z
      .string()
      .regex(/^\/[!-~]*$/)
      .max(1_024)
      .optional()
      .describe(
        'HTTP path to probe: a status from 200 to 399 is an answer. Default: the path of the livenessProbe; if there is none, or with a `port`, a pod that accepts connections answers.',
      ),
    silentForMs: z
      .int()
      .min(200)
      .max(60_000)
      .default(600)
      .describe('A pod that has not answered for so long leaves the traffic, until it answers in time again.'),
    replaceAfterSeconds: z
      .int()
      .min(0)
      .max(3_600)
      .optional()
      .describe(
        `A pod that has given no answer at all for so long is taken out and replaced; on a busy node, after up to six times as long. With 0, a silent pod is replaced at once. Default: ${REPLACE_AFTER_SECONDS}.`,
      ),
    deleteAfterSeconds: z
      .int()
      .min(0)
      .max(86_400)
      .default(600)
      .describe('How long a pod that was taken out is kept for inspection.'),
  })
  .describe(
    'Takes pods that do not answer out of the traffic, at most half of them at a time, and has those replaced that stay silent.',
  );

export type HealthSpec = z.infer<typeof health>;
