import type { Scheduler } from '@tradewind/chassis/scheduler/scheduler.ts';
import type { Channel, ReplicaSession } from './port.ts';

/** A job stays awake for longer than this, so it need not be woken more often. */
const WAKE_EVERY_MS = 500;
/** The hints of a write's commits usually follow within this time, and one notification then carries all. */
export const WAKE_WITHIN_MS = 30;
/** A process that is starting does not answer, so it is asked only this often. */
const ASK_EVERY_MS = 1_000;

/**
 * Keeps the resting jobs of this process in step with the other processes. All jobs stay awake beside a process that has not
 * said that it has started, since that process must see the leases and rosters of the others.
 */
export class JobSignals {
  readonly #scheduler: Scheduler;
  readonly #holder: string;
  readonly #channel: Channel;
  readonly #started = new Set<string>();
  readonly #wokenAt = new Map<string, number>();
  #peers: string[] = [];
  #hasStarted = false;
  #askedAt = -Infinity;

  constructor(session: Pick<ReplicaSession, 'channel' | 'on'>, scheduler: Scheduler, holder: string) {
    this.#scheduler = scheduler;
    this.#holder = holder;
    this.#channel = session.channel('jobs', (message) => this.#receive(message));
    session.on('lost', () => this.#started.clear());
  }

  /** Wakes the jobs of a service in the other processes. */
  wake(service: string): void {
    const now = this.#scheduler.clock.elapsed();
    if (now - (this.#wokenAt.get(service) ?? -Infinity) < WAKE_EVERY_MS) return;
    this.#wokenAt.set(service, now);
    this.#channel.send([`service ${service}`], WAKE_WITHIN_MS);
  }

  /** Call it after each poll, with the other processes that are present. */
  review(peers: string[], hasStarted: boolean): void {
    const [scheduler, now] = [this.#scheduler, this.#scheduler.clock.elapsed()];
    const gone = this.#peers.filter((holder) => !peers.includes(holder));
    for (const holder of gone) this.#started.delete(holder);
    [this.#peers, this.#hasStarted] = [peers, hasStarted];
    const areAllKnown = peers.every((holder) => this.#started.has(holder));
    if (gone.length > 0 || !areAllKnown) scheduler.wakeJobs();
    if (areAllKnown || scheduler.isResting || now - this.#askedAt < ASK_EVERY_MS) return;
    this.#askedAt = now;
    this.#channel.send(['ask']);
  }

  #receive(message: string): void {
    const [kind, name = ''] = message.split(' ');
    if (kind === 'service') this.#scheduler.wakeJob({ kind, name });
    else if (kind === 'started') this.#started.add(name);
    else if (kind === 'ask' && this.#hasStarted) this.#channel.send([`started ${this.#holder}`]);
  }
}
