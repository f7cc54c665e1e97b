import { WINDOW_MS } from '@tradewind/core/commands/runtime/backlog/choose.ts';
import { LEASE_MS } from '@tradewind/core/commands/runtime/backlog/holder.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { Bounds, WatchCall } from '@tradewind/core/workers/limits.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Plan } from '../plan/plan.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { CurrentCall } from '../system/current-call.ts';
import type { Breach } from './breach.ts';
import { TurnWatch } from './turns.ts';

const INVARIANT = 'workers-keep-their-limits';

/** The parts of a simulation that the watch uses. */
interface Watched {
  clock: { now(): number };
  plan: Plan;
  durable: SystemMemory;
  breaches: Breach[];
  currentCall: CurrentCall;
}

interface Call {
  worker: string;
  key: string;
  at: number;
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
    const heartbeats = new Map<string, { at: number; lapses: number }>();
    const lapsesOf = (queue: string) => {
      const { at = clock.now(), lapses = 0 } = heartbeats.get(queue) ?? {};
      return { past: lapses, all: lapses + Number(clock.now() - at >= LEASE_MS) };
    };
    const stepBacklog: EventStore['stepBacklog'] = (queue, step) => {
      const [stepping, at] = [store.stepBacklog(queue, step), clock.now()];
      if (!step.holder) return stepping;
      return stepping.then((view) => {
        heartbeats.set(queue, { at, lapses: lapsesOf(queue).all });
        turns.noteStep(queue, view);
        return view;
      });
    };
    const watchCall: WatchCall = (begun, run) => {
      const { worker, limits, key } = begun;
      if (!limits) return currentCall.during(begun, run);
      turns.noteCall(begun);
      const { past } = lapsesOf(worker);
      let hasEnded = false;
      const isRunning = () => !hasEnded && !process.dead;
      const hasLapsed = () => lapsesOf(worker).all > past;
      this.#calls = this.#calls.filter((call) => call.isRunning() || this.#isRecent(call));
      this.#calls.push({ worker, key, at: clock.now(), isRunning, hasLapsed });
      const calls = this.#calls.filter((call) => call.worker === worker && !call.hasLapsed());
      const ofKey = calls.filter((call) => call.key === key);
      this.#check(worker, calls, limits);
      this.#check(`${worker} for ${key}`, ofKey, limits.each ?? {});
      const running = currentCall.during(begun, run);
      const end = () => void (hasEnded = true);
      running.then(end, end);
      return running;
    };
    return { ...ports, store: { ...store, stepBacklog }, watchCall };
  }

  #isRecent({ at }: Call): boolean {
    return this.#simulation.clock.now() - at < WINDOW_MS;
  }

  #check(subject: string, calls: Call[], { atOnce = Infinity, perSecond = Infinity }: Bounds): void {
    const { breaches } = this.#simulation;
    const running = calls.filter((call) => call.isRunning()).length;
    const recent = calls.filter((call) => this.#isRecent(call)).length;
    if (running <= atOnce && recent <= perSecond) return;
    if (breaches.some((each) => each.invariant === INVARIANT && each.subject === subject)) return;
    const detail =
      running > atOnce
        ? `${running} calls run at once, and its limit is ${atOnce}`
        : `${recent} calls began within a second, and its limit is ${perSecond}`;
    breaches.push({ invariant: INVARIANT, subject, detail });
  }
}
