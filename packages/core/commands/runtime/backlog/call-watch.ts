import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { DeliveryOutcome } from '@tradewind/tasks/port.ts';
import { retryAfterError } from '@tradewind/tasks/settlement.ts';
import { FAILURES_IN_ROW, FailureStreak } from './failure-streak.ts';
import type { Holder } from './holder.ts';
import { waitsForOf } from './rows.ts';
import { probingOf, type WorkerState } from './state.ts';
import type { Retry, Turn } from './turn.ts';

interface Call extends Pick<Turn, 'isFirst' | 'holdsOthers' | 'waitedForEarlierMs'> {
  id: string;
  /** Returns the stored form of the command's key. */
  key(): string;
}

/** Learns from the calls of one worker what its provider can take, and tells the other processes. */
export class CallWatch {
  readonly #worker: string;
  readonly #holder: Holder;
  readonly #logger: ServiceRuntime['logger'];
  readonly #streak = new FailureStreak();
  #wasProbing = false;

  constructor(worker: string, holder: Holder, { logger }: ServiceRuntime) {
    this.#worker = worker;
    this.#holder = holder;
    this.#logger = logger;
  }

  /** Handles a delivery in a new turn. Its outcome never rejects, and `abort` tells its call that the row is lost. */
  run(type: Turn['type'], call: Call, handle: (turn: Turn) => Promise<DeliveryOutcome>) {
    let hasBegun = false;
    let onLost: (() => void) | undefined;
    const abort = () => onLost?.();
    const begin: Turn['begin'] = (given) => {
      hasBegun = true;
      onLost = given;
      if (type === 'claimed') this.#holder.noteBegin(call.id, call.key());
    };
    const { lease, state } = this.#holder;
    const claim = type === 'claimed' ? lease.find(call.id) : undefined;
    const turn: Turn = {
      type,
      isFirst: call.isFirst,
      holdsOthers: call.holdsOthers,
      waitedForEarlierMs: call.waitedForEarlierMs,
      liftedAt: state?.liftedAt,
      fencingToken: claim?.fencingToken,
      hasLease: () => lease.covers(call.id),
      begin,
    };
    if (claim) claim.onLost = abort;
    const learn = (outcome: DeliveryOutcome) => {
      if (hasBegun && outcome.type === 'done') this.#noteSuccess();
      if (hasBegun && outcome.type === 'retry') this.#noteFailure(call, outcome);
      return outcome;
    };
    return {
      turn,
      abort,
      outcome: Promise.try(handle, turn).then(learn, (error: unknown) => learn(retryAfterError(error))),
    };
  }

  /** Forgets the failures once another process has ended the probing. */
  review(): void {
    const { state = {}, now } = this.#holder;
    const isProbing = Boolean(probingOf(state, now));
    if (this.#wasProbing && !isProbing) this.#streak.end();
    this.#wasProbing = isProbing;
  }

  #noteSuccess(): void {
    const worker = this.#worker;
    this.#streak.end();
    if (!this.#holder.state?.probing) return;
    this.#holder.changeState({ probing: null });
    this.#logger.info({ worker }, `a call of the worker ${worker} has succeeded, so its commands go on`);
  }

  #noteFailure(call: Call, outcome: Retry): void {
    const [holder, worker] = [this.#holder, this.#worker];
    const { state = {}, now } = holder;
    this.#holdBack(call, outcome);
    const change = waitsForOf(outcome) === 'retry' && this.#streak.add(call, state, now);
    if (!change) return;
    holder.changeState(change);
    const text = `the worker ${worker} has failed for ${FAILURES_IN_ROW} commands in a row: until a call succeeds, it repeats only one call at a time`;
    this.#logger[change.probing?.isOutage ? 'warn' : 'info']({ code: 'worker-probing', worker }, text);
  }

  /** Lets the call's key or the whole worker wait, if the provider has asked for that. */
  #holdBack(call: Call, { holds, delayMs = 0, holdsMs: forMs = delayMs }: Retry): void {
    const { state = {}, now } = this.#holder;
    if (holds === 'key') this.#holdKey(call.key(), forMs, state);
    if (holds !== 'worker') return;
    const { since, until } = state.held && state.held.until > now ? state.held : { since: now, until: now };
    this.#holder.changeState({ held: { since, until: Math.max(until, now + forMs) } });
  }

  #holdKey(key: string, forMs: number, { keyHeldUntil = 0 }: WorkerState): void {
    this.#holder.steps.keep({ hold: [{ key, forMs }] });
    this.#holder.changeState({ keyHeldUntil: Math.max(keyHeldUntil, this.#holder.now + forMs) });
  }
}
