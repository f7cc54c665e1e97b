import { V1MicroTime, type CoordinationV1Api, type V1Lease } from '@kubernetes/client-node';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { ApiServerError } from './api-server-error.ts';
import type { Lease, OwnerReference } from './objects.ts';

export type Leases = Pick<
  CoordinationV1Api,
  'readNamespacedLease' | 'createNamespacedLease' | 'replaceNamespacedLease'
>;

interface LeaseOptions {
  leases: Leases;
  namespace: string;
  clock: Clock;
}

const MISSING = 404;

/** Reads and writes one Lease. */
export class LeaseRecord {
  readonly #name: string;
  readonly #options: LeaseOptions;

  constructor(name: string, options: LeaseOptions) {
    this.#name = name;
    this.#options = options;
  }

  async read(): Promise<Lease | undefined> {
    const { leases, namespace } = this.#options;
    try {
      return withTimes(await leases.readNamespacedLease({ namespace, name: this.#name }));
    } catch (error) {
      if (error instanceof ApiServerError && error.status === MISSING) return undefined;
      throw error;
    }
  }

  /**
   * Creates or updates the Lease, and counts a transition if the holder changes.
   * @param before the Lease as last read or written; undefined if there was none
   * @throws ApiServerError 409 if the Lease was changed or created meanwhile
   */
  async write(before: Lease | undefined, { spec, ...metadata }: LeaseChange): Promise<Lease> {
    const { leases, namespace, clock } = this.#options;
    const name = this.#name;
    const renewTime = new V1MicroTime(clock.now());
    const isNewHolder = before?.spec?.holderIdentity !== spec.holderIdentity;
    const body = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name, namespace, ...(before && { resourceVersion: before.metadata.resourceVersion }), ...metadata },
      spec: {
        ...before?.spec,
        renewTime,
        ...(isNewHolder && { acquireTime: renewTime, leaseTransitions: (before?.spec?.leaseTransitions ?? 0) + 1 }),
        ...spec,
      },
    };
    const written = before
      ? leases.replaceNamespacedLease({ namespace, name, body })
      : leases.createNamespacedLease({ namespace, body });
    return withTimes(await written);
  }
}

/**
 * Converts a Lease's times to dates. The client declares the times of a Lease as `V1MicroTime`, but leaves them as the
 * strings that it received.
 */
function withTimes(lease: V1Lease): Lease {
  const { spec = {} } = lease;
  for (const field of ['acquireTime', 'renewTime'] as const)
    if (spec[field]) spec[field] = new V1MicroTime(spec[field]);
  return lease as Lease;
}

interface LeaseChange {
  spec: NonNullable<Lease['spec']>;
  annotations?: Record<string, string>;
  ownerReferences?: OwnerReference[];
}
