import type { PodState, Silence } from '../operator/probes/pod-probes.ts';

/** Sample probe states of a pod, for the operator's tests. */
export const unknown: PodState = { state: 'unknown' };
export const answers: PodState = { state: 'answers' };

export function silence(more: Partial<Silence> = {}): Silence {
  return {
    state: 'silent',
    sinceMs: 0,
    reason: 'no answer',
    lifelessForMs: 600,
    reachable: true,
    refuses: false,
    ...more,
  };
}
