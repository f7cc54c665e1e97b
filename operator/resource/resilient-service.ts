import { z } from 'zod';
import type { ObjectMeta } from '../kubernetes/objects.ts';
import { canary } from './canary.ts';
import { damping } from './damping.ts';
import { failover } from './failover.ts';
import { health } from './health.ts';
import { groupMemory, signals } from './signals.ts';

/** The API group of ResilientService. */
export const API_GROUP = 'tradewind.dev';
export const API_VERSION = 'v1alpha1';
export const KIND = 'ResilientService';
export const PLURAL = 'resilientservices';
/** The resource as `CustomObjectsApi` names it. */
export const RESOURCE = { group: API_GROUP, version: API_VERSION, plural: PLURAL };

const seconds = z.int().min(0).max(3_600);

/**
 * The schema of a ResilientService's `spec`. The CRD is generated from it, so types, validation and `kubectl explain`
 * agree.
 */
export const resilientServiceSpec = z
  .object({
    deployment: z
      .string()
      .min(1)
      .max(253)
      .describe(
        'Name of the Deployment, in the same namespace. With signals, the operator sets its number of replicas.',
      ),
    minReplicas: z.int().min(0).default(1).describe('Least number of replicas; 0: none while nothing waits.'),
    maxReplicas: z.int().min(1).optional().describe('Greatest number of replicas. Signals need it.'),
    replicas: z
      .int()
      .min(0)
      .optional()
      .describe(
        'Holds the Deployment at this size, whatever the signals say. `kubectl scale` sets it; remove it to follow the signals again.',
      ),
    signals: signals
      .optional()
      .describe('The measurements that decide the size. The signal that asks for the most replicas wins.'),
    scaleDownAfterSeconds: seconds
      .default(60)
      .describe('How long fewer replicas must have been enough before any is taken away.'),
    damping: damping.optional(),
    health: health.optional(),
    failover: failover.optional(),
    canary: canary.optional(),
  })
  .describe('The Deployment to manage, and its desired scaling, health checks, failover and canary.')
  .meta({
    'x-kubernetes-validations': [
      {
        rule: 'has(self.signals) || has(self.health) || has(self.failover) || has(self.canary)',
        message: 'there is nothing to do: give signals, health, failover or canary',
      },
      { rule: 'has(self.signals) == has(self.maxReplicas)', message: 'signals and maxReplicas need each other' },
      { rule: 'has(self.signals) || !has(self.replicas)', message: 'without signals, scale the Deployment itself' },
      {
        rule: '!has(self.maxReplicas) || self.minReplicas <= self.maxReplicas',
        message: 'minReplicas must not be more than maxReplicas',
      },
      {
        rule: 'self.minReplicas > 0 || !has(self.signals) || self.signals.exists(each, !has(each.requestsInFlight))',
        message: 'with requestsInFlight alone, minReplicas must be 1 or more: without a pod, nobody counts requests',
      },
    ],
  });

const condition = z.object({
  type: z.string(),
  status: z.enum(['True', 'False', 'Unknown']),
  reason: z.string(),
  message: z.string(),
  lastTransitionTime: z.iso.datetime(),
  observedGeneration: z.int().optional(),
});

const signalStatus = z.object({
  name: z.string(),
  value: z.int().optional().describe('The latest value of the signal, rounded.'),
  replicas: z
    .int()
    .optional()
    .describe('The replicas that the signal asks for, before minReplicas and maxReplicas apply.'),
  handledPerSecond: z
    .number()
    .optional()
    .describe('The measured peak throughput of one replica, per second. The next leader starts from this value.'),
  ...groupMemory.shape,
});

export const resilientServiceStatus = z
  .object({
    observedGeneration: z.int().optional(),
    replicas: z.int().optional().describe('Replicas that the Deployment has.'),
    desiredReplicas: z.int().optional().describe('The desired replicas of the Deployment.'),
    selector: z.string().optional().describe("Selector of the Deployment's pods."),
    signals: z.array(signalStatus).optional(),
    activePod: z.string().optional().describe('Name of the pod that serves, of an active-passive Deployment.'),
    conditions: z
      .array(condition)
      .optional()
      .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['type'] })
      .describe(
        '`Ready` says whether the signals decide, `ReplicasContested` whether somebody else sets the size, `Healthy` whether all pods answer, `Active` which pod serves, `Released` what became of the latest pod template, and each otherwise what to do.',
      ),
  })
  .describe('Written by the operator.');

export type ResilientServiceSpec = z.infer<typeof resilientServiceSpec>;
export type ResilientServiceStatus = z.infer<typeof resilientServiceStatus>;
export type SignalStatus = z.infer<typeof signalStatus>;
export type Condition = z.infer<typeof condition>;

export interface ResilientService {
  metadata: ObjectMeta;
  spec: ResilientServiceSpec;
  status?: ResilientServiceStatus;
}

/** A ResilientService that has scaling signals. */
export interface ScaledService extends ResilientService {
  spec: ResilientServiceSpec & Required<Pick<ResilientServiceSpec, 'signals' | 'maxReplicas'>>;
}

export function isScaled(service: ResilientService): service is ScaledService {
  return service.spec.signals !== undefined && service.spec.maxReplicas !== undefined;
}
