import { z } from 'zod';

/** The schema of `spec.canary`, which has each new pod template tried in one pod first. */
export const canary = z
  .object({
    analysisSeconds: z
      .int()
      .min(1)
      .max(86_400)
      .default(60)
      .describe('How long the canary must be ready, and no worse than the stable pods, before it is promoted.'),
    minSamples: z
      .int()
      .min(0)
      .default(100)
      .describe(
        'Requests, commands and events that the canary must handle before it is promoted. With 0, a canary without work is promoted too.',
      ),
    port: z.int().min(1).max(65_535).default(9090).describe('Port at which each pod serves `/metrics`.'),
  })
  .describe(
    'Runs each new pod template as one pod first, and compares that canary with the stable pods. The rollout then goes on, or is aborted.',
  );

export type CanarySpec = z.infer<typeof canary>;
