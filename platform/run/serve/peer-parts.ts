import type { Broadcast } from '@tradewind/chassis/postgres/shared/pool.ts';
import type { Rest } from '@tradewind/chassis/rest.ts';
import type { PlatformSession } from '../running-system/one-database/session.ts';

/** A part stays awake for longer than this, so it need not be woken more often. */
const WAKE_EVERY_MS = 500;
/** A process that is starting does not answer, so it is asked only this often. */
const ASK_EVERY_MS = 1_000;

/**
 * Keeps the resting parts of this process in step with the other processes. All parts stay awake beside a process that has not
 * said that it has started, since that process must see the leases and rosters of the others.
 */
export class PeerParts {
  readonly #rest: Rest;
  readonly #holder: string;
  readonly #channel: Broadcast;
  readonly #started = new Set<string>();
  readonly #wokenAt = new Map<string, number>();
  #peers: string[] = [];
  #hasStarted = false;
  #askedAt = -Infinity;

  constructor(session: Pick<PlatformSession, 'channel' | 'on'>, rest: Rest, holder: string) {
    this.#rest = rest;
    this.#holder = holder;
    this.#channel = session.channel('parts', (message) => this.#receive(message));
    session.on('lost', () => this.#started.clear());
  }

  /** Wakes a service in the other processes. */
  wake(service: string): void {
    if (this.#rest.clock.elapsed() - (this.#wokenAt.get(service) ?? -Infinity) < WAKE_EVERY_MS) return;
    this.#wokenAt.set(service, this.#rest.clock.elapsed());
    this.#channel.send([`service ${service}`]);
  }

  /** Call it after each look, with the other processes that are present. */
  review(peers: string[], hasStarted: boolean): void {
    const gone = this.#peers.filter((holder) => !peers.includes(holder));
    for (const holder of gone) this.#started.delete(holder);
    [this.#peers, this.#hasStarted] = [peers, hasStarted];
    const areAllKnown = peers.every((holder) => this.#started.has(holder));
    if (gone.length > 0 || !areAllKnown) this.#rest.stirParts();
    if (areAllKnown || this.#rest.isResting || this.#rest.clock.elapsed() - this.#askedAt < ASK_EVERY_MS) return;
    this.#askedAt = this.#rest.clock.elapsed();
    this.#channel.send(['ask']);
  }

  #receive(message: string): void {
    const [kind, name = ''] = message.split(' ');
    if (kind === 'service') this.#rest.stirPart({ kind, name });
    else if (kind === 'started') this.#started.add(name);
    else if (kind === 'ask' && this.#hasStarted) this.#channel.send([`started ${this.#holder}`]);
  }
}
