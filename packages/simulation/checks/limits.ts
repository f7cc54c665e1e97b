import { HEARTBEAT_LASTS_MS } from '@tradewind/core/parts/runtime/process-registry.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { Bounds, WatchCall } from '@tradewind/core/workers/limits.ts';
import { WINDOW_MS } from '@tradewind/core/workers/runtime/lines.ts';
import { shareLevels } from '@tradewind/core/workers/runtime/shares.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Plan } from '../plan/plan.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Breach } from './breach.ts';

const INVARIANT = 'workers-keep-their-limits';

/** The parts of a simulation that the watch uses. */
interface Watched {
  clock: { now(): number };
  plan: Plan;
  breaches: Breach[];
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
  #calls: Call[] = [];

  constructor(simulation: Watched) {
    this.#simulation = simulation;
  }

  /** Returns the ports of a process with its calls watched. A restore takes the shares back, so its runs are not judged. */
  watch(process: SimulatedProcess, ports: ServicePorts): ServicePorts {
    const { clock, plan } = this.#simulation;
    const { store } = ports;
    if (!store || plan.restorable) return ports;
    const heartbeats = new Map<string, { at: number; lapses: number }>();
    const lapsesOf = (level: string) => {
      const { at = clock.now(), lapses = 0 } = heartbeats.get(level) ?? {};
      return { past: lapses, all: lapses + Number(clock.now() - at >= HEARTBEAT_LASTS_MS) };
    };
    const append: EventStore['append'] = (writes, effects) => {
      const [level = '', at] = [effects?.levels?.[0]?.name, clock.now()];
      const appending = store.append(writes, effects);
      if (!level.startsWith(shareLevels.nameOf())) return appending;
      return appending.then((versions) => (heartbeats.set(level, { at, lapses: lapsesOf(level).all }), versions));
    };
    const watchCall: WatchCall = ({ worker, limits, key }) => {
      const { past } = lapsesOf(shareLevels.nameOf(worker));
      let hasEnded = false;
      const isRunning = () => !hasEnded && !process.dead;
      const hasLapsed = () => lapsesOf(shareLevels.nameOf(worker)).all > past;
      this.#calls = this.#calls.filter((call) => call.isRunning() || this.#isRecent(call));
      this.#calls.push({ worker, key, at: clock.now(), isRunning, hasLapsed });
      const calls = this.#calls.filter((call) => call.worker === worker && !call.hasLapsed());
      const ofKey = calls.filter((call) => call.key === key);
      this.#check(worker, calls, limits);
      this.#check(`${worker} for ${key}`, ofKey, limits.each ?? {});
      return () => void (hasEnded = true);
    };
    return { ...ports, store: { ...store, append }, watchCall };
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
