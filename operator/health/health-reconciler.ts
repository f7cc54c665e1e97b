import type { Deployment } from '../kubernetes/objects.ts';
import { deletePod } from '../kubernetes/pods.ts';
import { findObstacle } from '../plan/obstacle.ts';
import { findTarget } from '../probes/target.ts';
import { writeEvent } from '../reconcile/events.ts';
import type { Reconciler, ReconcilerOptions } from '../reconcile/reconciler.ts';
import { StatusWriter, type StatusPart } from '../reconcile/status-writer.ts';
import type { HealthSpec } from '../resource/health.ts';
import type { ResilientService } from '../resource/resilient-service.ts';
import { chooseMeasures, type SilentPod } from './choice.ts';
import { CrashLoops } from './crash-loops.ts';
import { describeHealth, MISSING_RIGHT } from './health-status.ts';
import { judgePod } from './judge-pod.ts';
import type { Witness } from './node-state.ts';
import { ObservedPods, type ObservedPod } from './observed-pods.ts';
import { findStranded } from './stranded.ts';
import { writeReadiness, type Change, type WriteResult } from './suspension.ts';
import { leaveBehind, takeOut } from './take-out.ts';
import { describeTakenOut, findSurplus, isTakenOut } from './taken-out.ts';

interface HealthReconcilerOptions extends ReconcilerOptions {
  /** The probe results of each resource's pods, by resource name. All reconcilers share them to judge node health. */
  witnesses: Map<string, readonly Witness[]>;
}

interface Care {
  service: ResilientService;
  health: HealthSpec;
  deployment: Deployment;
}

type Observation = ReturnType<ObservedPods['observe']>;

/** Rate limit for Events about suspensions: on a busy node, pods fall silent and recover all the time. */
const SUSPENSION_EVENT_EVERY_MS = 60_000;
const STATUS_EVERY_MS = 2_000;

/**
 * Reconciles `spec.health`: takes unresponsive pods out of the traffic, and replaces pods that stay unresponsive or
 * never start.
 */
export class HealthReconciler implements Reconciler {
  readonly #name: string;
  readonly #options: HealthReconcilerOptions;
  readonly #status: StatusWriter;
  readonly #crashLoops: CrashLoops;
  #pods: { of: string; observed: ObservedPods } | undefined;
  /** Whether the last write to a pod's status was forbidden. */
  #lacksRight = false;
  #suspensionEventAt = -Infinity;
  #reported = { message: '', at: -Infinity };

  constructor(name: string, options: HealthReconcilerOptions) {
    this.#name = name;
    this.#options = options;
    this.#status = new StatusWriter({ ...options, condition: 'Healthy' });
    this.#crashLoops = new CrashLoops(options);
  }

  get isSettled(): boolean {
    return !this.#options.services.get(this.#name)?.spec.health;
  }

  async reconcile(stopped: AbortSignal): Promise<void> {
    const { services, deployments } = this.#options;
    const service = services.get(this.#name);
    if (!service || service.metadata.deletionTimestamp !== undefined) return;
    const { health, deployment: wanted } = service.spec;
    const deployment = deployments.get(wanted);
    const others = health ? services.values().filter(({ spec }) => spec.health) : [];
    const obstacle = health && findObstacle(service, { deployment, services: others, autoscalers: [] });
    if (health && deployment && !obstacle) return this.#reconcilePods({ service, health, deployment }, stopped);
    await this.close();
    await this.#status.write(service, obstacle && { condition: { status: 'False', ...obstacle } });
  }

  close(): Promise<void> {
    this.#pods?.observed.close();
    this.#pods = undefined;
    this.#options.witnesses.delete(this.#name);
    return Promise.resolve();
  }

  async #reconcilePods(care: Care, stopped: AbortSignal): Promise<void> {
    const { own, takenOut } = this.#podsOf(care).observe(care.deployment);
    this.#options.witnesses.set(this.#name, [...own, ...takenOut]);
    const witnesses = () => [...this.#options.witnesses.values()].flat();
    const { resume, suspend, replace } = chooseMeasures({
      pods: own.map((pod) => judgePod(pod, care.service.spec, witnesses)),
      replicas: care.deployment.spec.replicas ?? 1,
      takenOut: takenOut.length,
    });
    const stranded = findStranded(own, takenOut);
    if (stopped.aborted) return;
    const resumed = await Promise.all(resume.map((each) => this.#write(care, each, { to: 'serves' })));
    if (stopped.aborted) return;
    if (resumed.every((result) => result === 'written'))
      await Promise.all([
        ...suspend.map((each) => this.#suspend(care, each)),
        ...replace.map((each) => this.#takeOut(care, each)),
        ...stranded.map((each) => this.#leaveBehind(care, each)),
      ]);
    // If a pod was just changed, the resource's status is left to the next reconcile, which that change triggers.
    if ([resume, suspend, replace, stranded].flat().length === 0) await this.#report(care, { own, takenOut });
  }

  async #report({ service, health, deployment }: Care, { own, takenOut }: Observation): Promise<void> {
    const replicas = deployment.spec.replicas ?? 1;
    const known = takenOut.map(({ pod }) => pod).filter(isTakenOut);
    for (const pod of findSurplus(known, replicas)) await deletePod(this.#options.api, pod);
    const status = describeHealth({
      pods: own,
      replicas,
      targets: own.map(({ pod }) => findTarget(pod, deployment, health)),
      takenOut: known.map(describeTakenOut),
      crashLoops: this.#crashLoops.observe(own.map(({ pod }) => pod)),
      lacksRight: this.#lacksRight,
    });
    await this.#writeStatus(service, status);
  }

  async #writeStatus(service: ResilientService, status: StatusPart): Promise<void> {
    const { message } = status.condition;
    const at = this.#options.clock.elapsed();
    if (message !== this.#reported.message) {
      if (at - this.#reported.at < STATUS_EVERY_MS) return;
      this.#reported = { message, at };
    }
    await this.#status.write(service, status);
  }

  /** Marks a silent pod as not ready. If the operator lacks the right to do so, the pod is taken out instead. */
  async #suspend(care: Care, silent: SilentPod<ObservedPod>): Promise<void> {
    const { reason } = silent.probe;
    const result = await this.#write(care, silent, { to: 'suspended', because: reason });
    if (result === 'forbidden') return this.#takeOut(care, silent);
    const now = this.#options.clock.elapsed();
    if (result === 'outdated' || now - this.#suspensionEventAt < SUSPENSION_EVENT_EVERY_MS) return;
    this.#suspensionEventAt = now;
    const message = `${silent.name} did not answer (${reason}) and is out of the traffic until it does`;
    await writeEvent(care.service, { type: 'Warning', reason: 'Suspended', message }, this.#options);
  }

  async #write(care: Care, observed: ObservedPod, change: Change): Promise<WriteResult> {
    if (observed.outdated) return 'outdated';
    const { logger } = this.#options;
    const result = await writeReadiness(observed.pod, change, this.#options);
    this.#lacksRight = result === 'forbidden';
    if (this.#lacksRight) logger.warn(MISSING_RIGHT);
    else this.#podsOf(care).expect(observed, result === 'written' ? change.to : observed.traffic);
    if (result === 'written') logger.info({ pod: observed.name }, change.to === 'serves' ? 'resumed' : 'suspended');
    return result;
  }

  async #takeOut(care: Care, { pod, name, probe: { reason } }: SilentPod<ObservedPod>): Promise<void> {
    const stays = await takeOut(pod, { ...this.#options, ...care, because: reason });
    const outcome = stays ? 'taken out' : 'deleted: no label can go without changing what NetworkPolicies let it do';
    await this.#tell(care, pod, `${name} did not answer (${reason}) and was ${outcome}`);
  }

  async #leaveBehind(care: Care, { pod, name, node }: ObservedPod): Promise<void> {
    const because = `nothing on ${node} answers`;
    await leaveBehind(pod, { ...this.#options, ...care, because });
    await this.#tell(care, pod, `${name} was never started and is replaced: ${because}`);
  }

  async #tell(care: Care, pod: ObservedPod['pod'], message: string): Promise<void> {
    this.#podsOf(care).take(pod);
    this.#options.logger.warn({ pod: pod.metadata.name }, message);
    await writeEvent(care.service, { type: 'Warning', reason: 'TakenOut', message }, this.#options);
  }

  /** Returns the tracked pods of the Deployment. Their probe history is discarded when the probe settings change. */
  #podsOf({ health, deployment }: Care): ObservedPods {
    const of = JSON.stringify([health, deployment.metadata.uid]);
    if (this.#pods?.of !== of) {
      this.#pods?.observed.close();
      this.#pods = { of, observed: new ObservedPods(deployment, health, this.#options) };
    }
    return this.#pods.observed;
  }
}
