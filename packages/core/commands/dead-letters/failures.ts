import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { unreadableTypeIn } from '@tradewind/messages/codec.ts';
import { DEFAULT_RETRY, type Delivery, type DeliveryOutcome, type Tasks } from '@tradewind/tasks/port.ts';
import { Gauge } from 'prom-client';
import type { TenantGate } from '../../tenants/runtime/gate.ts';
import { toDetail, type BacklogAttributes } from '../engine-events.ts';
import type { TurnDelivery } from '../runtime/backlog/turn.ts';
import { isSentOnce } from '../runtime/senders.ts';

/** A failure is kept from this attempt on, or once its message is this old. Most failures have passed before that. */
const FROM_ATTEMPT = 3;
const FROM_AGE_MS = 10_000;
/** The same error of a command is written at most this often. */
const AGAIN_AFTER_MS = 60_000;
const MAX_LABEL_LENGTH = 160;

/** The reason of a copy that gets no call, since its command can never succeed. */
export const FAILED_BEFORE = 'an earlier call has failed for good';

/** The last error of a command, with its time in epoch milliseconds. */
export interface Failure {
  error: string;
  at: number;
  /** The command's tenant as messages name it, or `.` for the first. The id of a reaction's command does not tell it. */
  tenant?: string;
  /** When the copy of the command was sent that has become a dead letter. */
  dead?: string | undefined;
}

type Failed = {
  delivery: Delivery;
  outcome: Exclude<DeliveryOutcome, { type: 'done' }>;
  lasts: boolean;
  isCanary: boolean;
};

export const failureLevels = new TypedLevels<Failure | undefined>('failure', undefined);

interface Options {
  store: EventStore;
  /** The service's command queues. */
  queues: string[];
  runtime: ServiceRuntime;
  gate: TenantGate | undefined;
  /** A canary makes no dead letters. */
  isCanary: boolean;
}

/**
 * Keeps the last error of a command that goes on failing in the event store, and that of each queue in a metric. A command has
 * one dead letter at most: the copies that its saga sends later get one try each.
 */
export class FailureRecorder {
  readonly #options: Options;
  readonly #lastByQueue = new Map<string, Failure>();

  constructor(options: Options) {
    this.#options = options;
    registerLastFailures(options.runtime.metrics, this.#lastByQueue);
  }

  watch(consume: Tasks['consume']): Tasks['consume'] {
    return (queue, options, handle) => {
      const watched = (delivery: Delivery) => handle(delivery).then((outcome) => this.#take(delivery, outcome));
      return consume(queue, options, this.#options.queues.includes(queue) ? watched : handle);
    };
  }

  #take(delivery: Delivery, outcome: DeliveryOutcome): Promise<DeliveryOutcome> | DeliveryOutcome {
    if (outcome.type === 'done' || (outcome.type === 'retry' && outcome.postponed)) return outcome;
    const { runtime, isCanary } = this.#options;
    const lasts = isLasting(delivery, outcome, runtime.clock.now());
    if (!lasts && isSentOnce(delivery.envelope.id)) return outcome;
    return this.#note({ delivery, outcome, lasts, isCanary }).then((isSurplus) =>
      isSurplus ? { type: 'done' } : outcome,
    );
  }

  /** @returns whether the failed copy is to be dropped. */
  async #note(failed: Failed): Promise<boolean> {
    const { store, runtime, gate } = this.#options;
    const { queue, envelope } = failed.delivery;
    if (gate) await gate.refresh();
    if (gate?.hides(envelope)) return false;
    const error = toDetail(failed.outcome.reason);
    const failure = { error, at: runtime.clock.now(), ...(gate && { tenant: envelope.tenant ?? '.' }) };
    if (failed.lasts) this.#lastByQueue.set(queue, failure);
    if (error.startsWith('store-')) return false;
    const isSurplus = await retryOnConflict(runtime, () => record(store, failed, failure)).catch((cause: unknown) =>
      runtime.logger.debug({ cause: errorMessage(cause) }, 'the last error of a command was not recorded'),
    );
    return isSurplus === true;
  }
}

/** Whether the queue makes a dead letter of a delivery with this outcome. Command queues have the default policy. */
function isFatal({ attempt }: Delivery, outcome: DeliveryOutcome): boolean {
  if (outcome.type !== 'retry') return outcome.type === 'dead';
  return !outcome.uncounted && attempt >= DEFAULT_RETRY.attempts;
}

function isLasting({ attempt, envelope }: Delivery, outcome: DeliveryOutcome, now: number): boolean {
  return outcome.type !== 'retry' || attempt >= FROM_ATTEMPT || now - Date.parse(envelope.time) >= FROM_AGE_MS;
}

/** @returns whether the failed copy is to be dropped, since another copy of its command is a dead letter. */
async function record(store: EventStore, failed: Failed, failure: Failure): Promise<boolean> {
  const { id, time } = failed.delivery.envelope;
  const { revision, data: last } = await failureLevels.read(store, id);
  const dead = deadCopyAfter(failed, last?.dead);
  const isKept = failed.lasts || dead !== undefined;
  const noted = chooseFailure(failure, last);
  if (dead !== last?.dead || (isKept && isNews(noted, last)))
    await failureLevels.write(store, revision, { ...noted, dead }, id);
  return dead !== undefined && dead !== time && !isSentOnce(id) && canBeDropped(failed);
}

/** A copy that got no call has no error of its own, so that of the last call stays. */
function chooseFailure(failure: Failure, last: Failure | undefined): Failure {
  return last && failure.error === FAILED_BEFORE ? last : failure;
}

function isNews({ error, at }: Failure, last: Failure | undefined): boolean {
  return last?.error !== error || Math.abs(at - last.at) >= AGAIN_AFTER_MS;
}

/** A copy that has only met an outage has not had its try. One that is set aside must stay, since only its redrive revives the command. */
function canBeDropped({ delivery, outcome }: Failed): boolean {
  if (outcome.reason.startsWith('command-set-aside:')) return false;
  return isFatal(delivery, outcome) || !/^[a-z-]+-unavailable:/.test(outcome.reason);
}

/** Returns the copy that is a dead letter after this failure. One that fails and lives on has been redriven. */
function deadCopyAfter({ delivery, outcome, isCanary }: Failed, before: string | undefined): string | undefined {
  const { id, time } = delivery.envelope;
  if (isSentOnce(id) && (isCanary || !letsStreamGoOn(delivery, outcome))) return undefined;
  if (isFatal(delivery, outcome)) return before ?? time;
  return before === time ? undefined : before;
}

/**
 * The next command of a stream waits only for this one, so this one must have waited for those before it. A command that is left to a
 * newer process has not ended.
 */
function letsStreamGoOn({ envelope, turn }: TurnDelivery, { reason }: Failed['outcome']): boolean {
  const { serial, follows } = envelope as BacklogAttributes;
  const isNext = follows === undefined || turn?.isNextOfStream === true;
  return serial === true && isNext && unreadableTypeIn(reason) === undefined;
}

function registerLastFailures(registry: ServiceRuntime['metrics'], lastByQueue: Map<string, Failure>): void {
  new Gauge({
    name: 'command_last_failure_timestamp_seconds',
    help: 'When a command of a queue last failed again in this process, with the first line of its error.',
    labelNames: ['queue', 'error'],
    registers: [registry],
    collect() {
      this.reset();
      for (const [queue, { error, at }] of lastByQueue)
        this.set({ queue, error: error.replace(/\n.*/s, '').slice(0, MAX_LABEL_LENGTH).toWellFormed() }, at / 1_000);
    },
  });
}
