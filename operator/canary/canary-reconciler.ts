import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { ApiServerError } from '../kubernetes/api-server-error.ts';
import type { Deployment, Pod } from '../kubernetes/objects.ts';
import { isPodOf } from '../kubernetes/pods.ts';
import { FIELD_MANAGER } from '../plan/contested-replicas.ts';
import { findObstacle } from '../plan/obstacle.ts';
import { writeEvent } from '../reconcile/events.ts';
import type { Reconciler, ReconcilerOptions } from '../reconcile/reconciler.ts';
import { StatusWriter } from '../reconcile/status-writer.ts';
import type { ResilientService } from '../resource/resilient-service.ts';
import type { SignalReaders } from '../signals/signal-source.ts';
import { analyze, compare, type Comparison } from './analysis.ts';
import { describeRelease, type ReleaseReport } from './canary-status.ts';
import { Measurement } from './measurement.ts';
import { planRelease, type Change, type Observed } from './plan.ts';
import { CANARY, holds, parseRelease, type Release } from './release.ts';
import { canaryName, canaryReplicaSet, findOwned, formatOf, revisionOf } from './replica-sets.ts';

interface CanaryOptions extends ReconcilerOptions {
  readers: Pick<SignalReaders, 'readMetrics'>;
  /** The latest report of each resource with a canary, by name, for the metrics. */
  releases: Map<string, ReleaseReport>;
}

interface Pair {
  service: ResilientService;
  deployment: Deployment;
}

/** A scrape makes a service ask its brokers, so pods are read no more often than this. */
const MEASURE_EVERY_MS = 2_000;
/** Kubernetes' default for `progressDeadlineSeconds`. */
const PROGRESS_DEADLINE_SECONDS = 600;
const FORBIDDEN = 403;
/** These refusals say that the cluster has changed since it was observed. */
const OVERTAKEN = [404, 409];

/** Reconciles `spec.canary`: holds each rollout of the Deployment until one pod of the new template has proved itself. */
export class CanaryReconciler implements Reconciler {
  isSettled = false;
  readonly #name: string;
  readonly #options: CanaryOptions;
  readonly #status: StatusWriter;
  #analysis: { revision: string; measurement: Measurement } | undefined;
  /** The figures of the latest analysis. They outlast it, so that Prometheus sees those that have decided it. */
  #comparisons: Comparison[] = [];
  /** The versions of the objects for which no change was due, and until when that holds. */
  #unchanged: { versions: string; until: number } | undefined;
  /** The version of the Deployment that this process has last patched. The cache is stale while it still has that one. */
  #patched: string | undefined;

  constructor(name: string, options: CanaryOptions) {
    this.#name = name;
    this.#options = options;
    this.#status = new StatusWriter({ ...options, condition: 'Released' });
  }

  async reconcile(stopped: AbortSignal): Promise<void> {
    const service = this.#options.services.get(this.#name);
    if (!service || service.metadata.deletionTimestamp !== undefined) return;
    const deployment = this.#options.deployments.get(service.spec.deployment);
    const obstacle = this.#findObstacle(service, deployment);
    if (!deployment || obstacle || !isConcerned(service, deployment)) {
      [this.isSettled, this.#unchanged] = [true, undefined];
      return this.#report(service, obstacle && { status: 'False', ...obstacle });
    }
    try {
      await this.#reconcileRelease({ service, deployment }, stopped);
    } catch (error) {
      if (error instanceof ApiServerError && OVERTAKEN.includes(error.status)) return;
      await this.#report(service, { status: 'False', ...describeRefusal(error) });
      throw error;
    }
  }

  close(): Promise<void> {
    this.#options.releases.delete(this.#name);
    return Promise.resolve();
  }

  #findObstacle(service: ResilientService, deployment: Deployment | undefined) {
    if (!service.spec.canary) return undefined;
    const services = this.#options.services.values().filter(({ spec }) => spec.canary);
    const obstacle = findObstacle(service, { deployment, services, autoscalers: [] });
    if (obstacle || deployment?.spec.strategy?.type !== 'Recreate') return obstacle;
    const message = `The strategy Recreate stops all pods of ${service.spec.deployment} first. A canary needs RollingUpdate.`;
    return { reason: 'StrategyRecreate', message };
  }

  async #reconcileRelease(pair: Pair, stopped: AbortSignal): Promise<void> {
    const { service, deployment } = pair;
    const [at, version] = [this.#options.clock.elapsed(), deployment.metadata.resourceVersion];
    const versions = `${service.metadata.uid} ${service.metadata.generation} ${version}`;
    const isFresh = this.#unchanged?.versions === versions && at < this.#unchanged.until;
    if (isFresh || this.#patched === version) return;
    [this.isSettled, this.#unchanged] = [false, undefined];
    const observed = await this.#gather(pair);
    const change = planRelease(observed);
    if (stopped.aborted) return;
    if (change) return this.#apply(change, pair);
    this.isSettled = !(await this.#reportRelease(observed, pair));
    this.#unchanged = { versions, until: this.isSettled ? Infinity : at + MEASURE_EVERY_MS };
  }

  /** @returns whether an analysis is under way */
  async #reportRelease({ release, revision, verdict }: Observed, { service, deployment }: Pair): Promise<boolean> {
    const own = release !== 'retry' && release?.revision === revision ? release : undefined;
    await this.#report(service, service.spec.canary && describeRelease(deployment.metadata.name, own, verdict));
    return own?.phase === 'Progressing';
  }

  async #gather(pair: Pair): Promise<Observed> {
    const { service, deployment } = pair;
    const { api, namespace } = this.#options;
    const { matchLabels = {} } = deployment.spec.selector;
    const labelSelector = Object.entries(matchLabels)
      .map((label) => label.join('='))
      .join();
    const { items } = await api.apps.listNamespacedReplicaSet({ namespace, labelSelector });
    const [revision, canaries] = [revisionOf(deployment.spec.template), findOwned(items, service)];
    const release = parseRelease(deployment.metadata.annotations?.[CANARY]);
    const isRunning = canaries.some((each) => each.revision === revision);
    if (!isRunning) this.#analysis = undefined;
    return {
      isWanted: service.spec.canary !== undefined,
      isPaused: deployment.spec.paused === true,
      format: formatOf(deployment.spec.template),
      sets: findOwned(items, deployment),
      verdict: isRunning ? await this.#measure(pair, revision) : undefined,
      revision,
      release,
      canaries,
    };
  }

  async #measure({ service: { spec }, deployment }: Pair, revision: string): Promise<Observed['verdict']> {
    const { clock, readers, pods } = this.#options;
    if (!spec.canary) return undefined;
    if (this.#analysis?.revision !== revision)
      this.#analysis = { revision, measurement: new Measurement(clock, readers.readMetrics) };
    const [{ measurement }, name] = [this.#analysis, canaryName(deployment)];
    const staying = pods.values().filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    const isCanary = ({ metadata }: Pod) => metadata.ownerReferences?.some((owner) => owner.name === name);
    const sides = { canary: staying.filter(isCanary), stable: staying.filter((pod) => isPodOf(pod, deployment)) };
    const { progressDeadlineSeconds = PROGRESS_DEADLINE_SECONDS } = deployment.spec;
    const evidence = await measurement.take(sides, spec.canary, progressDeadlineSeconds);
    this.#comparisons = compare(evidence);
    return analyze(evidence, spec.canary);
  }

  async #apply(change: Change, pair: Pair): Promise<void> {
    const { api, namespace, wake } = this.#options;
    if (change.type === 'record') await this.#record(change.release, pair);
    else if (change.type === 'delete')
      await api.apps.deleteNamespacedReplicaSet({ namespace, name: change.replicaSet });
    else
      await api.apps.createNamespacedReplicaSet({ namespace, body: canaryReplicaSet(pair.service, pair.deployment) });
    wake();
  }

  async #record(release: Release | undefined, { service, deployment }: Pair): Promise<void> {
    const { api, namespace, logger } = this.#options;
    const { name, resourceVersion } = deployment.metadata;
    const annotations = { [CANARY]: release ? JSON.stringify(release) : null };
    // The resourceVersion makes the patch fail if the template has changed meanwhile. `paused` is removed rather than set to
    // false, so that the operator owns no field between two releases.
    const body = { metadata: { resourceVersion, annotations }, spec: { paused: holds(release) || null } };
    await api.apps.patchNamespacedDeployment({ namespace, name, fieldManager: FIELD_MANAGER, body });
    this.#patched = resourceVersion;
    if (!release) return;
    logger.info({ deployment: name, ...release }, 'the release is in a new phase');
    const type = release.phase === 'Aborted' || release.phase === 'Skipped' ? 'Warning' : 'Normal';
    const condition = describeRelease(name, release);
    if (release.phase === 'Progressing') await this.#report(service, condition);
    const { message } = condition;
    await writeEvent(service, { type, reason: `Canary${release.phase}`, message }, this.#options);
  }

  async #report(service: ResilientService, condition: ReleaseReport['condition'] | undefined): Promise<void> {
    const { releases } = this.#options;
    if (!condition) releases.delete(this.#name);
    else releases.set(this.#name, { deployment: service.spec.deployment, condition, comparisons: this.#comparisons });
    await this.#status.write(service, condition && { condition });
  }
}

/** Whether the resource asks for a canary, or has done so and still holds the Deployment. */
function isConcerned({ spec, status }: ResilientService, deployment: Deployment): boolean {
  if (spec.canary) return true;
  const isHeld = deployment.spec.paused === true && deployment.metadata.annotations?.[CANARY] !== undefined;
  return isHeld && status?.conditions?.some(({ type }) => type === 'Released') === true;
}

function describeRefusal(error: unknown): { reason: string; message: string } {
  const isForbidden = error instanceof ApiServerError && error.status === FORBIDDEN;
  const advice = isForbidden
    ? " The operator's chart grants the rights for the Deployments in its value `canaries`."
    : '';
  return { reason: 'RequestFailed', message: `${errorMessage(error)}.${advice}` };
}
