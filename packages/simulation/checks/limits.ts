import { WINDOW_MS } from '@tradewind/core/commands/runtime/backlog/choose.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { AllBounds, Bounds, WatchCall, WatchedCall } from '@tradewind/core/workers/limits.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Plan } from '../plan/plan.ts';
import { serviceOf } from '../plan/targets.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { CurrentCall } from '../system/current-call.ts';
import { reportOnce, type Breach } from './breach.ts';
import { LeaseRecord } from './leases.ts';
import { TurnWatch } from './turns.ts';

/** The parts of a simulation that the watch uses. */
interface Watched {
  clock: { now(): number };
  plan: Plan;
  durable: SystemMemory;
  breaches: Breach[];
  currentCall: CurrentCall;
}

interface Call extends WatchedCall {
  at: number;
  /** Whether the worker's code has yet to return, even if the runtime has stopped waiting for it. */
  isRunning(): boolean;
  /** Whether the call's process has been silent for so long that the others may have taken its slots. */
  hasLapsed(): boolean;
}

/** Counts the calls of the workers that have limits, in true time and over all processes, and reports one too many. */
export class LimitWatch {
  readonly #simulation: Watched;
  #turns: TurnWatch | undefined;
  #calls: Call[] = [];

  constructor(simulation: Watched) {
    this.#simulation = simulation;
  }

  /** Returns the ports of a process with its calls watched. A restore takes the claims back, so its runs are not judged. */
  watch(process: SimulatedProcess, ports: ServicePorts): ServicePorts {
    const { clock, plan, currentCall } = this.#simulation;
    const { store } = ports;
    if (!store || plan.restorable) return ports;
    const turns = (this.#turns ??= new TurnWatch(this.#simulation));
    const leases = new Map<string, LeaseRecord>();
    const leaseOf = (queue: string) => leases.getOrInsertComputed(queue, () => new LeaseRecord(clock));
    const stepBacklog: EventStore['stepBacklog'] = (queue, step) => {
      const stepping = store.stepBacklog(queue, step);
      const askedAt = clock.now();
      if (!step.holder) return stepping;
      return stepping.then((view) => {
        leaseOf(queue).noteStep(step, view, askedAt);
        turns.noteStep(queue, view);
        return view;
      });
    };
    const watchCall: WatchCall = (begun, run) => {
      if (!begun.limits) return currentCall.during(begun, run);
      let hasEnded = false;
      const end = () => void (hasEnded = true);
      const lease = leaseOf(begun.worker);
      const isRunning = () => !hasEnded && !process.dead;
      const call = { ...begun, at: clock.now(), isRunning, hasLapsed: lease.watchFor(begun.id) };
      if (this.#checkLease(call, lease)) this.#noteCall(call, begun.limits);
      const running = currentCall.during(begun, run);
      running.then(end, end);
      return running;
    };
    return { ...ports, store: { ...store, stepBacklog }, watchCall };
  }

  /**
   * Reports a call whose command is no longer its process's, if that process can tell by its own clock that its lease has lapsed.
   * @returns whether the call may begin
   */
  #checkLease({ worker, id, hasLapsed }: Call, { holder }: LeaseRecord): boolean {
    const { durable, breaches } = this.#simulation;
    const row = durable.of(serviceOf(worker)).store.backlogs.get(worker)?.rows.get(id);
    if (!hasLapsed() || row?.holder === holder) return true;
    const detail = `${id} is called by a process whose lease has lapsed, and which has lost that command to another`;
    reportOnce(breaches, { invariant: 'calls-need-their-lease', subject: worker, detail });
    return false;
  }

  #noteCall(begun: Call, limits: AllBounds): void {
    const { worker, key } = begun;
    this.#turns?.noteCall(begun);
    this.#calls = [...this.#calls.filter((call) => call.isRunning() || this.#isRecent(call)), begun];
    const calls = this.#calls.filter((call) => call.worker === worker && !call.hasLapsed());
    const ofKey = calls.filter((call) => call.key === key);
    this.#check(worker, calls, limits);
    this.#check(`${worker} for ${key}`, ofKey, limits.each ?? {});
  }

  #isRecent({ at }: Call): boolean {
    return this.#simulation.clock.now() - at < WINDOW_MS;
  }

  #check(subject: string, calls: Call[], { atOnce = Infinity, perSecond = Infinity }: Bounds): void {
    const report = (invariant: string, detail: string) =>
      reportOnce(this.#simulation.breaches, { invariant, subject, detail });
    const running = calls.filter((call) => call.isRunning());
    const overdue = running.filter(({ signal }) => signal.aborted).length;
    const recent = calls.filter((call) => this.#isRecent(call)).length;
    const tooMany = `${running.length} calls run at once, and its limit is ${atOnce}`;
    if (running.length - overdue > atOnce) report('workers-keep-their-limits', tooMany);
    else if (running.length > atOnce)
      report('overdue-calls-keep-their-place', `${tooMany}: ${overdue} of them went on after their signal was aborted`);
    if (recent > perSecond)
      report('workers-keep-their-limits', `${recent} calls began within a second, and its limit is ${perSecond}`);
  }
}
