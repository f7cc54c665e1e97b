import type { Deployment, Pod } from '../kubernetes/objects.ts';
import { isPodOf, isReady } from '../kubernetes/pods.ts';
import { PodProbes } from '../probes/pod-probes.ts';
import { isSuspended } from '../probes/readiness.ts';
import { findTarget } from '../probes/target.ts';
import type { ReconcilerOptions } from '../reconcile/reconciler.ts';
import type { HealthSpec } from '../resource/health.ts';
import type { AskedPod } from './choice.ts';
import { isRecent } from './damping.ts';
import type { Witness } from './node-state.ts';
import type { PlacedPod } from './stranded.ts';
import { isTakenOut, isTakenOutOf } from './taken-out.ts';

export interface ObservedPod extends AskedPod, PlacedPod, Witness {
  pod: Pod;
  /** The age of each recent suspension of the pod by this process. */
  suspendedAgoMs: number[];
  /** Whether the watch cache has a stale version of the pod. A write to its status would be refused. */
  outdated: boolean;
}

/** A write to a pod's status that the watch has not reported yet. `over` is the resourceVersion that it replaced. */
interface Write {
  over: string;
  traffic: AskedPod['traffic'];
}

/** Number of probes that a pod gets before it counts as silent, so that one lost probe does no harm. */
const QUESTIONS = 4;

/** Tracks the pods of one Deployment, combining the watch cache with probe results. */
export class ObservedPods {
  readonly #options: Pick<ReconcilerOptions, 'pods' | 'clock' | 'wake'>;
  readonly #probes: PodProbes;
  #deployment: Deployment;
  /** When each pod was first seen scheduled to a node whose kubelet has not picked it up, by pod UID. */
  #ignored = new Map<string, number>();
  /** UIDs of pods that this process has detached from the Deployment, until the watch reports that change. */
  #taken = new Set<string>();
  /** Status writes that the watch has not reported yet, by pod UID. */
  readonly #writes = new Map<string, Write>();
  #suspensions: { uid: string; at: number }[] = [];

  constructor(deployment: Deployment, health: HealthSpec, options: Pick<ReconcilerOptions, 'pods' | 'clock' | 'wake'>) {
    this.#deployment = deployment;
    this.#options = options;
    this.#probes = new PodProbes({
      clock: options.clock,
      pods: () => this.#all(),
      findTarget: (pod) => findTarget(pod, this.#deployment, health),
      everyMs: health.silentForMs / QUESTIONS,
      silentAfterMs: health.silentForMs,
      changed: options.wake,
    });
  }

  /**
   * Returns the Deployment's own pods, without terminating ones, and the pods that the operator has detached from it.
   */
  observe(deployment: Deployment): { own: ObservedPod[]; takenOut: ObservedPod[] } {
    this.#deployment = deployment;
    const all = this.#all();
    this.#noteIgnored(all);
    this.#forgetOld(all);
    const ends = (pod: Pod) => pod.metadata.deletionTimestamp !== undefined;
    return {
      own: all.filter((pod) => !this.#isOut(pod) && !ends(pod)).map((pod) => this.#observe(pod)),
      takenOut: all.filter((pod) => this.#isOut(pod)).map((pod) => this.#observe(pod)),
    };
  }

  /** Notes that a pod was detached from the Deployment, before the watch reports it. */
  take({ metadata: { uid } }: Pod): void {
    this.#taken.add(uid);
  }

  /**
   * Records that the cached version of a pod is stale.
   * @param traffic the state to assume until the watch reports the new version
   */
  expect({ pod: { metadata }, traffic: before }: ObservedPod, traffic: AskedPod['traffic']): void {
    const { uid, resourceVersion: over } = metadata;
    this.#writes.set(uid, { over, traffic });
    if (traffic === 'suspended' && before !== traffic)
      this.#suspensions.push({ uid, at: this.#options.clock.elapsed() });
  }

  close(): void {
    this.#probes.close();
  }

  #all(): Pod[] {
    const deployment = this.#deployment;
    return this.#options.pods
      .values()
      .filter((pod) => (isTakenOut(pod) ? isTakenOutOf(pod, deployment) : isPodOf(pod, deployment)));
  }

  #isOut(pod: Pod): boolean {
    return isTakenOut(pod) || this.#taken.has(pod.metadata.uid);
  }

  #noteIgnored(pods: readonly Pod[]): void {
    const now = this.#options.clock.elapsed();
    const ignored = pods.filter(({ spec, status }) => spec.nodeName !== undefined && status?.startTime === undefined);
    this.#ignored = new Map(ignored.map(({ metadata: { uid } }) => [uid, this.#ignored.get(uid) ?? now]));
  }

  #forgetOld(pods: readonly Pod[]): void {
    const now = this.#options.clock.elapsed();
    this.#suspensions = this.#suspensions.filter(({ at }) => isRecent(now - at));
    this.#taken = new Set(
      pods.filter((pod) => !isTakenOut(pod) && this.#isOut(pod)).map(({ metadata }) => metadata.uid),
    );
    for (const [uid, { over }] of this.#writes)
      if (!pods.some(({ metadata }) => metadata.uid === uid && metadata.resourceVersion === over))
        this.#writes.delete(uid);
  }

  #observe(pod: Pod): ObservedPod {
    const { name, uid } = pod.metadata;
    const now = this.#options.clock.elapsed();
    const ago = (at: number | undefined) => (at === undefined ? undefined : now - at);
    const write = this.#writes.get(uid);
    return {
      pod,
      name,
      node: pod.spec.nodeName,
      traffic: write?.traffic ?? trafficOf(pod),
      outdated: write !== undefined,
      takenOut: this.#isOut(pod),
      ignoredForMs: ago(this.#ignored.get(uid)),
      stalledMs: this.#probes.longestStallMs(name),
      slowestAnswerMs: this.#probes.slowestAnswerMs(name),
      suspendedAgoMs: this.#suspensions.filter((each) => each.uid === uid).map(({ at }) => now - at),
      probe: this.#probes.stateOf(name),
    };
  }
}

function trafficOf(pod: Pod): AskedPod['traffic'] {
  if (isSuspended(pod)) return 'suspended';
  return isReady(pod) ? 'serves' : 'unready';
}
