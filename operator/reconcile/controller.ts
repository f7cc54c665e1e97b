import type { Random } from '@tradewind/chassis/random.ts';
import { Registry } from 'prom-client';
import { CanaryReconciler } from '../canary/canary-reconciler.ts';
import type { ReleaseReport } from '../canary/canary-status.ts';
import type { Decision } from '../explain/decision.ts';
import { FailoverReconciler } from '../failover/failover-reconciler.ts';
import type { PodRole } from '../failover/metrics.ts';
import { Cleaner } from '../health/cleaner.ts';
import { HealthReconciler } from '../health/health-reconciler.ts';
import type { Witness } from '../health/node-state.ts';
import type { ApiServer } from '../kubernetes/api-server.ts';
import { AUTOSCALERS, DEPLOYMENTS, PODS, RESILIENT_SERVICES, type Kind } from '../kubernetes/kinds.ts';
import type { LeaderState } from '../kubernetes/leader-election.ts';
import type { Deployment, HorizontalPodAutoscaler, KubernetesObject, Pod } from '../kubernetes/objects.ts';
import { isPodOf } from '../kubernetes/pods.ts';
import { isSelected } from '../kubernetes/selector.ts';
import { WatchedCollection } from '../kubernetes/watched-collection.ts';
import { ACTIVE } from '../resource/failover.ts';
import type { ResilientService } from '../resource/resilient-service.ts';
import type { Reconciler } from './reconciler.ts';
import { reconcileIntervalMs } from './intervals.ts';
import { ReconcileLoop, type LoopOptions } from './loop.ts';
import { ReconcileMetrics, type ReconcilerKind } from './metrics.ts';
import { OutOfReachReconciler } from './out-of-reach.ts';
import { Scaler, type ScalerOptions } from './scaler.ts';

interface ControllerOptions extends Pick<ScalerOptions, 'namespace' | 'readers' | 'clock' | 'logger'> {
  api: ApiServer;
  random: Random;
  metrics?: Registry;
  /** Interval between two reconciles of a resource. It grows when there are many resources. */
  everyMs: number;
  /** Whether the addresses of pods can be reached from this process. Default: true. */
  reachesPods?: boolean;
}

const CLEAN_EVERY_MS = 1_000;

/**
 * Watches a namespace and, while this process is the leader, runs a loop for each reconciler of each ResilientService.
 */
export class Controller {
  readonly #options: ControllerOptions;
  readonly #work: ReconcileMetrics;
  readonly #services: WatchedCollection<ResilientService>;
  readonly #deployments: WatchedCollection<Deployment>;
  readonly #pods: WatchedCollection<Pod>;
  readonly #autoscalers: WatchedCollection<HorizontalPodAutoscaler>;
  readonly #loops = new Map<string, ReconcileLoop[]>();
  #cleaning: ReconcileLoop | undefined;
  readonly #decisions = new Map<string, Decision>();
  readonly #releases = new Map<string, ReleaseReport>();
  readonly #witnesses = new Map<string, readonly Witness[]>();
  #leaderState: LeaderState = 'follows';

  constructor(options: ControllerOptions) {
    this.#options = options;
    this.#work = new ReconcileMetrics(options.metrics ?? new Registry());
    this.#services = this.#watch(RESILIENT_SERVICES, (name, { spec }) => {
      this.#refresh(name);
      // The other resources of the Deployment are woken too, since only the oldest of them may manage it.
      this.#wakeServicesOf(spec.deployment);
    });
    this.#deployments = this.#watch(DEPLOYMENTS, (name) => {
      this.#wakeServicesOf(name);
    });
    this.#pods = this.#watch(PODS, (_, { metadata: { labels } }) => {
      for (const { metadata, spec } of this.#deployments.values())
        if (isSelected(spec.selector, labels)) this.#wakeServicesOf(metadata.name);
    });
    this.#autoscalers = this.#watch(AUTOSCALERS, (_, { spec }) => {
      this.#wakeServicesOf(spec.scaleTargetRef.name);
    });
  }

  /** Starts the watches, and resolves once their caches have synced. */
  async start(): Promise<void> {
    await Promise.all([this.#deployments, this.#pods, this.#autoscalers].map((each) => each.start()));
    await this.#services.start();
  }

  /**
   * Starts, suspends or stops the loops after a change in the leader election. Reconcilers keep their state unless
   * another leader is known.
   */
  lead(leaderState: LeaderState): void {
    this.#leaderState = leaderState;
    void this.#cleaning?.stop();
    this.#cleaning = leaderState === 'leads' ? this.#clean() : undefined;
    for (const loop of [...this.#loops.values()].flat())
      if (leaderState === 'leads') loop.resume();
      else loop.suspend();
    for (const name of new Set([...this.#loops.keys(), ...this.#services.values().map((each) => each.metadata.name)]))
      this.#refresh(name);
  }

  /** The latest scaling decision of each resource; undefined unless this process is the leader. */
  get decisions(): ReadonlyMap<string, Decision> | undefined {
    return this.#leaderState === 'leads' ? this.#decisions : undefined;
  }

  /**
   * Names the reconciles that hang. A leader that has any fails its liveness probe, since no other operator replica can
   * take over while it holds the Lease.
   */
  stuckReasons(): string[] {
    if (this.#leaderState !== 'leads') return [];
    const names = [...this.#loops].filter(([, loops]) => loops.some((loop) => loop.isStuck)).map(([name]) => name);
    if (this.#cleaning?.isStuck) names.push('pods that were taken out');
    return names.map((name) => `the reconcile of ${name} does not end`);
  }

  /** The latest release of each resource with a canary; none unless this process is the leader. */
  get releases(): ReleaseReport[] {
    return this.#leaderState === 'leads' ? [...this.#releases.values()] : [];
  }

  /** The pods of each Deployment with `spec.failover`; none unless this process is the leader. */
  get roles(): PodRole[] {
    if (this.#leaderState !== 'leads') return [];
    return this.#services.values().flatMap(({ spec }) => {
      const [deployment, label] = [this.#deployments.get(spec.deployment), spec.failover?.label];
      if (!deployment || label === undefined) return [];
      return this.pods
        .filter((pod) => isPodOf(pod, deployment))
        .map(({ metadata: { name, labels } }) => ({
          deployment: spec.deployment,
          pod: name,
          isActive: labels?.[label] === ACTIVE,
        }));
    });
  }

  /** All pods of the namespace. */
  get pods(): Pod[] {
    return this.#pods.values();
  }

  /** Names of the Deployments whose ResilientService has `spec.health`. */
  get probed(): string[] {
    return this.#services.values().flatMap(({ spec }) => (spec.health ? [spec.deployment] : []));
  }

  /** Address of a pod in the namespace. */
  findAddress(pod: string): string | undefined {
    return this.#pods.get(pod)?.status?.podIP;
  }

  async stop(): Promise<void> {
    this.lead('follows');
    await Promise.all([this.#services, this.#deployments, this.#pods, this.#autoscalers].map((each) => each.stop()));
  }

  #wake(name: string): void {
    for (const loop of this.#loops.get(name) ?? []) loop.wake();
  }

  #wakeServicesOf(deployment: string): void {
    for (const { metadata, spec } of this.#services.values())
      if (spec.deployment === deployment) this.#wake(metadata.name);
  }

  /**
   * Opens or closes a resource's loops. They exist while the resource does, until another process becomes the leader.
   */
  #refresh(name: string): void {
    const loops = this.#loops.get(name);
    const isThere = this.#services.get(name) !== undefined;
    if (this.#leaderState === 'leads' && isThere && !loops) this.#loops.set(name, this.#open(name));
    if (!loops || (this.#leaderState !== 'follows' && isThere)) return;
    this.#loops.delete(name);
    for (const loop of loops) void loop.stop();
  }

  #open(name: string): ReconcileLoop[] {
    const { reachesPods = true } = this.#options;
    const logger = this.#options.logger.child({ resilientService: name });
    const options = {
      ...this.#options,
      logger,
      work: this.#work,
      services: this.#services,
      deployments: this.#deployments,
      pods: this.#pods,
      autoscalers: this.#autoscalers,
      decisions: this.#decisions,
      releases: this.#releases,
      witnesses: this.#witnesses,
      wake: () => this.#wake(name),
    };
    const loop = (kind: ReconcilerKind, reconciler: Reconciler) =>
      this.#startLoop(kind, reconciler, { logger, everyMs: () => this.#everyMs() });
    const probing = (kind: 'health' | 'failover', Probing: typeof HealthReconciler | typeof FailoverReconciler) =>
      loop(kind, reachesPods ? new Probing(name, options) : new OutOfReachReconciler(name, kind, options));
    return [
      loop('scaling', new Scaler(name, options)),
      probing('health', HealthReconciler),
      probing('failover', FailoverReconciler),
      loop('canary', new CanaryReconciler(name, options)),
    ];
  }

  #startLoop(kind: ReconcilerKind, reconciler: Reconciler, options: Pick<LoopOptions, 'logger' | 'everyMs'>) {
    const onEnd: LoopOptions['onEnd'] = (result, tookMs) => this.#work.noteReconcile(kind, result, tookMs);
    return new ReconcileLoop({ ...this.#options, ...options, reconciler, onEnd });
  }

  #everyMs(): number {
    return reconcileIntervalMs(this.#options.everyMs, this.#loops.size);
  }

  #clean(): ReconcileLoop {
    const cleaner = new Cleaner({ ...this.#options, pods: this.#pods });
    return this.#startLoop('cleaning', cleaner, { logger: this.#options.logger, everyMs: () => CLEAN_EVERY_MS });
  }

  #watch<Resource extends KubernetesObject>(
    kind: Kind,
    changed: (name: string, object: Resource) => void,
  ): WatchedCollection<Resource> {
    return new WatchedCollection({ ...this.#options, kind, changed });
  }
}
