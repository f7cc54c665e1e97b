import { createHash } from 'node:crypto';
import type { V1PodTemplateSpec, V1ReplicaSet } from '@kubernetes/client-node';
import type { Deployment, KubernetesObject } from '../kubernetes/objects.ts';
import { API_GROUP, API_VERSION, KIND, type ResilientService } from '../resource/resilient-service.ts';
import type { ObservedSet } from './plan.ts';
import { CANARY } from './release.ts';

const TEMPLATE_HASH = 'pod-template-hash';

/** Names a pod template by a digest. Kubernetes' own hash is known only once a ReplicaSet exists. */
export function revisionOf({ metadata, spec }: V1PodTemplateSpec = {}): string {
  const labels = Object.entries(metadata?.labels ?? {}).filter(([name]) => name !== TEMPLATE_HASH);
  const text = JSON.stringify([labels, metadata?.annotations ?? {}, spec]);
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}

export function formatOf({ metadata }: V1PodTemplateSpec = {}): string | undefined {
  return metadata?.annotations?.[`${API_GROUP}/format`];
}

/** Picks the ReplicaSets that an object owns, without those that are being deleted. */
export function findOwned(all: V1ReplicaSet[], owner: KubernetesObject): ObservedSet[] {
  return all
    .filter(({ metadata }) => metadata?.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid))
    .filter(({ metadata }) => metadata?.deletionTimestamp === undefined)
    .map(({ metadata = {}, spec: { template, replicas = 1 } = { selector: {} }, status }) => ({
      name: metadata.name ?? '',
      revision: metadata.labels?.[CANARY] ?? revisionOf(template),
      format: formatOf(template),
      replicas,
      available: status?.availableReplicas ?? 0,
    }));
}

export function canaryName({ metadata, spec }: Deployment): string {
  return `${metadata.name.slice(0, 230)}-canary-${revisionOf(spec.template)}`;
}

/**
 * Builds the ReplicaSet of one pod with the Deployment's template, which the same Services select. The resource owns it, so
 * the Deployment neither adopts nor scales it.
 */
export function canaryReplicaSet({ metadata: { name, uid } }: ResilientService, deployment: Deployment): V1ReplicaSet {
  const { selector, template } = deployment.spec;
  const own = { [CANARY]: revisionOf(template) };
  const labels = { ...template.metadata?.labels, ...own };
  const containers = (template.spec?.containers ?? []).map((each) => ({
    ...each,
    env: [...(each.env ?? []), { name: 'TRADEWIND_CANARY', value: 'true' }],
  }));
  return {
    metadata: {
      name: canaryName(deployment),
      labels,
      ownerReferences: [{ apiVersion: `${API_GROUP}/${API_VERSION}`, kind: KIND, name, uid, controller: true }],
    },
    spec: {
      replicas: 1,
      selector: { ...selector, matchLabels: { ...selector.matchLabels, ...own } },
      template: { metadata: { ...template.metadata, labels }, spec: { ...template.spec, containers } },
    },
  };
}
