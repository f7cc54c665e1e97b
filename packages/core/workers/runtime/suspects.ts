import { messageFields } from '@tradewind/chassis/log-fields.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { OutcomeError } from '@tradewind/tasks/command-handler.ts';
import { Counter } from 'prom-client';
import { waitFor } from '../../commands/runtime/backlog/turn.ts';
import {
  afterRedrive,
  classifyCopy,
  explainSettingAside,
  hasHungTooOften,
  judge,
  mayBeSuspect,
  SET_ASIDE,
  without,
  type Deaths,
} from '../../commands/runtime/deaths.ts';
import type { ReceiptStore, StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import type { Receipt } from '../../commands/runtime/receipt.ts';
import type { PartContext } from '../../parts/part.ts';
import type { CallGate } from '../../parts/runtime/call-gate.ts';
import type { Call } from './call.ts';
import type { WorkerCalls } from './calls.ts';
import { Trial } from './trial.ts';

/** A suspect asks this often whether the trial of another has ended. */
const NEXT_TRIAL_MS = 2_000;
/** A command that cannot begin now waits for a time between these two. */
const POSTPONED_MS = { shortest: 250, longest: 5_000 };
/** A record that the database did not take is tried again at this interval, since it would count as a death. */
const RECORD_AGAIN_MS = 2_000;

/** What `Suspects` holds for one delivery. */
export interface Watch {
  readonly call: Call;
  /** Set for a suspect: how long it may keep other suspects out, and whether all other calls too. */
  alone?: { forMs: number; stopsOthers: boolean } | undefined;
  /** Takes an ordinary call off the count of the gate. */
  uncount?: () => void;
  trial?: Trial;
  /** Whether the receipt has a record of this call besides `runners`. */
  isRecorded?: boolean;
  /** Whether the worker's code was called. */
  wasCalled?: boolean;
}

/**
 * Keeps one command from killing process after process. It lets a suspect run alone, records that in the receipt, and sets
 * the command aside when deaths.ts says so. A command without a death costs no statement here.
 */
export class Suspects {
  readonly #context: PartContext;
  readonly #receipts: ReceiptStore;
  readonly #calls: WorkerCalls;
  readonly #gate: CallGate;
  readonly #trials = new Set<Trial>();
  readonly #setAside: Counter<'queue'>;
  #startedAt = 0;
  #isStopping = false;

  constructor(context: PartContext, receipts: ReceiptStore, calls: WorkerCalls) {
    this.#context = context;
    this.#receipts = receipts;
    this.#calls = calls;
    this.#gate = calls.gate;
    this.#setAside = new Counter({
      name: 'commands_set_aside_total',
      help: 'Commands that became dead letters because processes died while they ran alone.',
      labelNames: ['queue'],
      registers: [context.runtime.metrics],
    });
  }

  start(queues: string[]): void {
    this.#startedAt = this.#context.runtime.clock.elapsed();
    this.#isStopping = false;
    for (const queue of queues) this.#setAside.inc({ queue }, 0);
  }

  /** Ends the trials, since a process that is told to stop may be killed for taking too long. */
  stop(): void {
    this.#isStopping = true;
    for (const trial of this.#trials) trial.end();
  }

  /**
   * Judges a command by its receipt, before it waits for anything else.
   * @returns the receipt as it is stored now; undefined if another message is the command's dead letter
   * @throws OutcomeError that postpones the message, or makes it the dead letter
   */
  screen(watch: Watch, found: StoredReceipt): Promise<StoredReceipt | undefined> | StoredReceipt | undefined {
    const { call } = watch;
    const { deaths, runners } = found.receipt;
    watch.alone = undefined;
    if (!deaths && !this.#calls.hasOtherRunner(runners)) return found;
    if (!deaths?.setAside) return this.#judge(watch, found);
    const copy = classifyCopy(deaths.setAside, call.copy);
    if (copy === 'other') return undefined;
    if (copy === 'unsettled') throw deadLetter(call, deaths);
    const redriven = afterRedrive(deaths, this.#calls.process);
    return this.#save(call, found, redriven).then((stored) => this.#judge(watch, stored));
  }

  /**
   * Lets a call begin: a suspect's when the other calls have ended, and any other unless a suspect runs.
   * @returns the receipt as it is stored now
   * @throws OutcomeError that postpones the message
   */
  admit(watch: Watch, stored: StoredReceipt): Promise<StoredReceipt> | StoredReceipt {
    if (watch.alone)
      return this.#isolate(watch, watch.alone).then((isAlone) => this.#recordBegin(watch, stored, isAlone));
    this.#count(watch);
    return this.#recordBegin(watch, stored, false);
  }

  #recordBegin(watch: Watch, stored: StoredReceipt, isAlone: boolean): Promise<StoredReceipt> | StoredReceipt {
    const { call } = watch;
    const { compensation, copy } = call;
    const { deaths } = stored.receipt;
    const isUndoInDoubt = compensation !== undefined && (copy.redelivered || deaths !== undefined);
    if (!isAlone && !isUndoInDoubt) return stored;
    const own = { [this.#calls.process]: this.#context.runtime.clock.now() };
    watch.isRecorded = true;
    return this.#save(call, stored, {
      ...deaths,
      ...(isAlone && { alone: { ...deaths?.alone, ...own } }),
      ...(isUndoInDoubt && { undoing: { ...deaths?.undoing, ...own } }),
    });
  }

  /** Ends the watch when a delivery has been handled. A call runs on only if its process stops, which is no death. */
  release(watch: Watch): Promise<void> | undefined {
    const { call, trial } = watch;
    const { causationid } = call.lineage;
    watch.uncount?.();
    if (watch.wasCalled && this.#calls.isRunning(causationid)) {
      const isHung = this.#calls.isHung(causationid);
      return this.#amend(call, ({ deaths }) => this.#excuseSelf(deaths, isHung)).then(() => trial?.end());
    }
    return watch.isRecorded || trial ? this.#recordEnd(watch).then(() => trial?.end()) : undefined;
  }

  /** @returns the receipt that it was given */
  async #judge(watch: Watch, stored: StoredReceipt): Promise<StoredReceipt> {
    const { call } = watch;
    const { clock } = this.#context.runtime;
    const { process } = this.#calls;
    const { deaths = {}, runners } = stored.receipt;
    const begins = (call.compensation ? deaths.undoing : runners) ?? {};
    if (hasHungTooOften(deaths)) return this.#setCommandAside(call, stored);
    if (this.#context.sharedProcess?.isDebugged || !mayBeSuspect(begins, deaths, process)) return stored;
    const busy = await this.#calls.listBusyProcesses();
    const livedMs = clock.elapsed() - this.#startedAt;
    await this.#obey(judge(begins, deaths, { process, now: clock.now(), livedMs, busy }), watch, stored);
    return stored;
  }

  async #obey(verdict: ReturnType<typeof judge>, watch: Watch, stored: StoredReceipt): Promise<void> {
    if (verdict.type === 'wait') throw this.#postponed(verdict.ms);
    if (verdict.type === 'run-alone') watch.alone = verdict;
    if (verdict.type === 'set-aside') await this.#setCommandAside(watch.call, stored);
  }

  async #setCommandAside(call: Call, stored: StoredReceipt): Promise<never> {
    const { deaths } = stored.receipt;
    const { id, time } = call.copy;
    await this.#save(call, stored, { ...deaths, setAside: { id, time } });
    this.#setAside.inc({ queue: call.copy.queue });
    this.#log('error', SET_ASIDE, call, explainSettingAside(call.lineage.causationid, deaths));
    throw deadLetter(call, deaths);
  }

  #count(watch: Watch): void {
    if (!watch.uncount && !watch.trial && this.#gate.closedAt !== undefined) throw this.#postponedForGate();
    watch.uncount ??= this.#gate.count(this.#context.runtime.clock.elapsed());
  }

  /** @returns whether the suspect is still alone, which it may not be when its record is tried again after a conflict */
  async #isolate(watch: Watch, { forMs, stopsOthers }: NonNullable<Watch['alone']>): Promise<boolean> {
    watch.uncount?.();
    const trial = (watch.trial ??= this.#openTrial(watch, stopsOthers));
    await trial.begin(forMs);
    if (this.#isStopping) throw this.#postponed(0);
    return !trial.isOver;
  }

  #openTrial(watch: Watch, stopsOthers: boolean): Trial {
    const { call } = watch;
    const { clock } = this.#context.runtime;
    const gate = this.#gate;
    const closure = this.#isStopping ? undefined : gate.close(clock.elapsed(), stopsOthers);
    if (!closure) throw this.#postponed(this.#isStopping ? 0 : NEXT_TRIAL_MS);
    const text = `processes have died during calls for ${call.lineage.causationid}, so its next call runs ${stopsOthers ? 'alone' : 'beside no other suspect'} in this process`;
    this.#log('warn', 'command-suspected', call, text);
    const onEnd = () => {
      this.#trials.delete(trial);
      if (watch.isRecorded)
        void this.#amend(call, ({ deaths }) => deaths && without(deaths, 'alone', this.#calls.process));
    };
    const trial = new Trial({ clock, gate, closure, stopsOthers, onEnd });
    this.#trials.add(trial);
    return trial;
  }

  /** A call that has ended in a living process clears its command of the earlier deaths. */
  async #recordEnd(watch: Watch): Promise<void> {
    watch.isRecorded = false;
    const { process } = this.#calls;
    const isCleared = watch.wasCalled === true && !this.#isStopping;
    await this.#amend(watch.call, ({ deaths, runners, answer }) => {
      if (!isCleared) return deaths && without(without(deaths, 'alone', process), 'undoing', process);
      return runners && !answer ? { excused: Object.keys(runners).filter((other) => other !== process) } : undefined;
    });
  }

  #excuseSelf(deaths: Deaths = {}, isHung: boolean): Deaths {
    const { excused = [], hangs = 0 } = deaths;
    return { ...deaths, excused: [...excused, this.#calls.process], ...(isHung && { hangs: hangs + 1 }) };
  }

  /** Changes the deaths in a receipt. If the database does not answer, that is tried again until the process stops. */
  async #amend(call: Call, change: (receipt: Receipt) => Deaths | undefined): Promise<void> {
    const { runtime } = this.#context;
    await retryOnConflict(runtime, async () => {
      const stored = await this.#receipts.find(call.receiptId);
      const deaths = change(stored.receipt);
      if (JSON.stringify(deaths) !== JSON.stringify(stored.receipt.deaths)) await this.#save(call, stored, deaths);
    }).catch(() => {
      if (this.#isStopping) return;
      runtime.clock.after(RECORD_AGAIN_MS, () => void (this.#isStopping || this.#amend(call, change)));
    });
  }

  #save({ receiptId }: Call, stored: StoredReceipt, deaths: Deaths | undefined): Promise<StoredReceipt> {
    return this.#receipts.save(receiptId, stored, { ...stored.receipt, deaths });
  }

  /** The wait grows with the time that the gate has been closed, so that a backlog does not spin. */
  #postponedForGate(): OutcomeError {
    const now = this.#context.runtime.clock.elapsed();
    return this.#postponed((now - (this.#gate.closedAt ?? now)) / 2);
  }

  #postponed(ms: number): OutcomeError {
    const jitterMs = POSTPONED_MS.shortest * this.#context.runtime.random.next();
    const delayMs = Math.ceil(Math.min(Math.max(ms, POSTPONED_MS.shortest), POSTPONED_MS.longest) + jitterMs);
    return waitFor('suspects', delayMs);
  }

  #log(level: 'warn' | 'error', code: string, { copy, lineage }: Call, text: string): void {
    this.#context.runtime.logger[level]({ code, queue: copy.queue, message: copy.id, ...messageFields(lineage) }, text);
  }
}

function deadLetter({ lineage }: Call, deaths: Deaths | undefined): OutcomeError {
  return new OutcomeError({
    type: 'dead',
    reason: `${SET_ASIDE}: ${explainSettingAside(lineage.causationid, deaths)}`,
  });
}
