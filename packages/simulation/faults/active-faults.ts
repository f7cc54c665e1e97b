import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { OutboxLane } from '@tradewind/event-store/outbox.ts';
import type { FaultKind } from '../plan/faults.ts';
import type { Dependency } from '../plan/targets.ts';
import type { PortOperation } from '../runtime/port-operation.ts';
import { PoisonRecords } from './poison-records.ts';
import { ProviderFaults } from './provider-faults.ts';
import { SlowServer } from './slow-server.ts';
import { TopicLags } from './topic-lags.ts';

/** A fault that is armed to hit a later port call. */
export interface ArmedFault {
  calls: number;
  /** The only operation or dependency whose calls count, such as `log.commit` or `port:bank`. By default, all calls count. */
  operation?: string | undefined;
  /** Whether only calls that have an effect count. */
  changesOnly?: boolean;
  /** With `stalls`, the call goes its way while its process stands still. With `stalls-before`, it waits for its process. */
  effect: 'crash-before' | 'crash-after' | 'stalls-before' | 'stalls' | 'stalls-after';
  inject(operation: PortOperation): void;
}

/** The fate of a port call. With `lost`, the call takes effect, but its caller gets an error. */
export type CallOutcome = 'usual' | 'refused' | 'lost' | ArmedFault;

/**
 * A fault by which one in `every` calls loses its answer. With `operation`, only the calls of that operation count, and
 * only one answer is lost.
 */
interface AnswerLoss {
  every: number;
  operation?: string | undefined;
  onLost(operation: PortOperation): void;
}

type PublishFault = 'duplicates' | 'reordering' | 'partial-publish';

/**
 * The currently active faults. Injecting a fault adds it here, healing removes it, and each port call asks for its
 * outcome.
 */
export class ActiveFaults {
  /** How often each kind of fault took effect. */
  readonly injected = new Map<FaultKind, number>();
  /** Ids of tasks that no service can handle. */
  readonly poisonTaskIds = new Set<string>();
  readonly poisonRecords: PoisonRecords;
  readonly slowServer = new SlowServer();
  readonly topicLags = new TopicLags();
  readonly providers = new ProviderFaults();
  /** The offset of the databases' clock from the true time. */
  databaseSkewMs = 0;
  /** Whether the time of the faults is over, so that none begins any more. */
  isCalm = false;
  hasEnded = false;
  readonly #lingering = new Set<object>();
  readonly #down = new Map<Dependency, number>();
  readonly #losing = new Map<Dependency, AnswerLoss & { calls: number }>();
  readonly #armed = new Map<string, ArmedFault[]>();
  readonly #publishFaults = new Map<string, number>();

  constructor(services: readonly DeclaredService[] = []) {
    this.poisonRecords = new PoisonRecords(services);
  }

  countInjected(kind: FaultKind): void {
    this.injected.set(kind, (this.injected.get(kind) ?? 0) + 1);
  }

  /**
   * Arms a fault for a later port call.
   * @param machine name of the machine whose calls count
   */
  arm(machine: string, armed: ArmedFault): void {
    this.#armed.set(machine, [...(this.#armed.get(machine) ?? []), armed]);
  }

  /**
   * Notes a fault that goes on by itself, and whose end the run must wait for.
   * @returns the function that notes its end
   */
  linger(): () => void {
    const fault = {};
    this.#lingering.add(fault);
    return () => void this.#lingering.delete(fault);
  }

  get lingers(): boolean {
    return this.#lingering.size > 0;
  }

  takeDown(target: Dependency): void {
    this.#down.set(target, (this.#down.get(target) ?? 0) + 1);
  }

  heal(target: Dependency): void {
    const left = (this.#down.get(target) ?? 0) - 1;
    if (left > 0) this.#down.set(target, left);
    else this.#down.delete(target);
  }

  isDown(target: Dependency): boolean {
    return this.#down.has(target);
  }

  /**
   * Starts losing responses from a dependency.
   * @returns a function that ends the fault, unless another fault of this kind has replaced it.
   */
  loseAnswers(target: Dependency, loss: AnswerLoss): () => void {
    const losing = { ...loss, calls: 0 };
    this.#losing.set(target, losing);
    return () => {
      if (this.#losing.get(target) === losing) this.#losing.delete(target);
    };
  }

  armPublishFault(kind: PublishFault, lane: OutboxLane, times: number): void {
    this.#publishFaults.set(`${kind} ${lane}`, times);
  }

  /**
   * Uses up one pending publish fault.
   * @returns whether this publish gets the fault.
   */
  takePublishFault(kind: PublishFault, lane: OutboxLane): boolean {
    const left = this.#publishFaults.get(`${kind} ${lane}`) ?? 0;
    if (left === 0) return false;
    this.#publishFaults.set(`${kind} ${lane}`, left - 1);
    this.countInjected(kind);
    return true;
  }

  /** Ends every fault but those that linger, also those that wait for a call. */
  clear(): void {
    this.isCalm = true;
    for (const each of [this.#down, this.#losing, this.#armed, this.#publishFaults]) each.clear();
    this.poisonRecords.clear();
  }

  /** Ends every fault for good, once the run has come to rest. A fault that still waits for a deadline is dropped. */
  end(): void {
    this.hasEnded = true;
    this.clear();
  }

  /**
   * Decides which fault, if any, hits a port call.
   * @param machine name of the machine that the caller runs on
   */
  outcomeOf(machine: string, operation: PortOperation): CallOutcome {
    if (this.#armed.size > 0) {
      const due = this.#takeDueFault(machine, operation);
      if (due) return due;
    }
    if (this.#down.size > 0 && this.#down.has(operation.target)) return 'refused';
    return this.#losing.size > 0 && operation.changes && this.#losesAnswer(operation) ? 'lost' : 'usual';
  }

  /** Counts a call towards every matching armed fault of the machine, and returns a fault that is now due. */
  #takeDueFault(machine: string, operation: PortOperation): ArmedFault | undefined {
    const ahead = this.#armed.get(machine) ?? [];
    for (const each of ahead)
      if (counts(each.operation, operation) && (operation.changes || !each.changesOnly)) each.calls -= 1;
    const due = ahead.find(({ calls }) => calls <= 0);
    if (due)
      this.#armed.set(
        machine,
        ahead.filter((each) => each !== due),
      );
    return due;
  }

  #losesAnswer(operation: PortOperation): boolean {
    const losing = this.#losing.get(operation.target);
    if (!losing || !counts(losing.operation, operation)) return false;
    if ((losing.calls += 1) % losing.every !== 0) return false;
    if (losing.operation !== undefined) this.#losing.delete(operation.target);
    this.countInjected('lost-answers');
    losing.onLost(operation);
    return true;
  }
}

function counts(wanted: string | undefined, { name, target }: PortOperation): boolean {
  return wanted === undefined || wanted === name || wanted === target;
}
