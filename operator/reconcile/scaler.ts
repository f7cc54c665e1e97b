import { dampedPlan, NO_BACKOFFS } from '../damping/damped-plan.ts';
import { FIELD_MANAGER } from '../plan/contested-replicas.ts';
import { findObstacle, isScaledToZero, type Obstacle } from '../plan/obstacle.ts';
import { Outages } from '../plan/outage.ts';
import { isFinal, type Plan, type Reading, type DesiredSize } from '../plan/plan.ts';
import type { Deployment, KubernetesObject, Pod } from '../kubernetes/objects.ts';
import { isPodOf } from '../kubernetes/pods.ts';
import { isScaled, type ScaledService } from '../resource/resilient-service.ts';
import { openSignal } from '../signals/open-signal.ts';
import type { CancelWatch } from '../signals/idle-groups.ts';
import type { SignalReaders, SignalSource } from '../signals/signal-source.ts';
import type { Decision } from '../explain/decision.ts';
import { ContestReporter } from './contest-reporter.ts';
import { writeDeletionCosts } from './deletion-cost.ts';
import { writeEvent } from './events.ts';
import type { Reconciler, ReconcilerOptions } from './reconciler.ts';
import { describeFinding, describeUnscaled, type Finding } from './scaling-status.ts';
import { StatusWriter } from './status-writer.ts';

export interface ScalerOptions extends ReconcilerOptions {
  readers: SignalReaders;
  /** The latest scaling decision of each resource, by name, for `explain`. */
  decisions: Map<string, Decision>;
}

/** The open signal sources. `of` identifies the configuration for which they were opened. */
interface OpenSignals {
  of: string;
  sources: SignalSource[];
}

/** Reconciles `spec.signals`: scales the Deployment of one ResilientService to its desired size. */
export class Scaler implements Reconciler {
  readonly #name: string;
  readonly #options: ScalerOptions;
  readonly #status: StatusWriter;
  readonly #contest: ContestReporter;
  readonly #outages = new Outages();
  #signals: OpenSignals | undefined;
  #history: DesiredSize[] = [];
  #backoffs = NO_BACKOFFS;
  /** The size that the operator set last, used until the watch reports the change. */
  #set: { on: Deployment; replicas: number } | undefined;
  /** The watches that stand in for polling the signals. They exist while the scaler is settled. */
  #watches: CancelWatch[] | undefined;

  constructor(name: string, options: ScalerOptions) {
    this.#name = name;
    this.#options = options;
    this.#status = new StatusWriter({ ...options, condition: 'Ready' });
    this.#contest = new ContestReporter(options);
  }

  get isSettled(): boolean {
    return this.#watches !== undefined;
  }

  async reconcile(stopped: AbortSignal): Promise<void> {
    this.#unsettle();
    const { services, deployments, autoscalers } = this.#options;
    const service = services.get(this.#name);
    if (!service || service.metadata.deletionTimestamp !== undefined) return;
    if (!isScaled(service)) {
      this.#options.decisions.delete(this.#name);
      await this.#contest.withdraw(service);
      await this.#status.write(service, describeUnscaled(service, deployments.get(service.spec.deployment)));
      this.#watches = [];
      return;
    }
    const deployment = deployments.get(service.spec.deployment);
    const obstacle = findObstacle(service, {
      deployment,
      services: services.values().filter(isScaled),
      autoscalers: autoscalers.values(),
    });
    if (obstacle || !deployment) return this.#leaveAlone(service, obstacle);
    if (isScaledToZero(service, this.#sizeOf(deployment)))
      return this.#leaveAlone(service, {
        reason: 'ScaledToZero',
        message: `Somebody set ${deployment.metadata.name} to 0 replicas. Give it 1 or more, and the signals decide again.`,
      });
    const [readings] = await Promise.all([
      this.#readSignals(service, deployment),
      this.#contest.observe(service, deployment, this.#sizeOf(deployment)),
    ]);
    await this.#observeOutages(service, deployment, readings);
    // Reading the signals can be slow. If an object changed meanwhile, the loop has been woken and reconciles again.
    const isCurrent =
      isSame(services.get(this.#name), service) && isSame(deployments.get(deployment.metadata.name), deployment);
    if (stopped.aborted || !isCurrent) return;
    await this.#scale(service, deployment, readings, stopped);
  }

  close(): Promise<void> {
    this.#unsettle();
    this.#options.decisions.delete(this.#name);
    return Promise.resolve();
  }

  #forget(): void {
    this.#history = [];
    this.#backoffs = NO_BACKOFFS;
  }

  /** Reports why the Deployment is not scaled, and forgets its earlier sizes, which would be stale afterwards. */
  async #leaveAlone(service: ScaledService, obstacle: Obstacle | undefined): Promise<void> {
    this.#forget();
    this.#contest.forget();
    if (obstacle) await this.#report(service, { state: 'left-alone', obstacle });
  }

  /** Returns the Deployment's `spec.replicas`, including a write that the watch has not reported yet. */
  #sizeOf(deployment: Deployment): number {
    return this.#set?.on === deployment ? this.#set.replicas : (deployment.spec.replicas ?? 1);
  }

  /** Looks for servers that are away. Only Tradewind's own services are asked, and only if none is ready or more are wanted. */
  async #observeOutages({ spec }: ScaledService, deployment: Deployment, readings: Reading[]): Promise<void> {
    if (deployment.metadata.labels?.['app.kubernetes.io/part-of'] !== 'tradewind') return;
    const { readers, clock } = this.#options;
    const grows = readings.some(({ replicas = 0 }) => Math.min(replicas, spec.maxReplicas) > this.#sizeOf(deployment));
    const pods = grows || !deployment.status?.readyReplicas ? this.#podsOf(deployment) : [];
    const states = await Promise.all(pods.map((pod) => readers.askForDatabase(pod)));
    this.#outages.observe(readings, states.includes('away') && !states.includes('there'), clock.elapsed());
  }

  async #scale(
    service: ScaledService,
    deployment: Deployment,
    readings: Reading[],
    stopped: AbortSignal,
  ): Promise<void> {
    const { clock, api, readers } = this.#options;
    const current = this.#sizeOf(deployment);
    const { spec: bounds } = service;
    const observed = {
      bounds,
      damping: bounds.damping,
      current,
      ready: deployment.status?.readyReplicas ?? 0,
      readings,
    };
    const now = clock.elapsed();
    const allowed = this.#outages.limit(readings, current, now);
    const planned = dampedPlan(
      { ...observed, readings: allowed, history: this.#history, backoffs: this.#backoffs },
      now,
    );
    if (planned.reason === 'Enough' && allowed.some((each) => !readings.includes(each))) planned.reason = 'ServerAway';
    this.#history = planned.history;
    if (planned.replicas > 0 && planned.replicas < current) {
      await writeDeletionCosts(this.#podsOf(deployment), service.spec, { api, ...readers });
      if (stopped.aborted) return;
    }
    if (planned.replicas !== current) await this.#resize(service, deployment, { current, planned, readings });
    this.#backoffs = planned.backoffs; // A change that failed above causes no backoff.
    this.#contest.expect(deployment, planned.replicas);
    await this.#report(service, { state: 'scaled', from: current, plan: planned, readings, deployment });
    if (isFinal(observed)) this.#settle();
  }

  /** Stops polling, if nothing is left to report and each signal can tell when it changes. */
  #settle(): void {
    if (this.#status.isBehind || this.#contest.isContested) return;
    const watches = (this.#signals?.sources ?? []).map((each) => each.watch?.(this.#options.wake));
    if (watches.every((each) => each !== undefined)) this.#watches = watches;
    else for (const cancel of watches) cancel?.();
  }

  #unsettle(): void {
    if (!this.#watches) return;
    for (const cancel of this.#watches) cancel();
    this.#watches = undefined;
    // The signals were watched, so the last desired size has held until now, and the history has no gap.
    const at = this.#options.clock.elapsed();
    this.#history = this.#history.slice(-1).map(({ replicas }) => ({ at, replicas }));
  }

  #readSignals(service: ScaledService, deployment: Deployment): Promise<Reading[]> {
    const { sources } = (this.#signals = this.#signalsOf(service));
    const { spec, status } = deployment;
    const replicas = { ready: status?.readyReplicas ?? 0, set: spec.replicas ?? 1, pods: this.#podsOf(deployment) };
    return Promise.all(sources.map((each) => each.read(replicas)));
  }

  /**
   * Returns the signal sources, and opens them anew when the signals, their damping or the Deployment change. They start from the
   * throughput that the previous leader saved in the status.
   */
  #signalsOf({ metadata: { generation }, spec, status }: ScaledService): OpenSignals {
    const of = JSON.stringify([spec.deployment, spec.signals, spec.damping]);
    if (this.#signals?.of === of) return this.#signals;
    this.#forget();
    const known = status?.observedGeneration === generation ? status?.signals : undefined;
    const sources = spec.signals.map((each, index) =>
      openSignal(each, {
        ...this.#options,
        handledPerSecond: known?.[index]?.handledPerSecond,
        isDamped: spec.damping !== undefined,
        written: status?.signals ?? [],
      }),
    );
    return { of, sources };
  }

  async #resize(
    service: ScaledService,
    deployment: Deployment,
    { current, planned: { replicas }, readings }: { current: number; planned: Plan; readings: Reading[] },
  ): Promise<void> {
    const { api, namespace, logger } = this.#options;
    const { name } = deployment.metadata;
    await api.apps.patchNamespacedDeploymentScale({
      namespace,
      name,
      fieldManager: FIELD_MANAGER,
      body: { spec: { replicas } },
    });
    this.#set = { on: deployment, replicas };
    const why = readings
      .map((each) => `${each.signal}: ${each.state === 'read' ? each.value : 'unreadable'}`)
      .join(', ');
    logger.info({ deployment: name, from: current, to: replicas, why }, 'scaled');
    const message = `${name} from ${current} to ${replicas} replicas (${why})`;
    await writeEvent(service, { reason: 'Scaled', message }, this.#options);
  }

  #podsOf(deployment: Deployment): Pod[] {
    return this.#options.pods.values().filter((pod) => isPodOf(pod, deployment));
  }

  async #report(service: ScaledService, finding: Finding): Promise<void> {
    const { clock, decisions } = this.#options;
    const at = { now: clock.now(), elapsed: clock.elapsed() };
    decisions.set(this.#name, { spec: service.spec, finding, at });
    await this.#status.write(service, describeFinding(service, finding));
    await this.#contest.report(service);
  }
}

/** Whether both are the same object with the same spec. */
function isSame(now: KubernetesObject | undefined, before: KubernetesObject): boolean {
  return now?.metadata.uid === before.metadata.uid && now.metadata.generation === before.metadata.generation;
}
