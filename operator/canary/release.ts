import { z } from 'zod';
import { API_GROUP } from '../resource/resilient-service.ts';

/** The annotation that has a Deployment's latest release, and the label that has a canary's revision. */
export const CANARY = `${API_GROUP}/canary`;

const release = z.object({
  /** `Progressing` and `Aborted` hold the Deployment paused. `Skipped` is a rollout that had no canary. */
  phase: z.enum(['Progressing', 'Aborted', 'Promoted', 'Skipped']),
  /** The revision of the new pod template. */
  revision: z.string(),
  /** The revisions that ran when the release began. */
  stable: z.array(z.string()),
  because: z.string().optional(),
});

/**
 * The state of a Deployment's latest release. It is written to the Deployment in one request with `spec.paused`, so a new
 * leader always finds both in agreement.
 */
export type Release = z.infer<typeof release>;

/** @returns `retry` for any text that is no release, since a person has then overwritten it */
export function parseRelease(text: string | undefined): Release | 'retry' | undefined {
  if (text === undefined) return undefined;
  try {
    return release.parse(JSON.parse(text));
  } catch {
    return 'retry';
  }
}

export function holds(release: Release | undefined): release is Release & { phase: 'Progressing' | 'Aborted' } {
  return release?.phase === 'Progressing' || release?.phase === 'Aborted';
}
