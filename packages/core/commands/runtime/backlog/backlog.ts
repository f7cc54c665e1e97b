import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { FREE_LANE, type Backlogs, type ClaimedRow, type NewRow } from '@tradewind/event-store/backlog.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { isStorableText } from '@tradewind/messages/storable-text.ts';
import type { Consumer, Delivery, DeliveryOutcome, Task, Tasks } from '@tradewind/tasks/port.ts';
import { attemptsOf, retryAfterError } from '@tradewind/tasks/settlement.ts';
import type { AllBounds } from '../../../workers/limits.ts';
import type { BacklogAttributes } from '../../engine-events.ts';
import { isNotice } from '../../withdrawal.ts';
import { CallWatch } from './call-watch.ts';
import { Holder } from './holder.ts';
import { noteMixedKeys, rekey } from './rekey.ts';
import { keyOf, mayBeOvertaken, notesOf, retryIfUnreadable, toNewRow, waitForTurn, type Notes } from './rows.ts';
import { findFirstWait, settleRow, type RowOwner } from './settle-row.ts';
import { CallSlots } from './slots.ts';
import { isClosed } from './state.ts';
import { StreamEntrance } from './stream-entrance.ts';
import type { Place, PlacedTask, Retry, Turn, TurnDelivery } from './turn.ts';

// This file is the way of a command through its backlog, from top to bottom. The README beside it has the outline.

/** A call that still runs at this age gets a row, since a broker takes back a delivery that seems to hang. */
const LONG_CALL_MS = 60_000;
/** Consumers compete for a queue, so a command that names no predecessor waits this long for one that another process has taken. */
const OVERTAKES_BY_MS = 250;
const POLL_MS = 1_000;
/** A longer id would not fit into an index. */
const MAX_ID_LENGTH = 512;
const DONE = { type: 'done' } as const;

type Handle = (delivery: TurnDelivery) => Promise<DeliveryOutcome>;

/** What a worker declares about the commands that wait for it. */
export interface Policy {
  limits?: AllBounds | undefined;
  /** Finds the place of a command. A worker that has this gets each command through a row. */
  place?: ((data: unknown, envelope: Pick<Envelope, 'tenant'> & { undoes?: string }) => Place) | undefined;
  /** A digest of the way in which `place` finds keys. */
  keying?: string | undefined;
}

export interface BacklogPorts {
  store: Backlogs;
  tasks: Pick<Tasks, 'addDeadLetter'>;
  runtime: ServiceRuntime;
  /** Whether the process leaves its failures to the other replicas. */
  isCanary: boolean;
  /** Is called before the message of a command that has got a row is acknowledged. */
  onKept: ((task: Task) => Promise<void>) | undefined;
}

/** Keeps the commands of one queue that cannot run now, or run for long, and hands them to the queue's handler in their turn. */
export class Backlog {
  readonly policy: Policy;
  readonly #queue: string;
  readonly #ports: BacklogPorts;
  readonly #holder: Holder;
  readonly #owner: RowOwner;
  readonly #calls: CallWatch;
  readonly #running = new Set<Promise<unknown>>();
  #slots: CallSlots | undefined;
  #hasCheckedKeys = false;

  constructor(queue: string, policy: Policy, ports: BacklogPorts) {
    this.policy = policy;
    this.#queue = queue;
    this.#ports = ports;
    const { limits = {}, keying, place } = policy;
    this.#holder = new Holder({ queue, limits, keying, drawsTokens: place !== undefined, ...ports });
    this.#owner = {
      queue,
      holder: this.#holder,
      hasPlaces: place !== undefined,
      hasKeys: limits.each !== undefined,
      keying,
      ...ports,
    };
    this.#calls = new CallWatch(queue, this.#holder, ports.runtime);
  }

  /** Whether a new command would be called at once, without a row. */
  get isOpen(): boolean {
    return this.#takesDirect && this.#slots?.isFree === true;
  }

  /** The number of rows, as of the last step. */
  get size(): number {
    return this.#holder.size;
  }

  /** Adds commands that have not come through the queue. @throws as `stepBacklog` */
  add(tasks: PlacedTask[]): Promise<void> {
    const wait = (place?: Place) => waitForTurn(notesOf({ attempt: 1 }, place));
    const rows = tasks.map(({ place, ...task }) => toNewRow(task, place, wait(place)));
    const isMixed = !this.#hasCheckedKeys || noteMixedKeys(this.#holder, this.policy.keying);
    return this.#holder.steps.add(rows.map((row) => (isMixed && row.inOrder ? { ...row, isSerial: true } : row)));
  }

  /** Has the row of a command handled at once, if it has one, since its receipt has changed. */
  recheck(commandId: string): void {
    this.#holder.steps.change({ recheck: [commandId] });
  }

  /** Reads the backlog again without waiting for the scheduler. */
  refresh(): void {
    void this.#holder.steps.wake();
  }

  /** @param consumeMessages consumes the queue, whose messages may be called without a row */
  async consume(consumeMessages: Tasks['consume'], options: { prefetch: number }, handle: Handle): Promise<Consumer> {
    const holder = this.#holder;
    const { store, runtime } = this.#ports;
    const name = this.#queue;
    const slots = (this.#slots = new CallSlots(options.prefetch, holder, runtime.clock));
    const stopping = new AbortController();
    holder.claimFor({
      slots: options.prefetch,
      get freeSlots() {
        return slots.free;
      },
      start: (row) => this.#track(this.#runRow(row, slots, handle)),
      stepped: () => {
        this.#checkKeysOnce(stopping.signal);
        this.#calls.review();
        slots.admitWaiting();
      },
    });
    // The scheduler wakes this job when another process has changed the backlog.
    const run = () => (holder.hasJustStepped ? Promise.resolve() : holder.steps.wake());
    const job = startJob(runtime.clock, { kind: 'backlog', name, everyMs: POLL_MS, run, onError: () => undefined });
    const stop = async (consumer?: Consumer) => {
      holder.claimFor(undefined);
      this.#slots = undefined;
      job.cancel();
      stopping.abort();
      slots.close();
      await consumer?.stop();
      await Promise.all(this.#running);
      await holder.leave();
    };
    const isEmpty = () => holder.state !== undefined && holder.size === 0;
    const entrance = new StreamEntrance({ queue: name, store, clock: runtime.clock, isEmpty });
    const receive = (delivery: Delivery) =>
      entrance.admit(delivery, (isClear) => this.#receive(delivery, isClear, slots, handle));
    const consumer = await consumeMessages(name, options, receive).catch((error: unknown) =>
      stop().then(() => Promise.reject(error)),
    );
    return { stop: () => stop(consumer) };
  }

  /** The release that has started last decides the keys. A canary may be taken back, so it decides nothing. */
  #checkKeysOnce(signal: AbortSignal): void {
    const { holder, keying, runtime, isCanary } = this.#owner;
    const { store } = this.#ports;
    if (this.#hasCheckedKeys || !holder.state) return;
    this.#hasCheckedKeys = true;
    const isUnfinished = keying !== holder.state.keying || holder.state.rekeyingUntil !== undefined;
    if (isUnfinished && !isCanary)
      this.#track(rekey({ queue: this.#queue, keying, holder, store, clock: runtime.clock, signal }));
  }

  get #takesDirect(): boolean {
    const { state, now } = this.#holder;
    return !this.policy.place && state !== undefined && !isClosed(state, now) && (state.keyHeldUntil ?? 0) <= now;
  }

  /** 1. A message comes. Its command is called at once if nothing holds it back, and no row is due before it. */
  async #receive(delivery: Delivery, isClear: boolean, slots: CallSlots, handle: Handle): Promise<DeliveryOutcome> {
    if (isNotice(delivery.envelope)) return handle(delivery);
    if (!this.#holder.state) await this.#holder.firstStep;
    const mayPass = isClear && this.#takesDirect && !isKeptAnyway(delivery.envelope);
    if (mayPass && (slots.takeIfFree() || (await slots.wait()))) return this.#runDirect(delivery, slots, handle);
    const turn: Turn = { type: 'none', isFirst: false, hasLease: () => false, begin: () => undefined };
    return this.#keep(delivery, turn, await Promise.try(handle, { ...delivery, turn }).catch(retryAfterError));
  }

  /** 2. A direct call writes nothing here, unless it fails or takes long. */
  #runDirect(delivery: Delivery, slots: CallSlots, handle: Handle): Promise<DeliveryOutcome> {
    const { envelope, attempt, retriedUncounted } = delivery;
    const call = {
      id: envelope.id,
      key: () => keyOf(envelope, undefined),
      isFirst: attempt === 1 && !retriedUncounted,
    };
    const { turn, abort, outcome } = this.#calls.run('direct', call, (given) => handle({ ...delivery, turn: given }));
    const { promise, resolve } = Promise.withResolvers<DeliveryOutcome>();
    let adopting: Promise<boolean> | undefined;
    const cancel = this.#ports.runtime.clock.after(LONG_CALL_MS, () => {
      adopting = this.#adopt(delivery, abort, outcome).then((isAdopted) => {
        if (isAdopted) resolve(DONE);
        return isAdopted;
      });
    });
    const end = async (ended: DeliveryOutcome) => {
      cancel();
      slots.give();
      if (adopting && (await adopting))
        await settleRow(this.#owner, { delivery, outcome: ended, notes: notesOf(delivery), turn });
      else resolve(ended.type === 'done' ? ended : this.#keep(delivery, turn, ended));
    };
    this.#track(outcome.then(end));
    return promise;
  }

  /**
   * 3. A command that must wait gets a row, and its message is acknowledged. Its queue keeps it while the database is
   * away, and when the process stops, since the operator may be scaling the service to zero.
   */
  async #keep(delivery: Delivery, { place }: Turn, given: DeliveryOutcome): Promise<DeliveryOutcome> {
    const outcome = retryIfUnreadable(given, delivery.envelope);
    if (outcome.type === 'done' || outcome.reason.startsWith('store-')) return outcome;
    const wait = findFirstWait(this.#owner, delivery, place, outcome);
    if (!wait) return outcome;
    const row = toNewRow(delivery, place, wait);
    if (!isStorableText(row.id) || row.id.length > MAX_ID_LENGTH)
      return { type: 'dead', reason: `its id cannot be stored: ${outcome.reason}` };
    if (mayBeOvertaken(row)) row.waitMs = Math.max(row.waitMs, OVERTAKES_BY_MS);
    return this.#slots && (await this.#store(row)) ? DONE : forQueue(outcome);
  }

  /** The row of a long call stands in for its message, and is held by this process from the start. @returns false if the call ends first */
  async #adopt(delivery: Delivery, onLost: () => void, call: Promise<unknown>): Promise<boolean> {
    const row = toNewRow(delivery, undefined, waitForTurn(notesOf(delivery)));
    const ended = new AbortController();
    void call.then(() => ended.abort());
    this.#holder.lease.take(row.id, { onLost });
    for (; !ended.signal.aborted; await this.#ports.runtime.clock.sleep(LONG_CALL_MS, ended.signal))
      if (await this.#store({ ...row, isHeld: true })) return true;
    this.#holder.settle(row.id, { remove: [row.id] });
    return false;
  }

  async #store(row: NewRow): Promise<boolean> {
    try {
      await this.#holder.steps.add([row]);
      await this.#ports.onKept?.(row.task);
      return true;
    } catch {
      return false;
    }
  }

  /** 4. The holder has claimed a row. It is delivered like a message, unless it only waits for the broker to take its dead letter. */
  async #runRow(row: ClaimedRow, slots: CallSlots, handle: Handle): Promise<void> {
    const { id, task, redelivered, lane, waitsFor } = row;
    const notes = row.notes as Notes;
    const delivery = { ...task, queue: this.#queue, redelivered, ...attemptsOf(notes) };
    const type = lane !== FREE_LANE ? 'claimed' : waitsFor === 'replaced' ? waitsFor : 'recheck';
    const call = {
      id,
      key: () => row.key,
      isFirst: notes.retries === 0 && !(task.envelope as Envelope & BacklogAttributes).resent,
      holdsOthers: row.holdsOthers,
      waitedForEarlierMs: notes.waitedForEarlierMs,
    };
    slots.take();
    const { dead } = notes;
    const called = this.#calls.run(type, call, (turn) =>
      dead ? Promise.resolve({ type: 'dead', ...dead }) : handle({ ...delivery, turn }),
    );
    const outcome = await called.outcome;
    slots.give();
    // 5. The row is deleted, waits again, or becomes a dead letter.
    await settleRow(this.#owner, { delivery, outcome, notes, turn: called.turn, row });
  }

  #track(work: Promise<unknown>): void {
    const tracked = work.finally(() => this.#running.delete(tracked));
    this.#running.add(tracked);
  }
}

function isKeptAnyway({ resent, series }: Envelope & BacklogAttributes): boolean {
  return resent === true || series !== undefined;
}

/** A queue would repeat a retry without a delay at once, so that gets the queue's own delay. */
function forQueue(outcome: DeliveryOutcome): DeliveryOutcome {
  if (outcome.type !== 'retry') return outcome;
  const { delayMs, ...undelayed }: Retry = outcome;
  return delayMs ? outcome : undelayed;
}
