import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Deployment } from '../kubernetes/objects.ts';
import { findOverride, nextContest, QUIET_MS, type Contest, type Override } from '../plan/contested-replicas.ts';
import type { Condition, ResilientService } from '../resource/resilient-service.ts';
import { writeEvent } from './events.ts';
import type { ReconcilerOptions } from './reconciler.ts';
import { StatusWriter } from './status-writer.ts';

const CONDITION = 'ReplicasContested';

/**
 * Detects when another writer sets the replicas of a scaled Deployment, and reports it in the condition
 * `ReplicasContested`.
 */
export class ContestReporter {
  readonly #options: ReconcilerOptions;
  readonly #status: StatusWriter;
  #expected: { uid: string; replicas: number } | undefined;
  /** Whether the replicas are contested; undefined until the resource is first reconciled. */
  #contest: Contest | undefined;
  /** Whether an Event has been written about the current conflict with another writer of the replicas. */
  #isReported = false;

  constructor(options: ReconcilerOptions) {
    this.#options = options;
    this.#status = new StatusWriter({ ...options, condition: CONDITION });
  }

  get isContested(): boolean {
    return this.#contest?.state === 'contested';
  }

  /** Notes the size that the operator has set or accepted. */
  expect({ metadata: { uid } }: Deployment, replicas: number): void {
    this.#expected = { uid, replicas };
  }

  /** Forgets the expected size. While the operator does not scale a Deployment, anybody may set its replicas. */
  forget(): void {
    this.#expected = undefined;
  }

  /**
   * Checks for an override. Call it before scaling: that makes the operator the field manager, and the other writer's
   * name is lost.
   */
  async observe(service: ResilientService, deployment: Deployment, size: number): Promise<void> {
    const expected = this.#expected;
    if (!expected || expected.uid !== deployment.metadata.uid || expected.replicas === size) return;
    const override = await this.#readOverride(deployment, expected.replicas);
    if (!override) return;
    this.expect(deployment, override.to);
    this.#advance(service, override);
  }

  /**
   * Writes the condition `ReplicasContested`. It appears when another writer first competes for the replicas, and turns
   * `False` when that has stopped.
   * @throws when the API server refuses or does not answer
   */
  async report(service: ResilientService): Promise<void> {
    const contest = this.#advance(service, undefined);
    const written = conditionOf(service);
    if (contest.state === 'contested') {
      const { message } = contest;
      const isNew = !this.#isReported;
      await this.#status.write(service, { condition: { status: 'True', reason: 'SetByOthers', message } });
      this.#isReported = true;
      if (isNew) await writeEvent(service, { type: 'Warning', reason: CONDITION, message }, this.#options);
    } else if (written || this.#isReported) {
      const message = `Nobody else has competed for spec.replicas of the Deployment for ${QUIET_MS / 60_000} minutes.`;
      await this.#status.write(service, { condition: { status: 'False', reason: 'SetByOperator', message } });
      this.#isReported = false;
    }
  }

  /** Removes the condition from a resource that has no signals. */
  withdraw(service: ResilientService): Promise<void> {
    this.forget();
    this.#contest = { state: 'none' };
    this.#isReported = false;
    return this.#status.write(service, undefined);
  }

  #advance(service: ResilientService, override: Override | undefined): Contest {
    const now = this.#options.clock.elapsed();
    const written = conditionOf(service);
    // If an earlier leader reported the replicas as contested, they stay so until this leader has seen no other writer
    // for `QUIET_MS`.
    if (!this.#contest && written?.status === 'True') {
      this.#contest = { state: 'contested', at: now, message: written.message };
      this.#isReported = true;
    }
    return (this.#contest = nextContest(this.#contest ?? { state: 'none' }, override, now));
  }

  /**
   * Reads the live Deployment, since the watch cache may be stale and has no managed fields. A failure here must not
   * hold up scaling.
   */
  async #readOverride({ metadata: { name } }: Deployment, expected: number): Promise<Override | undefined> {
    const { api, namespace, logger } = this.#options;
    try {
      return findOverride((await api.apps.readNamespacedDeployment({ namespace, name })) as Deployment, expected);
    } catch (error) {
      logger.warn({ deployment: name, reason: errorMessage(error) }, 'cannot tell who set the replicas');
      return undefined;
    }
  }
}

function conditionOf({ status }: ResilientService): Condition | undefined {
  return status?.conditions?.find(({ type }) => type === CONDITION);
}
