import { Gauge, type Registry } from 'prom-client';
import type { Decision } from './explain/decision.ts';
import { isTakenOut } from './health/taken-out.ts';
import type { Pod } from './kubernetes/objects.ts';
import type { Reading } from './plan/plan.ts';
import { isSuspended } from './probes/readiness.ts';

interface Sources {
  /** Returns the latest scaling decisions, or undefined if this process is not the leader. */
  decisions(): ReadonlyMap<string, Decision> | undefined;
  pods(): Iterable<Pod>;
  /** The Deployments whose health is watched. Their gauges show 0 while all is well. */
  probed(): Iterable<string>;
}

/**
 * Registers gauges for the latest scaling decisions and the pods that are out of the traffic. Only the leader reports
 * values, so that sums count each of them once.
 */
export function registerOperatorMetrics(metrics: Registry, { decisions, pods, probed }: Sources): void {
  const registers = [metrics];
  const scaled = () =>
    [...(decisions()?.values() ?? [])].flatMap(({ spec: { deployment }, finding }) =>
      finding.state === 'scaled' ? [{ ...finding, deployment }] : [],
    );
  new Gauge({
    name: 'scaling_replicas',
    help: 'Desired replicas of a Deployment.',
    labelNames: ['deployment'],
    registers,
    collect() {
      this.reset();
      for (const { deployment, plan } of scaled()) this.set({ deployment }, plan.replicas);
    },
  });
  const ofSignals = (name: string, help: string, pick: (reading: Reading & { state: 'read' }) => number) =>
    new Gauge({
      name,
      help,
      labelNames: ['deployment', 'signal'],
      registers,
      collect() {
        this.reset();
        for (const { deployment, readings } of scaled())
          for (const each of readings)
            if (each.state === 'read') this.set({ deployment, signal: each.signal }, pick(each));
      },
    });
  ofSignals(
    'scaling_signal',
    'Current value of a scaling signal: records, messages, requests, or the result of its query.',
    (each) => each.value,
  );
  ofSignals(
    'scaling_wanted_replicas',
    'Replicas that a signal asks for, before minReplicas and maxReplicas apply.',
    (each) => each.replicas,
  );
  const ofPods = (name: string, help: string, deploymentIfCounted: (pod: Pod) => string | undefined) =>
    new Gauge({
      name,
      help,
      labelNames: ['deployment'],
      registers,
      collect() {
        this.reset();
        if (!decisions()) return;
        for (const deployment of probed()) this.set({ deployment }, 0);
        for (const deployment of [...pods()].map(deploymentIfCounted))
          if (deployment !== undefined) this.inc({ deployment });
      },
    });
  ofPods('pods_taken_out', 'Pods that were taken out of the traffic, and are kept for inspection.', (pod) =>
    isTakenOut(pod) ? (pod.metadata.ownerReferences?.[0]?.name ?? '') : undefined,
  );
  ofPods('pods_suspended', 'Pods that are kept out of the traffic until they answer in time again.', (pod) =>
    isSuspended(pod) && !isTakenOut(pod) ? deploymentOf(pod) : undefined,
  );
}

/** Derives a pod's Deployment from the name of its ReplicaSet, which is the Deployment's name and a template hash. */
function deploymentOf({ metadata }: Pod): string {
  return metadata.ownerReferences?.[0]?.name.replace(/-[^-]*$/, '') ?? '';
}
