import type { StatusPart } from '../reconcile/status-writer.ts';
import type { Comparison, Verdict } from './analysis.ts';
import type { Release } from './release.ts';

type Condition = StatusPart['condition'];

/** What the operator's metrics show of a Deployment's release. */
export interface ReleaseReport {
  deployment: string;
  condition: Condition;
  comparisons: Comparison[];
}

/**
 * Builds the condition `Released`.
 * @param release the release of the Deployment's present template, if it has had one
 */
export function describeRelease(deployment: string, release: Release | undefined, verdict?: Verdict): Condition {
  if (!release) return { status: 'True', reason: 'Stable', message: 'The next pod template gets a canary.' };
  const { phase, revision, because } = release;
  const resume = `\`kubectl rollout resume deployment/${deployment}\` promotes it`;
  switch (phase) {
    case 'Progressing':
      return verdict?.phase === 'Inconclusive'
        ? {
            status: 'Unknown',
            reason: verdict.phase,
            message: `The canary ${revision} goes on, since ${verdict.because}. ${resume}.`,
          }
        : { status: 'Unknown', reason: phase, message: `The canary ${revision} is compared with the stable pods.` };
    case 'Aborted':
      return {
        status: 'False',
        reason: phase,
        message: `The canary ${revision} is aborted: ${because}. The stable pods serve until the template changes.`,
      };
    case 'Promoted':
      return { status: 'True', reason: phase, message: `The canary ${revision} is promoted: ${because}.` };
    case 'Skipped':
      return { status: 'True', reason: phase, message: `The template ${revision} has no canary: ${because}.` };
  }
}
