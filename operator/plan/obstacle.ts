import type { Deployment, HorizontalPodAutoscaler } from '../kubernetes/objects.ts';
import type { ResilientService } from '../resource/resilient-service.ts';

/** A reason why the operator must not scale a Deployment, with advice on how to fix it. */
export interface Obstacle {
  reason: 'DeploymentMissing' | 'DeploymentTaken' | 'OtherAutoscaler' | 'ScaledToZero';
  message: string;
}

interface Surroundings {
  deployment: Deployment | undefined;
  /** All ResilientServices of the namespace. */
  services: readonly ResilientService[];
  autoscalers: readonly HorizontalPodAutoscaler[];
}

export function describeMissing(deployment: string): Obstacle {
  return { reason: 'DeploymentMissing', message: `There is no Deployment ${deployment}.` };
}

export function findObstacle(
  { metadata, spec: { deployment: wanted } }: ResilientService,
  { deployment, services, autoscalers }: Surroundings,
): Obstacle | undefined {
  if (!deployment) return describeMissing(wanted);
  if (deployment.metadata.deletionTimestamp !== undefined)
    return { reason: 'DeploymentMissing', message: `The Deployment ${wanted} is being deleted.` };
  const other = autoscalers.find(
    ({
      spec: {
        scaleTargetRef: { kind, name },
      },
    }) => kind === 'Deployment' && name === wanted,
  );
  if (other)
    return {
      reason: 'OtherAutoscaler',
      message: `The HorizontalPodAutoscaler ${other.metadata.name} scales ${wanted} too. Delete one of the two.`,
    };
  const [first = metadata] = services
    .filter(({ spec }) => spec.deployment === wanted)
    .map((each) => each.metadata)
    .sort((a, b) => a.creationTimestamp.getTime() - b.creationTimestamp.getTime() || a.name.localeCompare(b.name));
  if (first.name === metadata.name) return undefined;
  return {
    reason: 'DeploymentTaken',
    message: `The ResilientService ${first.name} already manages ${wanted}. Delete one of the two.`,
  };
}

/**
 * Whether a user has scaled the Deployment to zero although `minReplicas` is at least 1. As with the
 * HorizontalPodAutoscaler, that pauses scaling. The status shows whether the operator set zero itself.
 * @param size the Deployment's current `spec.replicas`
 */
export function isScaledToZero({ spec, status }: ResilientService, size: number): boolean {
  return size === 0 && spec.minReplicas > 0 && spec.replicas === undefined && status?.desiredReplicas !== 0;
}
