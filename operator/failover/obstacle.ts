import type { Deployment } from '../kubernetes/objects.ts';
import * as plan from '../plan/obstacle.ts';
import type { FailoverSpec } from '../resource/failover.ts';
import type { ResilientService } from '../resource/resilient-service.ts';

interface Surroundings {
  failover: FailoverSpec;
  deployment: Deployment | undefined;
  /** All ResilientServices of the namespace. */
  services: readonly ResilientService[];
}

/** Returns the misconfiguration that prevents failover for a Deployment, with advice on how to fix it. */
export function findObstacle(
  service: ResilientService,
  { failover: { label }, deployment, services }: Surroundings,
): { reason: string; message: string } | undefined {
  const others = services.filter(({ spec }) => spec.failover);
  const obstacle = plan.findObstacle(service, { deployment, services: others, autoscalers: [] });
  if (obstacle || deployment?.spec.template?.metadata?.labels?.[label] === undefined) return obstacle;
  // With the label in the template, every new pod would start as active. And a pod that loses a label which its
  // Deployment selects is replaced.
  return {
    reason: 'LabelInTemplate',
    message: `The pods' template of ${service.spec.deployment} has the label ${label} itself. Remove it there.`,
  };
}
