import type { Clock } from '@tradewind/chassis/clock.ts';
import type { ReplicaSession } from '@tradewind/host/replicas/port.ts';
import type { SimulatedProcess } from './process.ts';
import type { SimulatedWakeups } from './wakeups.ts';

/** The database ends the session of a process that has died in silence after this time. */
const SILENCE_LIMIT_MS = 10_000;
const NOTICES = 'notices';

/** Simulates the sessions by which the processes on one database see and signal each other. */
export class SimulatedSessions {
  readonly #wakeups: SimulatedWakeups;
  readonly #clock: Clock;
  /** The receivers of each process, by the name of its session and their channels. */
  readonly #open = new Map<string, { process: SimulatedProcess; channels: Map<string, (message: string) => void> }>();

  constructor(wakeups: SimulatedWakeups, clock: Clock) {
    this.#wakeups = wakeups;
    this.#clock = clock;
  }

  /** The names of the processes that have a session. */
  get present(): string[] {
    return [...this.#open.keys()];
  }

  /** Opens the session of a process, under its name. */
  open(process: SimulatedProcess): ReplicaSession {
    const [sessions, channels] = [this.#open, new Map<string, (message: string) => void>()];
    sessions.set(process.name, { process, channels });
    const send = (channel: string, message: string, { mayGetLost = true } = {}) => {
      for (const other of process.dead ? [] : sessions.values())
        if (other.process !== process)
          this.#wakeups.carry(other.process, () => other.channels.get(channel)?.(message), mayGetLost && message);
    };
    return {
      get hasPeers() {
        return sessions.size > 1;
      },
      channel(name, onMessage) {
        channels.set(name, onMessage);
        return {
          send: (messages) => messages.forEach((each) => send(name, each)),
          close: async () => void channels.delete(name),
        };
      },
      on(event, task) {
        // A session here ends only with its process.
        if (event === 'awake') channels.set(NOTICES, task);
        return () => undefined;
      },
      mention: (notice) => send(NOTICES, notice),
      announce: async (notice) => send(NOTICES, notice, { mayGetLost: false }),
    };
  }

  /** Ends the session of a process that has ended. */
  close({ name }: SimulatedProcess, { silent }: { silent: boolean }): void {
    if (silent && this.#open.has(name)) this.#clock.after(SILENCE_LIMIT_MS, () => this.#open.delete(name));
    else this.#open.delete(name);
  }
}
