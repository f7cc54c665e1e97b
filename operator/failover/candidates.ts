import { isTakenOut } from '../health/taken-out.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { isReady } from '../kubernetes/pods.ts';
import type { PodProbes } from '../probes/pod-probes.ts';
import type { Candidate, Health } from './choice.ts';

const TEMPLATE = 'pod-template-hash';

/** Rates the health of each pod of a Deployment, from its Kubernetes status and the operator's own probes. */
export function judgePods(pods: readonly Pod[], probes: Pick<PodProbes, 'stateOf' | 'heardAt'>): Candidate[] {
  // Kubernetes creates pods only from the current template, so the newest pod shows which template that is.
  const newest = pods.reduce<Pod | undefined>(
    (latest, pod) => (latest && latest.metadata.creationTimestamp >= pod.metadata.creationTimestamp ? latest : pod),
    undefined,
  );
  return pods.map((pod) => {
    const { name, labels, creationTimestamp } = pod.metadata;
    const { lastTransitionTime } = pod.status?.conditions?.find(({ type }) => type === 'Ready') ?? {};
    return {
      name,
      health: judge(pod, probes),
      isCurrent: labels?.[TEMPLATE] === newest?.metadata.labels?.[TEMPLATE],
      readySince: (lastTransitionTime ?? creationTimestamp).toISOString(),
    };
  });
}

function judge(pod: Pod, probes: Pick<PodProbes, 'stateOf' | 'heardAt'>): Health {
  const { name, deletionTimestamp } = pod.metadata;
  if (deletionTimestamp !== undefined) return { state: 'unfit', flaw: 'is being deleted' };
  if (isTakenOut(pod)) return { state: 'unfit', flaw: 'was taken out' };
  if (!isReady(pod)) return { state: 'unfit', flaw: 'is not ready' };
  const probe = probes.stateOf(name);
  switch (probe.state) {
    case 'answers':
      return { state: 'answers', lastMs: probes.heardAt(name) ?? 0 };
    case 'silent':
      return { state: 'silent', flaw: `does not answer (${probe.reason})`, sinceMs: probe.sinceMs };
    case 'unknown':
      return { state: 'ready' };
  }
}
