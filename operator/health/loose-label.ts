import type { Deployment, NetworkPolicy, Pod, Selector, Service } from '../kubernetes/objects.ts';
import { isSelected } from '../kubernetes/selector.ts';

interface Selectors {
  deployment: Deployment;
  services: readonly Service[];
  policies: readonly NetworkPolicy[];
}

/**
 * Finds a label whose removal detaches a pod from its Deployment and from every Service, without making NetworkPolicies
 * allow more than before.
 */
export function findLooseLabel(pod: Pod, { deployment, services, policies }: Selectors): string | undefined {
  const { labels = {} } = pod.metadata;
  const leading = services
    .map(({ spec }): Selector => ({ matchLabels: spec.selector ?? {} }))
    .filter((selector) => Object.keys(selector.matchLabels ?? {}).length > 0 && isSelected(selector, labels));
  return Object.keys(deployment.spec.selector.matchLabels ?? {}).find((key) => {
    const rest = Object.fromEntries(Object.entries(labels).filter(([name]) => name !== key));
    const gains = (selector: Selector) => isSelected(selector, rest) && !isSelected(selector, labels);
    return (
      !leading.some((selector) => isSelected(selector, rest)) &&
      policies.every(
        ({ spec: { podSelector = {} } }) => isSelected(podSelector, rest) === isSelected(podSelector, labels),
      ) &&
      !policies.flatMap(peersOf).some(gains)
    );
  });
}

function peersOf({ spec: { ingress = [], egress = [] } }: NetworkPolicy): Selector[] {
  const peers = [...ingress.flatMap(({ _from = [] }) => _from), ...egress.flatMap(({ to = [] }) => to)];
  return peers.flatMap(({ podSelector }) => podSelector ?? []);
}
