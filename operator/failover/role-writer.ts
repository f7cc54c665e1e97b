import type { CoreV1Api } from '@kubernetes/client-node';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { ApiServerError } from '../kubernetes/api-server-error.ts';
import { LeaseRecord, type Leases } from '../kubernetes/lease-record.ts';
import type { Lease, OwnerReference, Pod } from '../kubernetes/objects.ts';
import { ACTIVE } from '../resource/failover.ts';
import { nextStep, type Role, type Step } from './next-step.ts';

interface RoleWriterOptions {
  api: { coordination: Leases; core: Pick<CoreV1Api, 'listNamespacedPod' | 'patchNamespacedPod'> };
  namespace: string;
  clock: Clock;
  /** The ResilientService that owns the Lease, so that the Lease is deleted with it. */
  owner: OwnerReference;
  /** Name of the label that has the value `active` on the active pod. */
  label: string;
  /** Whether a pod belongs to the Deployment. */
  isOwn(pod: Pod): boolean;
}

/** The active pod, or the one that is to become it. */
export interface Holder {
  pod: string;
  because: string;
  /** When the pod was appointed, in epoch milliseconds on the clock of the operator that appointed it. */
  since: number;
}

/** Pod annotation that holds the term in which the pod's role was last written. */
const TERM = 'tradewind.dev/term';
/** Lease annotation that holds the reason for the last change of the active pod. */
const BECAUSE = 'tradewind.dev/because';
const UNEXPLAINED = 'it was so before';
const CONFLICT = 409;
const MISSING = 404;

/** Makes one pod of a Deployment active, by recording it in a Lease and setting a label that a Service selects. */
export class RoleWriter {
  readonly #options: RoleWriterOptions;
  readonly #record: LeaseRecord;
  /** The Lease as last read or written; undefined if it must be read again. */
  #lease: { found: Lease | undefined } | undefined;

  constructor(options: RoleWriterOptions) {
    this.#options = options;
    this.#record = new LeaseRecord(`${options.owner.name}.tradewind.dev`, {
      ...options,
      leases: options.api.coordination,
    });
  }

  /**
   * Returns the pod that the Lease names as active or, without a Lease, the pod that has the label.
   * @param pods the pods of the Deployment
   */
  async holder(pods: readonly Pod[]): Promise<Holder | undefined> {
    const lease = await this.#read();
    if (lease) return holderOf(lease);
    const active = pods.map((pod) => this.#roleOf(pod)).find((role) => role.active);
    return active && { pod: active.pod, because: UNEXPLAINED, since: 0 };
  }

  async #read(): Promise<Lease | undefined> {
    this.#lease ??= { found: await this.#record.read() };
    return this.#lease.found;
  }

  #roleOf({ metadata: { name, labels, annotations } }: Pod): Role {
    return { pod: name, active: labels?.[this.#options.label] === ACTIVE, term: readTerm(annotations?.[TERM]) };
  }

  /**
   * Performs the remaining writes that make a pod the only active one. If another process writes the Lease at the same
   * time, this stops, and the next reconcile tries again.
   * @param desired the pod that should be active, and why it takes over
   * @param seen the Deployment's pods, from the watch cache
   * @returns whether this call made the pod active
   * @throws when the API server refuses or does not answer
   */
  async give(desired: { pod: string; because?: string }, seen: readonly Pod[], stopped: AbortSignal): Promise<boolean> {
    let pods = seen;
    let told = false;
    while (!stopped.aborted) {
      const roles = pods.map((each) => this.#roleOf(each));
      const { holderIdentity: pod, leaseTransitions: term = 0 } = (await this.#read())?.spec ?? {};
      const step = nextStep(pod === undefined ? undefined : { pod, term }, roles, desired.pod);
      if (step.do === 'nothing') return told && roles.some(({ active }) => active);
      if (step.do === 'tell') {
        pods = await this.#tell(pods, step);
        told = step.active;
      } else if (!(await this.#appoint(step.term, desired))) return false;
    }
    return false;
  }

  /**
   * Writes an appointment to the Lease.
   * @returns false if another process wrote the Lease first
   */
  async #appoint(term: number, { pod, because }: { pod: string; because?: string }): Promise<boolean> {
    const before = this.#lease?.found;
    const reason = because ?? before?.metadata.annotations?.[BECAUSE] ?? UNEXPLAINED;
    this.#lease = undefined;
    try {
      const found = await this.#record.write(before, {
        spec: { holderIdentity: pod, leaseTransitions: term },
        annotations: { [BECAUSE]: reason },
        ownerReferences: [this.#options.owner],
      });
      this.#lease = { found };
      return true;
    } catch (error) {
      if (isOutdated(error)) return false;
      throw error;
    }
  }

  async #list(): Promise<Pod[]> {
    const { api, namespace, isOwn } = this.#options;
    const { items } = await api.core.listNamespacedPod({ namespace });
    return (items as Pod[]).filter(isOwn);
  }

  /**
   * Writes a role to the named pods.
   * @returns all pods, with these writes applied
   */
  async #tell(pods: readonly Pod[], { pods: names, active, term }: Extract<Step, { do: 'tell' }>): Promise<Pod[]> {
    const { api, namespace, label } = this.#options;
    const change = { labels: { [label]: active ? ACTIVE : null }, annotations: { [TERM]: String(term) } };
    try {
      const told = await Promise.all(
        pods
          .filter(({ metadata }) => names.includes(metadata.name))
          .map(
            ({ metadata: { name, resourceVersion } }) =>
              api.core.patchNamespacedPod({
                namespace,
                name,
                body: { metadata: { resourceVersion, ...change } },
              }) as Promise<Pod>,
          ),
      );
      return pods.map((pod) => told.find(({ metadata }) => metadata.name === pod.metadata.name) ?? pod);
    } catch (error) {
      if (isOutdated(error)) return this.#list();
      throw error;
    }
  }
}

function holderOf({ spec, metadata: { annotations } }: Lease): Holder | undefined {
  if (spec?.holderIdentity === undefined) return undefined;
  const since = spec.acquireTime?.getTime() ?? 0;
  return { pod: spec.holderIdentity, because: annotations?.[BECAUSE] ?? UNEXPLAINED, since };
}

/** Whether an error says that the object was changed or deleted since it was read. */
function isOutdated(error: unknown): boolean {
  return error instanceof ApiServerError && [CONFLICT, MISSING].includes(error.status);
}

/** Parses the term annotation. Users can edit it, so anything that is not a number counts as 0. */
function readTerm(text = ''): number {
  return /^\d{1,9}$/.test(text) ? Number(text) : 0;
}
