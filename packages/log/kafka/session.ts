import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { Signal } from '../group/signal.ts';
import { HEARTBEAT_CHANNEL, type KafkaCluster } from './cluster.ts';
import type { KafkaErrorCode } from './error-codes.ts';
import { toLogError, requireSuccess } from './failure.ts';
import type { SharedFetcher } from './fetching/shared-fetcher.ts';
import type { MemberIdentity } from './broker-connection.ts';

/** The dependencies and settings that all group members of one log share. */
export interface KafkaGroupRuntime {
  cluster: KafkaCluster;
  /** The fetchers for topics of envelopes, and for the topics of other producers. */
  fetchers: Record<'own' | 'foreign', SharedFetcher>;
  clock: Clock;
  logger?: Logger;
  /** A member without a heartbeat for this long loses its partitions. */
  sessionMs: number;
  /** How long a running batch may delay the move of its partition to another member. */
  rebalanceMs: number;
}

type SessionRuntime = Omit<KafkaGroupRuntime, 'fetchers'>;

const MAX_HEARTBEAT_INTERVAL_MS = 1_000;
const LEAVE_RETRY_DELAY_MS = 250;
/** The most attempts to leave a group, since its coordinator may have moved. */
const MAX_LEAVE_ATTEMPTS = 3;

/** The error codes that mean that the group has removed this member, or has moved on to another generation. */
export const MEMBERSHIP_LOST_CODES: ReadonlySet<KafkaErrorCode> = new Set<KafkaErrorCode>([
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
]);

/** A member's session with the group's coordinator: its id and generation, its heartbeats, and how long its assignment is valid. */
export class GroupSession {
  readonly #runtime: SessionRuntime;
  readonly #onResponse: (error: KafkaErrorCode) => void;
  readonly #heartbeatDue: Signal;
  #identity: MemberIdentity;
  #leasedUntil = 0;
  #stopped = false;

  /**
   * @param onResponse called with the error code of each coordinator response for the current member id and generation.
   */
  constructor(runtime: SessionRuntime, group: string, onResponse: (error: KafkaErrorCode) => void) {
    this.#runtime = runtime;
    this.#onResponse = onResponse;
    this.#heartbeatDue = new Signal(runtime.clock);
    this.#identity = { group, member: '', generation: -1 };
  }

  /**
   * The member's id and generation. Without an id it has not joined; with an id but no generation, it has yet to join
   * by that id.
   */
  get identity(): Readonly<MemberIdentity> {
    return this.#identity;
  }

  isCurrent({ member, generation }: MemberIdentity): boolean {
    return member === this.#identity.member && generation === this.#identity.generation;
  }

  get hasValidLease(): boolean {
    return this.#runtime.clock.elapsed() < this.#leasedUntil;
  }

  setIdentity(member: string, generation = -1): void {
    this.#identity = { group: this.#identity.group, member, generation };
  }

  /** Starts the member's lease on its assignment for this generation, counted from when it was requested (`sent`). */
  startLease(sent: number): void {
    this.#leasedUntil = sent + this.#runtime.sessionMs;
  }

  /** Forgets the member's identity after the group has removed it. */
  reset(): void {
    this.setIdentity('');
    this.#leasedUntil = 0;
  }

  /** Passes a response to `onResponse`, unless the member's id or generation has changed since the request. */
  handleResponse(asked: MemberIdentity, error: KafkaErrorCode): void {
    if (this.isCurrent(asked)) this.#onResponse(error);
  }

  /** Sends heartbeats until it is stopped. */
  async runHeartbeats(): Promise<void> {
    const { sessionMs, logger } = this.#runtime;
    let failures = 0;
    while (!this.#stopped) {
      await this.#heartbeatDue.wait(Math.min(sessionMs / 3, MAX_HEARTBEAT_INTERVAL_MS));
      if (this.#stopped) return;
      try {
        await this.#beat();
        failures = 0;
      } catch (error) {
        failures += 1;
        if (failures === 1)
          logger?.warn(
            { err: toLogError(error), group: this.#identity.group, member: this.#identity.member },
            'heartbeat failed',
          );
      }
    }
  }

  async #beat(): Promise<void> {
    const { cluster, clock, sessionMs } = this.#runtime;
    const [asked, sent] = [this.#identity, clock.elapsed()];
    if (asked.member === '' || asked.generation < 0) return;
    const { error } = await cluster.callCoordinator(asked.group, (connection) => connection.heartbeat(asked), {
      channel: HEARTBEAT_CHANNEL,
      withinMs: Math.max(sessionMs / 2, 500),
    });
    const alive = error === 'NONE' || error === 'REBALANCE_IN_PROGRESS';
    if (alive && this.isCurrent(asked)) this.#leasedUntil = Math.max(this.#leasedUntil, sent + sessionMs);
    this.handleResponse(asked, error);
  }

  stop(): void {
    this.#stopped = true;
    this.#heartbeatDue.raise();
  }

  /** Leaves the group explicitly, so that it need not wait for the session timeout. */
  async leave(): Promise<void> {
    const { cluster, clock, logger } = this.#runtime;
    const asked = this.#identity;
    const { group, member } = asked;
    try {
      for (let tries = 1; member !== ''; tries += 1, await clock.sleep(LEAVE_RETRY_DELAY_MS)) {
        const answer = await cluster.callCoordinator(group, (connection) => connection.leave(asked));
        if (answer.error === 'NONE' || MEMBERSHIP_LOST_CODES.has(answer.error)) return;
        cluster.forgetCoordinator(group);
        if (tries === MAX_LEAVE_ATTEMPTS) requireSuccess(answer, `group ${group}`);
      }
    } catch (error) {
      logger?.warn({ err: toLogError(error), group, member }, 'could not leave the group: its session will time out');
    }
  }
}
