import { isTakenOutOf } from '../health/taken-out.ts';
import type { Deployment, Pod } from '../kubernetes/objects.ts';
import { changePod, isPodOf } from '../kubernetes/pods.ts';
import { PodProbes } from '../probes/pod-probes.ts';
import { findTarget } from '../probes/target.ts';
import { writeEvent } from '../reconcile/events.ts';
import type { Reconciler, ReconcilerOptions } from '../reconcile/reconciler.ts';
import { StatusWriter } from '../reconcile/status-writer.ts';
import type { FailoverSpec } from '../resource/failover.ts';
import { API_GROUP, API_VERSION, KIND, type ResilientService } from '../resource/resilient-service.ts';
import { judgePods } from './candidates.ts';
import { answerRequest, chooseActive, type Choice, type Situation } from './choice.ts';
import { describeActive } from './failover-status.ts';
import { findObstacle } from './obstacle.ts';
import { RoleWriter, type Holder } from './role-writer.ts';
import { takeRequest } from './switch-over.ts';

interface Pair {
  service: ResilientService;
  failover: FailoverSpec;
  deployment: Deployment;
}

interface Tools {
  of: string;
  probes: PodProbes;
  writer: RoleWriter;
}

/** Number of probes that a pod gets before it counts as silent, so that one lost probe does no harm. */
const QUESTIONS = 4;

/** Reconciles `spec.failover`: keeps exactly one pod of the Deployment active, and fails over to a standby. */
export class FailoverReconciler implements Reconciler {
  readonly #name: string;
  readonly #options: ReconcilerOptions;
  readonly #status: StatusWriter;
  #tools: Tools | undefined;
  /** Why the user's last switch-over request was refused. It is reported until the active pod changes. */
  #refusal: string | undefined;

  constructor(name: string, options: ReconcilerOptions) {
    this.#name = name;
    this.#options = options;
    this.#status = new StatusWriter({ ...options, condition: 'Active' });
  }

  get isSettled(): boolean {
    return !this.#options.services.get(this.#name)?.spec.failover;
  }

  async reconcile(stopped: AbortSignal): Promise<void> {
    const { services, deployments } = this.#options;
    const service = services.get(this.#name);
    if (!service || service.metadata.deletionTimestamp !== undefined) return;
    const { failover } = service.spec;
    const deployment = deployments.get(service.spec.deployment);
    const obstacle = failover && findObstacle(service, { failover, deployment, services: services.values() });
    if (failover && deployment && !obstacle) return this.#reconcileRoles({ service, failover, deployment }, stopped);
    await this.close();
    await this.#status.write(service, obstacle && { condition: { status: 'False', ...obstacle } });
  }

  close(): Promise<void> {
    this.#tools?.probes.close();
    this.#tools = undefined;
    return Promise.resolve();
  }

  async #reconcileRoles(pair: Pair, stopped: AbortSignal): Promise<void> {
    const { service } = pair;
    const { probes, writer } = this.#toolsFor(pair);
    const pods = this.#podsOf(pair.deployment);
    const holder = await writer.holder(pods);
    // The operator that wrote `since` may have had a clock that runs ahead, so the difference can be negative.
    const activeForMs = Math.abs(this.#options.clock.now() - (holder?.since ?? 0));
    const { silentForMs } = pair.failover;
    const situation = { active: holder?.pod, activeForMs, silentForMs, pods: judgePods(pods, probes) };
    const choice = await this.#choose(service, situation);
    if (choice.state === 'moves' && !stopped.aborted) await this.#relieveStranger(situation.active, pair);
    const isNew = choice.state !== 'nobody' && (await writer.give(choice, pods, stopped));
    if (stopped.aborted) return;
    const active = await writer.holder(pods);
    if (isNew && active) await this.#announce(service, active);
    await this.#status.write(service, describeActive(choice, active, this.#refusal));
  }

  /**
   * Deactivates the formerly active pod if it belongs to another Deployment, as after the resource was edited to name a
   * different Deployment.
   */
  async #relieveStranger(name: string | undefined, { failover: { label }, deployment }: Pair): Promise<void> {
    const { api, pods } = this.#options;
    const pod = name === undefined ? undefined : pods.get(name);
    if (!pod || isOwn(pod, deployment)) return;
    await changePod(api, pod, { metadata: { uid: pod.metadata.uid, labels: { [label]: null } } });
  }

  /** Chooses the active pod. A user's switch-over request takes precedence if it can be granted. */
  async #choose(service: ResilientService, situation: Situation): Promise<Choice> {
    const wanted = await takeRequest(service, this.#options.api);
    const answer = wanted === undefined ? undefined : answerRequest(situation, wanted);
    if (answer?.state === 'moves') return answer;
    if (answer) {
      this.#refusal = answer.because;
      const message = `Not switched over to ${wanted}: ${answer.because}`;
      await writeEvent(service, { type: 'Warning', reason: 'NotSwitchedOver', message }, this.#options);
    }
    return chooseActive(situation);
  }

  async #announce(service: ResilientService, { pod, because }: Holder): Promise<void> {
    this.#refusal = undefined;
    this.#options.logger.info({ pod, because }, 'active now');
    await writeEvent(service, { reason: 'Activated', message: `${pod}, since ${because}` }, this.#options);
  }

  #podsOf(deployment: Deployment): Pod[] {
    return this.#options.pods.values().filter((pod) => isOwn(pod, deployment));
  }

  #toolsFor({ service, failover, deployment }: Pair): Tools {
    const { name, uid } = service.metadata;
    const { health } = service.spec;
    const of = JSON.stringify([uid, failover, health, deployment.metadata.uid]);
    if (this.#tools?.of === of) return this.#tools;
    this.#tools?.probes.close();
    const probes = new PodProbes({
      clock: this.#options.clock,
      pods: () => this.#podsOf(deployment),
      findTarget: (pod) => findTarget(pod, deployment, health),
      everyMs: failover.silentForMs / QUESTIONS,
      silentAfterMs: failover.silentForMs,
      refusedAfterMs: failover.silentForMs / 2,
      changed: this.#options.wake,
    });
    const writer = new RoleWriter({
      ...this.#options,
      owner: { apiVersion: `${API_GROUP}/${API_VERSION}`, kind: KIND, name, uid },
      label: failover.label,
      isOwn: (pod) => isOwn(pod, deployment),
    });
    this.#tools = { of, probes, writer };
    return this.#tools;
  }
}

/**
 * Whether a pod belongs to the Deployment. A pod that the health check has detached from it counts too, since it may
 * still be active.
 */
function isOwn(pod: Pod, deployment: Deployment): boolean {
  return isPodOf(pod, deployment) || isTakenOutOf(pod, deployment);
}
